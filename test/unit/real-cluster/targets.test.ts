import { expect } from 'chai';
import { parseAddress } from '../../../lab/real-cluster/kinds/address.ts';
import { parseMysql } from '../../../lab/real-cluster/kinds/mysql.ts';
import { partsOf } from '../../../lab/real-cluster/kinds/url.ts';
import { parseMachines } from '../../../lab/real-cluster/targets.ts';
import { formatRecord, parseRecords } from '../../../lab/run/writers/written-records.ts';
import { UsageError } from '../../../lab/util/errors.ts';

const parse = (targets: string[], servers: string[] = [], platform: NodeJS.Platform = 'linux') =>
  parseMachines(targets, servers, { cwd: '/home/me', platform });

describe('the targets of a measurement', () => {
  const forms = {
    '/mnt/a:b': { client: 'local', destination: undefined, reach: { folder: '/mnt/a:b' } },
    share: { client: 'local', reach: { folder: '/home/me/share' } },
    "me@Web1.example.org:/mnt/it's $(here)/": {
      client: 'web1',
      destination: 'me@Web1.example.org',
      reach: { folder: "/mnt/it's $(here)" },
    },
    '192.0.2.7:/': { client: 'host-192-0-2-7', reach: { folder: '/' } },
    'tcp://192.0.2.100:443': { client: 'local', writesData: false, reach: { hosts: ['192.0.2.100'] } },
    'web1:http://www.example.org/': { destination: 'web1', reach: { hosts: ['www.example.org'] } },
    'tcp://[2001:db8::1]:80': { destination: undefined, reach: { hosts: ['2001:db8::1'] } },
    'web1:https://example.org/health?deep=1': { defaults: { 'probe.intervalMs': '250' } },
    'postgres://app@db1:5433,[::1]/app?passfile=/etc/pgpass': { writesData: true },
    'postgresql://db:5432/app?user=app@server': { writesData: true },
    'postgres:///app?service=shop': { reach: { doubt: 'its service may name any host' } },
    'redis://app@a,[::1]:7000/3': { writesData: true },
    'web1:redis+sentinel://a,b:5000/my-master/3': { destination: 'web1', writesData: true },
    'web1:': { reach: { isOwnClient: true }, client: 'web1', text: 'your client on web1' },
  };
  for (const [text, expected] of Object.entries(forms))
    it(`understand ${text}`, () => {
      expect(parse([text]).targets[0]).to.deep.include(expected);
    });

  const addresses = {
    'tcp://[2001:db8::1]:80': { protocol: 'tcp', host: '2001:db8::1', port: 80, path: '/' },
    'http://www.example.org': { protocol: 'http', host: 'www.example.org', port: 80, path: '/' },
    'https://example.org/health?deep=1': { protocol: 'https', port: 443, path: '/health?deep=1' },
    'http://[::1]:8080/@me:a': { host: '::1', port: 8080, path: '/@me:a' },
  };
  for (const [url, expected] of Object.entries(addresses))
    it(`find the parts of ${url}`, () => {
      expect(parse([url]).targets).to.have.length(1);
      expect(parseAddress(partsOf(url) ?? expect.fail())).to.include(expected);
    });

  const mistakes = {
    '-oProxyCommand=x:/mnt': 'is neither a path nor a URL',
    '-x:/mnt': 'is not a host name',
    'a;b:/mnt': 'is not a host name',
    'web1:mnt': 'has no absolute path',
    '/mnt/a\nb': 'is not a target',
    'tcp://192.0.2.1': 'is not an address',
    'tcp://192.0.2.1:65536': 'is not an address',
    'tcp://2001:db8::1:80': 'is not an address',
    'tcp://[example]:80': 'is not an address',
    'tcp://192.0.2.1:80/path': 'is not an address',
    'http://a,b/': 'is not an address',
    'redis://a/shop': 'is not an address',
    'redis://a?db=1': 'is not an address',
    'redis+sentinel://a': 'is not an address',
    'rediss://a': 'is not an address',
    'redis://:s3cret@a': 'a URL has a password',
    'redis+sentinel://app:s3cret@a/shop': 'a URL has a password',
    [`redis://${Array.from({ length: 13 }, (_, n) => `a${n}`).join()}`]: 'lab takes at most 12',
    'http://example.org/a b': 'is not an address',
    'ftp://example.org': 'is not an address',
    'postgres://db:port/app': 'is not an address',
    'mysql://db': 'is not an address',
    'mysql://db/app%00': 'is not an address',
    'mysql://db/app?execute=x': 'a parameter that lab does not know',
  };
  for (const [text, problem] of Object.entries(mistakes))
    it(`refuse ${JSON.stringify(text)}`, () => {
      expect(() => parse([text])).to.throw(problem);
    });

  const passwords = {
    'postgres://app:s3cret@db/app': '~/.pgpass',
    'web1:postgresql://app:s3cret@db1,db2/app': '~/.pgpass',
    'postgres://app:s3cret/x?y#z@db/app': '~/.pgpass',
    'postgres://app@server:s3cret@db/app': '~/.pgpass',
    'postgres://db/app?sslmode=require&pass%77ord=s3cret': '~/.pgpass',
    'postgres://db/app?sslpassword=s3cret': '~/.pgpass',
    'mysql://app:s3cret@db/app': '~/.my.cnf',
    'jdbc:mysql://db/app?password=s3cret': '~/.my.cnf',
    'https://me:s3cret@example.org/': '~/.netrc',
    'https://example.org/health?access_token=s3cret': '~/.netrc',
    'https://s3cret@example.org/': 'write https://host',
    'mysql://app:123/s3cret@db/app': 'write mysql://',
    'postgres://app:123/s3cret@db/app': 'write postgres://',
    'host=db user=app password=s3cret': 'write a URL',
    'web1:host=/run/postgresql password=s3cret': 'write a URL',
    'password=s3cret host=::1': 'write a URL',
    'Server=db;Uid=app;Pwd=s3cret': 'write a URL',
    'app:s3cret@tcp(db)/shop': 'write a URL',
    'www.example.org/health?k=s3cret': 'write a URL',
    'postgres://db/app host=db password=s3cret': 'without spaces',
    'postgres://db/app?scram_client_key=s3cret': 'name=value',
    'postgres://db/app?s3cret': 'name=value',
    'postgres://db/app?options=s3cret%zz': 'name=value',
  };
  for (const [text, hint] of Object.entries(passwords))
    it(`refuse ${text} without repeating its password`, () => {
      expect(() => parse([text]))
        .to.throw(UsageError)
        .that.satisfies(
          (error: UsageError) => error.hint?.includes(hint) === true && !error.message.includes('s3cret'),
        );
    });

  const shownForms = {
    'web1:http://www/health?key=s3cret&deep=1': 'web1:http://www/health?key=…&deep=1 #id',
    'https://www/?s3cret&c2VzYW1l=&sesame==&pin=1234': 'https://www/?…&…&…&pin=… #id',
    'http://www/a;jsessionid=s3cret?b=1': 'http://www/a;jsessionid=… #id',
    'http://www/?host=s3cret': 'http://www/?host=… #id',
    'postgres://db/app?sslmode=require&options=-cx.y%3Ds3cret':
      'postgres://db/app?sslmode=require&options=… #id',
    'postgres://a,b/app?target_session_attrs=read-write':
      'postgres://a,b/app?target_session_attrs=read-write',
    'mysql://db/app?ssl&ssl-ca=/etc/ca.pem': 'mysql://db/app?ssl&ssl-ca=/etc/ca.pem',
    './a=b': './a=b',
  };
  for (const [text, shown] of Object.entries(shownForms))
    it(`show ${text} as ${shown}`, () => {
      const [target] = parse([text]).targets;
      expect(target?.text.replace(/:[\da-f]{16}$/, '')).to.equal(shown);
    });

  it('repeat no secret of a target that is named twice, or of a server', () => {
    const url = 'http://www/?k=s3cret';
    expect(() => parse([url, url])).to.throw("'http://www/…' is named twice");
    expect(() => parse([url], [], 'darwin')).to.throw("'http://www/…' would be measured");
    expect(() => parse(['/mnt'], ['root:s3cret@db'])).to.throw("'root:…@db' is not a host name");
  });

  it('turn a mysql:// URL into options, with a login for each host', () => {
    const url = 'mysql://a%20b@db1,[::1]:3307/shop?ssl-ca=/c%26a&ssl&defaults-file=/my.cnf';
    const logins = parseMysql(partsOf(url) ?? expect.fail()).logins('mariadb');
    expect(logins.map((login) => login.replace(/ --batch .* --skip-safe-updates/, ''))).to.deep.equal(
      ['--host=db1', '--host=::1 --port=3307 --protocol=TCP'].map(
        (server) =>
          `LC_ALL=C exec mariadb --defaults-file=/my.cnf --ssl '--ssl-ca=/c&a' '--user=a b' --database=shop ${server}`,
      ),
    );
  });

  it('refuse a server that looks like an option, and a target that is named twice', () => {
    expect(() => parse(['/mnt'], ['-x'])).to.throw('is not a host name');
    expect(() => parse(['a:/mnt', 'a:/mnt'])).to.throw('is named twice');
  });

  it('must be remote on macOS and Windows', () => {
    expect(() => parse(['/Volumes/share'], [], 'darwin')).to.throw('the writers need Linux');
    expect(() => parse(['Z:\\share'], [], 'win32')).to.throw('the writers need Linux');
    expect(() => parse(['Z:/share'], [], 'win32')).to.throw('the writers need Linux');
    expect(parse(['web1:/mnt'], [], 'win32').targets[0]?.reach).to.eql({ folder: '/mnt' });
  });

  it('get distinct names that fit into a record', () => {
    const long = 'x'.repeat(60);
    const { targets, servers } = parse(
      ['nfs1:/a', 'nfs1:/b', `${long}:/a`, `${long}:/b`, '_:/a'],
      ['root@nfs1'],
    );
    const names = targets.map(({ client }) => client);
    expect([servers[0]?.name, ...names.slice(0, 2)]).to.deep.equal(['nfs1', 'nfs1-2', 'nfs1-3']);
    expect(new Set(names).size).to.equal(5);
    const records = parseRecords(names.map((name) => formatRecord(name, 1)).join(''));
    expect(records.map(({ client }) => client)).to.deep.equal(names);
  });
});
