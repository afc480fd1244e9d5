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
        stdout: command.startsWith('date') ? '100\n' : '== hosts\n== export\n',
        stderr: '',
        status: 0,
      });
    },
  }));
  const lab = { machines, topology: { nodes } } as unknown as InspectedCluster['lab'];
  return {
    cluster: { lab, hasPacemaker, serviceAddresses: ['192.0.2.50'], clientAddresses: ['192.0.2.70'] },
    commands,
  };
}

const [ofServer, ofClient] = [{ hosts: [], export: [] }, { hosts: [] }];

describe('the inspection of a lab', () => {
  it('asks no machine that is down, and Pacemaker only where it is the manager', async () => {
    for (const hasPacemaker of [false, true]) {
      const { cluster, commands } = clusterOf(hasPacemaker);
      const inspection = await inspectLab(cluster, { skipped: ['ash'] }, signal);
      expect(inspection).to.deep.equal({ machines: { yew: ofServer, sv01: ofClient }, proofs: [] });
      const expected = ['yew: perl -e', 'sv01: perl -e', ...(hasPacemaker ? ['yew: nice cibadmin'] : [])];
      expect(commands.map((each) => each.split(' ', 3).join(' '))).to.deep.equal(expected);
    }
  });

  it('is kept with the clocks of the healthy cluster, and counts as missing if its file is damaged', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'inspection-'));
    await saveHealthyInspection(directory, clusterOf(false).cluster, signal);
    expect(readHealthyInspection(directory)).to.deep.include({
      clocks: { ash: 101, yew: 101, sv01: 101 },
      inspection: { machines: { ash: ofServer, yew: ofServer, sv01: ofClient } },
    });
    writeFileSync(join(directory, healthyFile), '{"schema":');
    expect(readHealthyInspection(directory)).to.equal(undefined);
  });
});
