import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  healthyFile,
  inspectLab,
  readHealthyInspection,
  saveHealthyInspection,
  type InspectedCluster,
} from '../../../../lab/run/inspection/inspect-lab.ts';
import type { InspectedMachine } from '../../../../lab/run/inspection/replies.ts';
import { TimeoutError } from '../../../../lab/util/errors.ts';
import { pacemakerTopics } from '../../../../lab/results/cluster/inspection.ts';

const { signal } = new AbortController();

function clusterOf(hasPacemaker: boolean): { cluster: InspectedCluster; commands: string[] } {
  const commands: string[] = [];
  const nodes = [
    { name: 'ash', role: 'server' },
    { name: 'yew', role: 'server' },
    { name: 'sv01', role: 'client' },
  ];
  const machines = nodes.map(({ name }) => ({
    name,
    exec: (command: string) => {
      commands.push(`${name}: ${command}`);
      return Promise.resolve({
        stdout: command.startsWith('date') ? '100\n' : '== hosts\n== export\n== route\n default via',
        stderr: '',
        status: 0,
      });
    },
  }));
  const lab = { machines, topology: { nodes } } as unknown as InspectedCluster['lab'];
  return {
    cluster: {
      lab,
      clusterTopics: hasPacemaker ? pacemakerTopics : [],
      serviceAddresses: ['192.0.2.50'],
      clientAddresses: ['192.0.2.70'],
    },
    commands,
  };
}

const [ofServer, ofClient] = [{ hosts: [], export: [] }, { hosts: [] }];

describe('the inspection of a lab', () => {
  it('asks no machine that is down, and Pacemaker only where it is the manager', async () => {
    for (const hasPacemaker of [false, true]) {
      const { cluster, commands } = clusterOf(hasPacemaker);
      const inspection = await inspectLab(cluster, { skipped: ['ash'] }, signal);
      expect(inspection.machines).to.deep.equal({ yew: ofServer, sv01: ofClient });
      expect(inspection.notKnown.machines).to.have.keys('yew', 'sv01');
      expect(inspection.notKnown.machines['yew']?.route).to.equal('the answer was cut off');
      const expected = ['yew: perl -e', 'sv01: perl -e', ...(hasPacemaker ? ['yew: nice cibadmin'] : [])];
      expect(commands.map((each) => each.split(' ', 3).join(' '))).to.deep.equal(expected);
    }
  });

  it('is kept with the clocks of the healthy cluster, and counts as missing if its file is damaged', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'inspection-'));
    await saveHealthyInspection(directory, clusterOf(false).cluster, signal);
    const healthy = readHealthyInspection(directory);
    expect(healthy?.clocks).to.deep.equal({ ash: 101, yew: 101, sv01: 101 });
    const withFiles = { ...ofServer, edit: [] };
    expect(healthy?.inspection.machines).to.deep.equal({ ash: withFiles, yew: withFiles, sv01: ofClient });
    writeFileSync(join(directory, healthyFile), '{"schema":');
    expect(readHealthyInspection(directory)).to.equal(undefined);
  });

  it('says why a machine, and Pacemaker, could not be asked', async () => {
    const { cluster } = clusterOf(true);
    const machines: InspectedMachine[] = [
      {
        name: 'ash',
        exec: () => Promise.resolve({ stdout: '', stderr: 'sh: 1: perl: not found\n', status: 127 }),
      },
      { name: 'yew', exec: () => Promise.reject(new TimeoutError('yew', 25_000, '')) },
      { name: 'sv01', exec: () => Promise.reject(new Error('must not be asked')) },
    ];
    const inspection = await inspectLab(
      { ...cluster, lab: { ...cluster.lab, machines } },
      { outOfReach: ['sv01'] },
      signal,
    );
    const reasons = Object.values(inspection.notKnown.machines).map((each) => [
      ...new Set(Object.values(each)),
    ]);
    expect(inspection.machines).to.deep.equal({});
    expect(reasons).to.deep.equal([['perl: not found'], ['no answer within 25 s'], ['it was out of reach']]);
    expect(inspection.notKnown.pacemaker?.cib).to.equal('no server could be inspected');
  });
});
