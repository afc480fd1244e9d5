import { expect } from 'chai';
import { withPhases } from '../../../../lab/explain/phases.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { eventAt } from '../../../fixtures/one-stall.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const kept = (name: Parameters<typeof keptRecord>[0]): RunRecord => parseRecord(keptRecord(name), name);

function asSchema12(changes: Partial<RunRecord>): RunRecord {
  const { cluster: _, ...rest } = exampleRecord(changes);
  return parseRecord(JSON.stringify({ ...rest, schema: 12 }), 'it');
}

describe('the facts of a record before schema 13', () => {
  const heartbeat = kept('schema-11-libvirt-hard-halt');
  const twin = kept('schema-12-twin-no-fence-handler');

  it('name the cluster manager and the longest detection by the settings', () => {
    const guessed = (settings: RunRecord['settings']) => {
      const { manager, detectionMs } = asSchema12({ settings }).cluster;
      return [manager, detectionMs];
    };
    expect(guessed({ deadtime: 10 })).to.deep.equal(['heartbeat', 10_000]);
    expect(guessed({ token: 3000, consensus: 3600 })).to.deep.equal(['pacemaker', 12_600]);
    expect(guessed({ advert_int: 1 })).to.deep.equal(['keepalived', 4000]);
    expect(guessed({})).to.deep.equal(['other', null]);
  });

  it('recognise keepalived by its events if no setting shows it', () => {
    const events = [eventAt(1, 'became-master', 'nfs02')];
    expect(asSchema12({ settings: {}, events }).cluster.manager).to.equal('keepalived');
  });

  it('have the address and the port from which the clients got an answer', () => {
    expect(heartbeat.cluster.services).to.deep.equal([
      {
        addresses: ['192.168.33.20'],
        port: 2049,
        protocol: 'nfs-append',
        clients: ['sv01', 'sv02'],
        subjects: [],
      },
    ]);
  });

  it('do not invent an address or a protocol', () => {
    expect(asSchema12({ settings: {}, events: [] }).cluster.services).to.deep.equal([
      { addresses: [], port: null, protocol: 'unknown', clients: ['sv01', 'sv02'], subjects: [] },
    ]);
  });

  it('give each of several services its clients, its address and its volume', () => {
    const clients = exampleRecord().clients.map((client, n) => ({ ...client, service: `service ${n}` }));
    const events = [1, 2].flatMap((n) => [
      eventAt(0, 'promoted', `nfs0${n}`, { subject: `r${n}`, drbd: { change: 'exists' } }),
      eventAt(0, 'address-added', `nfs0${n}`, { subject: `192.0.2.${n}` }),
      eventAt(0, 'first-reply', `nfs0${n}`, { subject: `sv0${n}`, text: `192.0.2.${n}:80 -> 192.0.2.9:999` }),
    ]);
    const { services } = asSchema12({ clients, events }).cluster;
    expect(services.map(({ clients, subjects }) => [...clients, ...subjects])).to.deep.equal([
      ['sv01', '192.0.2.1', 'r1'],
      ['sv02', '192.0.2.2', 'r2'],
    ]);
  });

  it('have the timers that the phases after a boot have cited', () => {
    const windows = exampleRecord().windows.map((window) => ({
      ...window,
      phases: window.phases.slice(0, 1).map((phase) => ({ ...phase, name: 'wait-for-peer' })),
    }));
    expect(asSchema12({ windows }).cluster).to.deep.include({
      startupTimers: { 'wait-for-peer': 'deadtime=10' },
      takeovers: [],
    });
  });

  it('have the steps of each takeover, so that the same phases follow from them', () => {
    expect(heartbeat.cluster.takeovers.map(({ cause, to }) => `${cause} to ${to}`)).to.deep.equal([
      'node-lost to nfs02',
      'planned to nfs01',
    ]);
    const outline = ({ phases }: RunRecord) => phases.map(({ name, seconds }) => [name, seconds]);
    expect(outline(withPhases(heartbeat))).to.deep.equal(outline(heartbeat));
    expect(withPhases(heartbeat).phases[0]?.governedBy).to.equal('deadtime=10');
  });

  it('say how to repeat the run only for a twin', () => {
    expect(twin.rerun).to.deep.equal({ scenario: 'hard-halt', stack: 'no-fence-handler/cluster', set: [] });
    expect(heartbeat.rerun).to.equal(undefined);
  });

  it('find where the resources of a twin are defined, in each syntax', () => {
    const statements = [
      { file: 'crm.txt', line: 1, text: 'primitive fs Filesystem params device=/dev/drbd0' },
      { file: 'pcs.sh', line: 2, text: 'pcs resource create vip IPaddr2 ip=192.0.2.1' },
      { file: 'cib.xml', line: 3, text: '<primitive class="ocf" id="share" type="exportfs">' },
      { file: 'etc/haresources', line: 4, text: 'ash drbddisk::r0 apache2' },
      { file: 'crm.txt', line: 5, text: 'group all fs vip' },
    ];
    const { definitions = {} } = asSchema12({ twin: twin.twin && { ...twin.twin, statements } }).twin ?? {};
    expect(Object.entries(definitions).map(([id, { file, line }]) => `${id} ${file}:${line}`)).to.deep.equal([
      'fs crm.txt:1',
      'vip pcs.sh:2',
      'share cib.xml:3',
      'drbddisk etc/haresources:4',
      'apache2 etc/haresources:4',
    ]);
  });

  it('are not guessed again once the record has been saved with them', () => {
    const saved = { ...twin, cluster: { ...twin.cluster, manager: 'other' } };
    expect(parseRecord(JSON.stringify(saved), 'it')).to.deep.equal(saved);
  });
});
