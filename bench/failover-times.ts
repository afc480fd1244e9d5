import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mean } from 'simple-statistics';
import { recordsOf } from './advice/run-series.ts';
import { measures, type SmallRecord } from './advice/series.ts';
import type { BenchRow } from './row.ts';
import { formatted } from '../test/formatted.ts';

const page = join(import.meta.dirname, '../docs/reference/results.md');
const sarge = 'heartbeat-sarge';

/** Service, clients, stack, scenario, settings. The crashes are those of the advice, with five runs each. */
const rows: readonly (readonly [string, string, string, string, ...string[]])[] = [
  ['NFSv3', 'hard mount', sarge, 'crash', 'deadtime=5'],
  ['NFSv3', 'hard mount', sarge, 'crash'],
  ['NFSv3, grace of 30 s', 'hard mount', sarge, 'crash', 'nfs.graceTime=30', 'nfs.leaseTime=30'],
  ['NFSv3', 'hard mount, `timeo=600`; server dies before replying', sarge, 'crash-in-a-write'],
  [
    'NFSv3',
    'hard mount, `timeo=100`; server dies before replying',
    sarge,
    'crash-in-a-write',
    'nfs.mountOptions=hard,proto=tcp,timeo=100',
  ],
  ['NFSv4.2', 'hard mount', sarge, 'crash', 'nfs.version=4.2'],
  ['NFSv3', 'soft mount (returns errors)', 'pacemaker-centos7', 'crash', 'token=2000'],
  ['NFSv3', 'soft mount (returns errors)', 'pacemaker-centos7', 'crash'],
  ['NFSv4.2, fencing delay 3 s', 'hard mount', 'pacemaker-nfs', 'hard-halt'],
  ['PostgreSQL, fencing delay 4 s', 'timeout of 2 s', 'pacemaker-postgres', 'hard-halt'],
  ['iSCSI', 'defaults of open-iscsi', 'heartbeat-etch-iscsi', 'power-cut'],
  ['HTTP', 'a connection per request', 'heartbeat-etch-apache', 'power-cut'],
];

/** Writes the first table of docs/reference/results.md. */
export async function benchFailoverTimes(): Promise<BenchRow[]> {
  const lines = ['service | clients | timer | detected | stall | lock wait | runs', '-|-|-|-|-|-|-'];
  for (const [service, clients, stack, scenario, ...set] of rows) {
    const records = await recordsOf({ stack, scenario, set }, { once: !scenario.startsWith('crash') });
    const seconds = (of: (record: SmallRecord) => number | null | undefined): string =>
      `${mean(records.map((each) => of(each) ?? NaN)).toFixed(1)} s`;
    const { deadtime, token } = records[0]?.settings ?? {};
    lines.push(
      [
        service,
        clients,
        deadtime === undefined ? `\`token ${String(token)}\`` : `\`deadtime ${String(deadtime)}\``,
        seconds(({ windows }) => windows[0]?.phases.find(({ name }) => name === 'detect')?.seconds),
        seconds(({ windows }) => windows[0]?.stallSeconds),
        records.every(({ locks }) => locks?.outcome === 'kept') ? seconds(measures['lock wait']) : '–',
        records.length,
      ].join(' | '),
    );
  }
  const text = readFileSync(page, 'utf8').replace(
    /(?:^\|.*\n)+/m,
    lines.map((line) => `| ${line} |\n`).join(''),
  );
  writeFileSync(page, await formatted(page, text));
  return [{ what: 'docs/reference/results.md', measured: `${rows.length} rows`, goal: '', ratio: '' }];
}
