import { expect } from 'chai';
import { parseRedis, rights } from '../../lab/real-cluster/kinds/redis.ts';
import { partsOf } from '../../lab/real-cluster/kinds/url.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { redisNeeds } from '../needs.ts';
import { changesOf, drill, leftoversOf, problemsOf, refusal } from './drill.ts';
import { inNetwork, ipv4Of, type Network } from './network.ts';
import { labKeysOn, password, redisOn, sentinelOn, startPair, startRedis, startSentinels } from './redis.ts';

const both = `redis://${ipv4Of(1)},${ipv4Of(2)}`;
const sentinels = `redis+sentinel://${[1, 2, 3].map(ipv4Of).join()}/shop`;

/** Stops the writes, lets the replica catch up, and returns lab's key. */
async function pauseWrites({ sh, until }: Network): Promise<string> {
  const key = await sh(labKeysOn(1));
  await sh(redisOn(1, 'client pause 120000 write'));
  await until(`test $(${redisOn(1, `zcard ${key}`)}) = $(${redisOn(2, `zcard ${key}`)})`);
  return key;
}

describe('a drill of Redis', () => {
  it('counts the writes that a replica has lost when Sentinel promotes it', () =>
    inNetwork(3, redisNeeds, async (network) => {
      const { sh } = network;
      await startPair(network, 'replica-read-only no');
      await startSentinels(network);
      let processes = '';
      const { record, text, everything } = await drill(network, [sentinels], async (untilSaid) => {
        const key = await pauseWrites(network);
        await sh(redisOn(2, `zremrangebyscore ${key} 5 12`));
        processes = await sh('cat /proc/[0-9]*/cmdline || true');
        await untilSaid('local is blocked');
        await network.powerOff(1);
        await untilSaid('local works again');
      });
      expect(record.clients[0]?.readBacks[0], text).to.deep.include({ lost: 8, missing: [[5, 12]] });
      expect(problemsOf(record)).to.deep.equal({ 'no-acknowledged-write-lost': 'fail' });
      expect(text).to.contain(`${ipv4Of(2)} took over from ${ipv4Of(1)}.`);
      expect(processes + everything).to.not.contain(password);
      expect(await sh(labKeysOn(2))).to.equal('');
      expect(leftoversOf(record)).to.match(/^The key lab_measure_\w+ may still be on 192\.0\.2\.1, /);
    }));

  it('passes a clean switchover, although Sentinel demotes the former primary only later', () =>
    inNetwork(3, redisNeeds, async (network) => {
      await startPair(network);
      await startSentinels(network);
      const { record, text } = await drill(network, [sentinels], async (untilSaid) => {
        await pauseWrites(network);
        await untilSaid('local is blocked');
        await network.sh(sentinelOn(3, 'sentinel failover shop'));
        await untilSaid('local works again');
        await network.sh(redisOn(1, 'client unpause'));
      });
      expect(problemsOf(record), text).to.deep.equal({});
      expect(changesOf(record)).to.deep.equal(['takeover']);
      expect(record.measurement?.targets[0]?.database?.hosts).to.deep.equal([
        { host: ipv4Of(1), before: 'primary', after: 'read-only' },
        { host: ipv4Of(2), before: 'read-only', after: 'primary' },
      ]);
      expect(await network.sh(labKeysOn(2))).to.equal('');
    }));

  it('loses writes in a failover that Sentinel makes without a pause, as a user with the stated rights [long]', () =>
    inNetwork(3, redisNeeds, async (network) => {
      await startPair(network);
      await startSentinels(network);
      const rules = ['on', `>${password}`, ...rights.split(' ')].map(shellQuote).join(' ');
      for (const n of [1, 2]) await network.sh(redisOn(n, `acl setuser app ${rules}`));
      const url = `${sentinels.replace('//', '//app@')}/3`;
      const { record, text } = await drill(network, [url], async () => {
        expect(await network.sh(redisOn(1, '-n 3 dbsize'))).to.equal('1');
        await network.sh(sentinelOn(3, 'sentinel failover shop'));
        await network.until(`${redisOn(1, 'role')} | grep -q slave`);
        await network.until(`${redisOn(2, 'client list')} | grep -q user=app`);
      });
      expect(problemsOf(record), text).to.deep.equal({ 'no-acknowledged-write-lost': 'fail' });
      expect(await network.sh(redisOn(2, 'acl log'))).to.equal('');
      expect(await network.sh(redisOn(2, '-n 3 dbsize'))).to.equal('0');
    }));

  it('fails if two primaries are left, and drops its key on neither', () =>
    inNetwork(2, redisNeeds, async (network) => {
      await startPair(network);
      const { record, text } = await drill(network, [both], async () => {
        await network.sh(redisOn(2, 'replicaof no one'));
      });
      expect(problemsOf(record), text).to.deep.include({ 'one-primary': 'fail' });
      expect(leftoversOf(record)).to.contain('lab cannot prove that this is the only primary');
      expect(await refusal(network, both)).to.contain('are writable primaries');
    }));

  it('counts every write as lost if the primary restarts without its data [long]', () =>
    inNetwork(2, redisNeeds, async (network) => {
      await startPair(network);
      let written = 0;
      const { record, text } = await drill(network, [both], async (untilSaid) => {
        written = Number(await network.sh(redisOn(1, `zcard ${await pauseWrites(network)}`))) - 1;
        await untilSaid('local is blocked');
        await network.signal(1, 'KILL');
        await startRedis(network, 1);
        await untilSaid('local works again');
      });
      expect(record.clients[0]?.lost, text).to.equal(written);
      expect(changesOf(record)).to.deep.equal(['restart']);
    }));

  it('never writes to a former primary that has returned [long]', () =>
    inNetwork(2, redisNeeds, async (network) => {
      await startPair(network);
      const { record, text } = await drill(network, [both], async (untilSaid) => {
        await pauseWrites(network);
        await untilSaid('local is blocked');
        await network.signal(1, 'KILL');
        await network.sh(redisOn(2, 'replicaof no one'));
        await untilSaid('local works again');
        await startRedis(network, 1);
        await network.signal(2, 'KILL');
        await network.until(`${redisOn(1, 'info commandstats')} | grep -q cmdstat_zcard`);
      });
      expect(record.clients[0]?.errors, text).to.have.property('EUNPROVEN');
      expect(await network.sh(redisOn(1, 'info commandstats'))).to.not.contain('zadd');
    }));

  it('does not follow Sentinel to a server that it did not know at the start [long]', () =>
    inNetwork(3, redisNeeds, async (network) => {
      await startPair(network);
      await startSentinels(network);
      const { discover } = parseRedis(partsOf(sentinels) ?? expect.fail());
      const stateKnowing = (n: number) => {
        const [login] = discover?.databaseAt([{ host: ipv4Of(n), port: 6379 }]).logins('perl') ?? [];
        return network.sh(`echo 'state;' | (${login}) 2>&1 || true`);
      };
      expect(await stateKnowing(1)).to.match(/^lab-server /);
      expect(await stateKnowing(2)).to.match(/^ERROR ENEWSERVER: /);
    }));

  it('says why it does not begin', () =>
    inNetwork(3, redisNeeds, async (network) => {
      await startPair(network, 'replica-read-only no');
      await startSentinels(network);
      await network.sh(redisOn(1, `acl setuser reader on '>${password}' '~*' +@read +info`));
      await startRedis(network, 3, 'cluster-enabled yes');
      const reasons = {
        [`redis://${ipv4Of(2)}`]: 'the server accepts writes, but replicates from another one',
        [`redis://reader@${ipv4Of(1)}`]: 'allow the user ~lab_measure_* +info',
        [`redis://${ipv4Of(3)}`]: 'lab measures neither Redis Cluster nor TLS',
        [`redis+sentinel://${ipv4Of(1)}/other`]: 'knows no primary other',
        [`redis+sentinel://${ipv4Of(1)}:9/shop`]: 'Connection refused',
      };
      for (const [url, reason] of Object.entries(reasons))
        expect(await refusal(network, url)).to.contain(reason);
      await network.sh('echo password=wrong >.redis-passwords');
      expect(await refusal(network, both)).to.contain('its password in ~/.redis-passwords');
      expect(await network.sh(`${labKeysOn(1)}; ${labKeysOn(2)}`)).to.match(/^\s*$/);
    }));
});
