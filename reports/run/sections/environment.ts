import type { RunRecord } from '../../../lab/results/record.ts';
import { folded, list, note, paragraph, section } from '../../document/blocks.ts';
import type { Content } from '../../document/model.ts';
import { numeric, table, tableOf, valueTable } from '../../document/table.ts';
import { code, dash, fileLink, tag } from '../../document/text.ts';

/** Where a twin differs from the user's cluster. */
export function standInSection({ twin }: RunRecord): Content {
  const items = twin?.standIns.map(({ file, line, text }) => [`${text} `, code(`${file}:${line}`)]) ?? [];
  return section('Stand-ins of the twin', list(items), { id: 'stand-ins' });
}

export function environmentSection(record: RunRecord): Content {
  const { settings, provider, accelerator, host, load } = record;
  const files = record.files.map((file) => fileLink(file, file));
  const parts: Record<string, Content> = {
    Settings: valueTable('Settings', 'Setting', settings),
    Host: valueTable('Host', 'What', { provider, accelerator, ...host }),
    Versions: versionTable(record),
    Clocks: clockTable(record),
    'CPU time': load && cpuTime(load),
    Files: list(files, { look: 'files' }),
  };
  const content = Object.entries(parts).map(([title, part]) => folded(title, part));
  return section('Environment', content, { id: 'circumstances' });
}

/** A row for each program and a column for each node. Programs whose versions differ are marked. */
function versionTable({ versions }: RunRecord): Content {
  const nodes = Object.keys(versions);
  const programs = [...new Set(Object.values(versions).flatMap(Object.keys))].sort();
  if (programs.length === 0) return note('No versions were read.');
  const rows = programs.map((program) => {
    const found = nodes.map((node) => versions[node]?.[program]);
    const differ = new Set(found.filter((version) => version !== undefined)).size > 1;
    return [[program, differ && [' ', tag('differs')]], ...found.map((version) => version ?? dash)];
  });
  return table('Versions per node', ['Program', ...nodes], rows);
}

function clockTable({ clocks }: RunRecord): Content {
  if (clocks.length === 0) return note('No clock was read.');
  return tableOf('Clocks', clocks, [
    ['Node', ({ node }) => node],
    [numeric('Readings'), ({ readings }) => String(readings)],
    [numeric('Uncertainty'), ({ uncertaintyMs }) => `± ${uncertaintyMs.toFixed(1)} ms`],
  ]);
}

/** Which processes got CPU time late, and who else used this host. */
function cpuTime({ watchdogs, late, steal, others }: NonNullable<RunRecord['load']>): Content {
  const delays = tableOf('Watchdogs', watchdogs, [
    ['Process', ({ of }) => of],
    [numeric('Wake-ups'), ({ wakes }) => String(wakes)],
    [numeric('Late'), ({ of }) => String(late.filter((wake) => wake.of === of).length)],
    [numeric('Longest delay'), ({ worstLateMs }) => `${worstLateMs.toFixed(0)} ms`],
  ]);
  return [
    watchdogs.length === 0 ? note('CPU time was not measured.') : delays,
    peakParagraph('Withheld by the hypervisor', steal),
    peakParagraph('Used by other programs', others ?? []),
  ];
}

function peakParagraph(what: string, stretches: readonly { share: number }[]): Content {
  const peak = stretches.reduce((worst, { share }) => Math.max(worst, share), 0);
  return stretches.length > 0 && paragraph(`${what}: up to ${(peak * 100).toFixed(1)} %.`);
}
