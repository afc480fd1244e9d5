import { expect } from 'chai';
import { parseMachines } from '../../../lab/real-cluster/targets.ts';
import { formatRecord, parseRecords } from '../../../lab/run/writers/written-records.ts';

const parse = (targets: string[], servers: string[] = [], platform: NodeJS.Platform = 'linux') =>
  parseMachines(targets, servers, { cwd: '/home/me', platform });

describe('the targets of a measurement', () => {
  const forms = {
    '/mnt/a:b': { client: 'local', destination: undefined, path: '/mnt/a:b' },
    share: { client: 'local', path: '/home/me/share' },
    "me@Web1.example.org:/mnt/it's $(here)/": {
      client: 'web1',
      destination: 'me@Web1.example.org',
      path: "/mnt/it's $(here)",
    },
    '192.0.2.7:/': { client: 'host-192-0-2-7', path: '/' },
    'tcp://192.0.2.100:443': { client: 'local', protocol: 'tcp', host: '192.0.2.100', port: 443 },
    'web1:http://www.example.org/': {
      destination: 'web1',
      protocol: 'http',
      host: 'www.example.org',
      port: 80,
    },
  };
  for (const [text, expected] of Object.entries(forms))
    it(`understand ${text}`, () => {
      expect(parse([text]).targets[0]).to.include(expected);
    });

  const mistakes = {
    '-oProxyCommand=x:/mnt': 'is not a host name',
    'a;b:/mnt': 'is not a host name',
    'web1:mnt': 'has no absolute path',
    '/mnt/a\nb': 'is not a target',
    'tcp://192.0.2.1': 'is not an address',
    'tcp://192.0.2.1:65536': 'is not an address',
    'tcp://[2001:db8::1]:80': 'is not an address',
    'https://example.org': 'is not an address',
    'http://example.org/health': 'is not an address',
  };
  for (const [text, problem] of Object.entries(mistakes))
    it(`refuse ${JSON.stringify(text)}`, () => {
      expect(() => parse([text])).to.throw(problem);
    });

  it('refuse a server that looks like an option, and a target that is named twice', () => {
    expect(() => parse(['/mnt'], ['-x'])).to.throw('is not a host name');
    expect(() => parse(['a:/mnt', 'a:/mnt'])).to.throw('is named twice');
  });

  it('must be remote on macOS and Windows', () => {
    expect(() => parse(['/Volumes/share'], [], 'darwin')).to.throw('the writers need Linux');
    expect(() => parse(['Z:\\share'], [], 'win32')).to.throw('the writers need Linux');
    expect(() => parse(['Z:/share'], [], 'win32')).to.throw('the writers need Linux');
    expect(parse(['web1:/mnt'], [], 'win32').targets[0]).to.include({ path: '/mnt' });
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
