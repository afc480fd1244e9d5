import type { RunRecord } from '../../../lab/results/record.ts';
import { h, type Html } from '../../shared/html.ts';
import { collapsible, relativeUrl, table, valueTable } from '../../shared/page.ts';

/**
 * Settings, host, clocks, versions and files of a run. The <details> are rendered open, for print and for pages without JavaScript;
 * the script closes them on a screen.
 */
export function environmentSection(record: RunRecord): Html {
  const { provider, accelerator, host } = record;
  const clocks = record.clocks.map((each) => [
    each.node,
    each.readings,
    `± ${each.uncertaintyMs.toFixed(1)} ms`,
  ]);
  const clockTable = table('Clocks', ['Node', 'Readings', 'Uncertainty'], clocks, { numeric: [1, 2] });
  const files = record.files.map((file) => h`<li><a href="${relativeUrl(file)}">${file}</a></li>`);
  return h`<section aria-labelledby="circumstances"><h2 id="circumstances">Environment</h2>
${collapsible('Settings', valueTable('Settings', 'Setting', record.settings))}
${collapsible('Host', valueTable('Host', 'What', { provider, accelerator, ...host }))}
${collapsible('Versions', versions(record))}
${collapsible('Clocks', clocks.length === 0 ? h`<p class="note">No clock was read.</p>` : clockTable)}
${record.load !== null && collapsible('CPU time', cpuTime(record.load))}
${collapsible('Files', h`<ul class="files">${files}</ul>`)}
</section>`;
}

/** Which processes got CPU time late, and who else used this host. */
function cpuTime({ watchdogs, late, steal, others }: NonNullable<RunRecord['load']>): Html {
  const peakSteal = steal.reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const peakOfOthers = (others ?? []).reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const rows = watchdogs.map((each) => [
    each.of,
    each.wakes,
    late.filter((wake) => wake.of === each.of).length,
    `${each.worstLateMs.toFixed(0)} ms`,
  ]);
  const delays = table('Watchdogs', ['Process', 'Wake-ups', 'Late', 'Longest delay'], rows, {
    numeric: [1, 2, 3],
  });
  return h`${rows.length === 0 ? h`<p class="note">CPU time was not measured.</p>` : delays}
${steal.length > 0 && h`<p>Withheld by the hypervisor: up to ${(peakSteal * 100).toFixed(1)} %.</p>`}
${others !== null && others.length > 0 && h`<p>Used by other programs: up to ${(peakOfOthers * 100).toFixed(1)} %.</p>`}`;
}

/** A row for each program and a column for each node. Programs whose versions differ are marked. */
function versions(record: RunRecord): Html {
  const nodes = Object.keys(record.versions);
  const programs = [...new Set(nodes.flatMap((node) => Object.keys(record.versions[node] ?? {})))].sort();
  if (programs.length === 0) return h`<p class="note">No versions were read.</p>`;
  const rows = programs.map((program) => {
    const found = nodes.map((node) => record.versions[node]?.[program]);
    const differ = new Set(found.filter((version) => version !== undefined)).size > 1;
    const name = differ ? h`${program} <em class="tag">differs</em>` : program;
    return [name, ...found.map((version) => version ?? '–')];
  });
  return table('Versions per node', ['Program', ...nodes], rows);
}

/** Where a twin differs from the user's cluster. */
export function standInSection({ twin }: RunRecord): Html {
  if (twin === undefined) return h``;
  return h`<section aria-labelledby="stand-ins"><h2 id="stand-ins">Stand-ins of the twin</h2>
<ul>${twin.standIns.map(({ file, line, text }) => h`<li>${text} <code>${file}:${line}</code></li>`)}</ul></section>`;
}
