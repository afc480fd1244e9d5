import { expect } from 'chai';
import type { ClientResult, RunRecord } from '../../lab/results/record.ts';
import { edited, filesOf, folderWith } from '../own-clusters/files.ts';
import { runsFor, verdictsOf, type Cluster } from './run.ts';

/** The number of the last write that was acknowledged before the power was cut. */
function lastBeforeCut({ faults }: RunRecord, { samples }: ClientResult): number {
  const cutMs = faults.find(({ name }) => name === 'power-off')?.injectedMs ?? NaN;
  return samples.endMs.findLastIndex((endMs, n) => endMs <= cutMs + 1 && samples.error[n] === null);
}

function losesTheLastWrites(record: RunRecord): void {
  expect(verdictsOf(record)['no-acknowledged-write-lost']).to.equal('fail');
  for (const client of record.clients)
    for (const { reader, missing = [] } of client.readBacks)
      expect(missing.at(-1)?.[1], `${client.name}, by ${reader}`).to.equal(lastBeforeCut(record, client));
}

function losesNothing(record: RunRecord): void {
  expect(verdictsOf(record)).to.not.have.any.keys('no-acknowledged-write-lost', 'replicas-identical');
  expect(record.clients.map(({ lost }) => lost)).to.deep.equal([0, 0]);
}

function losesOnTheStandby(record: RunRecord): void {
  expect(verdictsOf(record)).to.deep.equal({
    'no-acknowledged-write-lost': 'fail',
    'replicas-identical': 'fail',
  });
  for (const { readBacks } of record.clients)
    expect(readBacks.filter(({ lost }) => lost > 0).map(({ reader }) => reader)).to.deep.equal([
      'replica left',
    ]);
}

/** The name of `outcome` becomes that of the test. */
function cause(
  title: string,
  cluster: () => Cluster,
  scenario: string,
  outcome: (record: RunRecord) => void,
): void {
  describe(`real causes: ${title}`, function () {
    const runs = runsFor(this, cluster, scenario);
    it(
      outcome.name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
      async () => {
        const [record] = await runs();
        outcome(record as RunRecord);
      },
    );
  });
}

const protocol = (name: string) => () => ({
  stack: 'heartbeat-sarge',
  settings: { 'drbd.protocol': name, 'nfs.leaseTime': 10, 'nfs.graceTime': 10 },
});
const exported = (option: string) => () => ({
  stack: folderWith(edited(filesOf('heartbeat-nfs'), 'exports', 'rw,sync', `${option},rw`)),
  settings: { 'nfs.leaseTime': 10, 'nfs.graceTime': 10 },
});
const flushes = (value: string) => () => ({
  stack: folderWith(
    edited(filesOf('heartbeat-mariadb'), 'drbd.conf', 'disk {', `disk { disk-flushes ${value};`),
  ),
});

cause('protocol A, a slow link and a power cut', protocol('A'), 'slow-link', losesTheLastWrites);
cause('protocol C, a slow link and a power cut', protocol('C'), 'slow-link', losesNothing);
cause('an async export and a power cut', exported('async'), 'power-cut', losesTheLastWrites);
cause('a sync export and a power cut', exported('sync'), 'power-cut', losesNothing);
cause(
  'disk-flushes no, and a power cut of the standby',
  flushes('no'),
  'standby-power-cut',
  losesOnTheStandby,
);
cause('disk-flushes yes, and a power cut of the standby', flushes('yes'), 'standby-power-cut', losesNothing);
