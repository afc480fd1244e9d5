import { expect } from 'chai';
import {
  answeringServersOf,
  type Surroundings,
} from '../../../lab/real-cluster/database/answering-servers.ts';
import { hostStatesOf } from '../../../lab/real-cluster/database/ask-hosts.ts';
import {
  parseServerState,
  separatePrimariesOf,
  type HostState,
} from '../../../lab/real-cluster/database/server-state.ts';
import { parsePostgres } from '../../../lab/real-cluster/kinds/postgres.ts';
import { partsOf } from '../../../lab/real-cluster/kinds/url.ts';

/** Later fields override earlier ones. */
function server(fields: string) {
  const state = parseServerState(`role=primary data=7 timeline=1 address=192.0.2.50:5432 ${fields}`);
  if (state === undefined) throw new Error(`${fields} is not valid`);
  return state;
}

const hostsWith = (...states: string[]): HostState[] =>
  states.map((fields, n) => ({ host: `db${n + 1}`, server: server(`process=${n} ${fields}`) }));

describe('the next server of a database', () => {
  const cases: [string, before: string, after: string, change: string][] = [
    ['was running already', '', 'uptime=600 since_commit=8', 'takeover'],
    ['has the same MAC address', 'mac=a', 'mac=a', 'restart'],
    ['has the same MAC address and a new timeline', 'mac=a', 'mac=a timeline=2', 'restart'],
    ['has only the same address', '', 'uptime=2 since_commit=8', 'no-promotion'],
    ['has the same data on another machine', 'mac=a', 'mac=b', 'unclear'],
    ['has only a new timeline', '', 'timeline=2', 'no-promotion'],
    ['has a new timeline at another address', '', 'timeline=2 address=192.0.2.2:5432', 'takeover'],
    ['has only another address', '', 'address=192.0.2.2:5432', 'no-promotion'],
    [
      'has a new timeline and address on one MAC',
      'mac=a',
      'mac=a timeline=2 address=192.0.2.2:5432',
      'no-promotion',
    ],
    [
      'has the same host name and another port',
      'machine=a',
      'machine=b address=192.0.2.50:1',
      'no-promotion',
    ],
    ['has the same host name', 'machine=a', 'machine=a', 'restart'],
    ['has the same id and another host name', 'machine=a', 'machine=b', 'unclear'],
    ['has another id and host name', 'machine=a', 'machine=b data=8', 'takeover'],
  ];
  const usual = { after: [], isLocal: false, beganMs: 1000, hasNameChanged: false };
  const changeOf = (before: string, after: string, more: Partial<Surroundings> = {}) => {
    const first = server(`process=old ${before}`);
    const turns = [
      { server: first, fromMs: 0 },
      { server: server(`process=new ${after}`), fromMs: 9000 },
    ];
    const known = { ...usual, before: [{ host: 'vip', server: first }], ...more };
    return answeringServersOf(turns, known)[1]?.change;
  };
  for (const [title, before, after, change] of cases)
    it(`${title}: ${change}`, () => {
      expect(changeOf(before, after)).to.equal(change);
    });

  it('is not taken for a restart because it answers behind the same two proxies', () => {
    const [old, next] = [server('process=old'), server('process=new timeline=2 address=192.0.2.2:5432')];
    const behindBoth = (state: typeof old) => ['lb1', 'lb2'].map((host) => ({ host, server: state }));
    const turns = [old, next].map((state, n) => ({ server: state, fromMs: 9000 * n }));
    const known = { ...usual, before: behindBoth(old), after: behindBoth(next) };
    expect(answeringServersOf(turns, known)[1]).to.include({ name: '192.0.2.2:5432', change: 'takeover' });
  });

  it('may be another machine with the same disk if the name has moved', () => {
    expect(changeOf('', 'address=192.0.2.2:5432', { hasNameChanged: true })).to.equal('unclear');
  });

  for (const timeline of [1, 2])
    it(`is no other one at a second address of the first, on timeline ${timeline}`, () => {
      const second = 'address=192.0.2.2:5432';
      const before = hostsWith('process=old', `process=old ${second}`);
      expect(changeOf('mac=a', `mac=b ${second} timeline=${timeline}`, { before })).to.equal('no-promotion');
    });

  it('proves nothing if the server changed even before the fault', () => {
    expect(changeOf('', 'uptime=600', { beganMs: 10_000 })).to.equal('unclear');
  });
});

describe('the primaries of a database', () => {
  const pair = (state: string) => ['id=1 peer=2 sources=2:running', `id=2 peer=1 sources=1:${state}`];
  const cases: [string, string[], boolean][] = [
    ['a primary and a writable replica', ['', 'role=replica'], false],
    ['one server under two names', ['process=a', 'process=a'], false],
    ['two primaries', ['', ''], true],
    ['two that replicate from each other', pair('running'), false],
    ['two of which one has stopped doing that', pair('half'), true],
    ['members of one cluster', ['cluster=a view=3/7', 'cluster=a view=3/7'], false],
    ['members of two clusters', ['cluster=a view=3/7', 'cluster=b view=3/7'], true],
    ['two members that each went on alone', ['cluster=a view=1/8', 'cluster=a view=1/8'], true],
  ];
  for (const [title, states, areSeparate] of cases)
    it(`are ${areSeparate ? 'separate' : 'not separate'}: ${title}`, () => {
      expect(separatePrimariesOf(hostsWith(...states))).to.deep.equal(areSeparate ? ['db1', 'db2'] : []);
    });
});

describe('a host without a state', () => {
  const cases: [output: string, refuses: boolean][] = [
    ['failed: Connection refused', false],
    ['failed: timeout expired', false],
    ['no answer within 10 s', false],
    ["ERROR 2002 (HY000): Can't connect to server on 'db1' (115)", false],
    [
      'FATAL:  the database system is not accepting connections\nDETAIL:  Hot standby mode is disabled.',
      false,
    ],
    ['failed: Connection refused\nfailed: FATAL:  sorry, too many clients already', true],
    ['FATAL:  the database system is shutting down', true],
    ['failed: fe_sendauth: no password supplied', true],
    ["ERROR 1045 (28000): Access denied for user 'app'", true],
    ['ERROR 2026 (HY000): TLS/SSL error', true],
    ['ERROR 1227 (42000): you need the SLAVE MONITOR privilege', true],
  ];
  for (const [output, refuses] of cases)
    it(`${refuses ? 'may be a primary' : 'is none'} after ${JSON.stringify(output)}`, () => {
      const [host] = hostStatesOf([{ name: 'db1' }], [{ server: undefined, isDone: false, output }]);
      expect(host?.refuses).to.equal(refuses);
    });
});

describe('the hosts of a postgres:// URL', () => {
  const urls = {
    'postgres://app@db1:5433,[::1]/app': ['db1:5433', '[::1]'],
    'postgres:///app?host=db1,db2&port=5433': ['db1:5433', 'db2:5433'],
    'postgres:///app?hostaddr=192.0.2.1,192.0.2.2': ['192.0.2.1', '192.0.2.2'],
    'postgres:///app?service=shop': ['the server'],
  };
  for (const [url, names] of Object.entries(urls))
    it(`are ${names.join(' and ')} for ${url}`, () => {
      const parts = partsOf(url);
      const hosts = parts && parsePostgres(parts).hosts('psql');
      expect(hosts?.map(({ name }) => name)).to.deep.equal(names);
    });
});
