import { expect } from 'chai';
import { overlapsOf } from '../../lab/results/cluster/overlaps.ts';
import type { ClientResult, RunRecord } from '../../lab/results/record.ts';
import { verdictSentence } from '../../reports/run/verdict.ts';
import { example } from '../own-clusters/files.ts';
import { quickCluster } from '../frozen-clusters.ts';
import { runsFor, verdictsOf, type Cluster } from './run.ts';
import { damagedRecord } from './scenarios/plants.ts';

const quickFencing = { 'fence.actSeconds': '0', 'fence.bootSeconds': '0' };

/** The slowest come first, so that all cores finish at about the same time. */
const writers: Record<string, Cluster> = {
  PostgreSQL: { stack: example('pacemaker-postgres'), settings: quickFencing },
  iSCSI: { stack: 'heartbeat-etch-iscsi' },
  MariaDB: { stack: example('heartbeat-mariadb'), settings: quickFencing },
  HTTP: { stack: 'heartbeat-etch-apache' },
  NFSv3: quickCluster,
  'NFSv4.2': { stack: 'heartbeat-sarge', settings: { ...quickCluster.settings, 'nfs.version': '4.2' } },
};

const timesOf = ({ events }: RunRecord, start: string, node: string) =>
  events
    .filter((each) => each.kind === 'order' && each.text.startsWith(start) && each.node === node)
    .map(({ atMs }) => atMs);

/**
 * The known answer, which takes nothing from a read-back: the writes that were acknowledged while a disk
 * forgot them.
 */
function forgotten(record: RunRecord, { samples }: ClientResult, node: string): number[][] {
  const rollbacks = timesOf(record, 'roll back', node);
  return timesOf(record, 'forget writes', node).map((fromMs, n) =>
    samples.endMs.flatMap((endMs, number) =>
      samples.error[number] === null && endMs > fromMs && endMs < (rollbacks[n] ?? Infinity) ? [number] : [],
    ),
  );
}

for (const [writer, { settings, ...rest }] of Object.entries(writers))
  describe(`planted faults: ${writer}`, function () {
    // A long interval leaves room for a snapshot between two writes.
    const cluster = () => ({ ...rest, settings: { ...settings, 'probe.intervalMs': 500 } });
    const runs = runsFor(this, cluster, 'planted', 'clean');
    const isNfs = writer.startsWith('NFS');
    let planted: RunRecord, clean: RunRecord, server: string, standby: string;

    before(async () => {
      [planted, clean] = (await runs()) as [RunRecord, RunRecord];
      server = planted.faults[0]?.node ?? '';
      standby = planted.tenures.find(({ node }) => node !== server)?.node ?? '';
    });

    it('finds nothing in the run without them', () => {
      expect(verdictsOf(clean)).to.deep.equal({});
      expect(verdictSentence(clean)).to.include('No data was lost.');
    });

    it('names exactly the 1, 5 and 40 writes that were rolled back, the 3 that only the standby lacks, and the damaged one', () => {
      for (const client of planted.clients) {
        const [onBoth, onStandby] = [forgotten(planted, client, server), forgotten(planted, client, standby)];
        expect(onBoth.map(({ length }) => length)).to.deep.equal([1, 5, 40]);
        expect(onStandby.map(({ length }) => length)).to.deep.equal([1, 5, 40, 3]);
        const damaged = client.name === 'sv01' ? [[damagedRecord]] : [];
        const expected = (reader: string, lost: number[][]) => ({
          reader,
          lost: lost.flat().length,
          damaged: damaged.length,
          missing: [...damaged, ...lost].map((numbers) => [numbers[0], numbers.at(-1)]),
        });
        expect(
          client.readBacks.map(({ reader, lost, damaged, missing }) => ({ reader, lost, damaged, missing })),
        ).to.deep.equal([
          expected(client.name === 'sv01' ? 'client sv02' : 'client sv01', onBoth),
          expected(`replica ${server}`, onBoth),
          expected(`replica ${standby}`, onStandby),
        ]);
      }
      expect(verdictSentence(planted)).to.include(
        '92 acknowledged writes were lost, and 6 acknowledged writes were still readable but missing on the disk of a server, and 1 acknowledged write was damaged',
      );
    });

    it('finds the one block in which the replicas differ', () => {
      expect(planted.final?.replicas).to.include({ identical: false, found: '4 KiB out of sync' });
    });

    it('finds the 100 ms with two addresses, and those with two primaries', () => {
      const overlaps = overlapsOf(planted.tenures);
      expect(overlaps.map(({ of }) => of)).to.have.members(['address', 'replica']);
      // The commands that begin and end them take time, too.
      for (const { fromMs, toMs } of overlaps) expect(toMs - fromMs).to.be.within(100, 150);
    });

    if (isNfs)
      it('finds the lost lock at the next try of the other client', () => {
        const [droppedMs = NaN] = timesOf(planted, 'drop the lock', server);
        expect(planted.locks?.lostMs).to.be.within(droppedMs, droppedMs + 5500);
      });

    it('fails no other check', () => {
      expect(verdictsOf(planted)).to.deep.equal({
        'never-two-active': 'fail',
        'replicas-identical': 'fail',
        'no-acknowledged-write-lost': 'fail',
        ...(isNfs ? { 'locks-kept': 'fail' } : {}),
      });
    });
  });
