import type { RunRecord } from '../../../lab/results/record.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { table } from './facts.ts';

/**
 * Settings, host, clocks, versions and files of a run. The folds are rendered open, for print and for pages without JavaScript;
 * the script closes them on a screen.
 */
export function circumstances(record: RunRecord): Html {
  return h`<section aria-labelledby="circumstances"><h2 id="circumstances">Environment</h2>
${fold('Settings', pairs('Settings', 'Setting', record.settings))}
${fold(
  'Host',
  pairs('Host', 'What', { provider: record.provider, accelerator: record.accelerator, ...record.host }),
)}
${fold('Versions', versions(record))}
${fold(
  'Clocks',
  record.clocks.length === 0
    ? h`<p class="note">No clock was read.</p>`
    : table(
        'Clocks',
        ['Node', 'Readings', 'Uncertainty'],
        record.clocks.map((clock) => [clock.node, clock.readings, `± ${clock.uncertaintyMs.toFixed(1)} ms`]),
        { numeric: [1, 2] },
      ),
)}
${record.load !== null && fold('CPU time', cpuTime(record.load))}
${fold('Files', h`<ul class="files">${record.files.map(fileItem)}</ul>`)}
</section>`;
}

/** Which processes got CPU time late, and who else used this host. */
function cpuTime({ watchdogs, late, steal, others }: NonNullable<RunRecord['load']>): Html {
  const most = steal.reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const mostOfOthers = (others ?? []).reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  return h`${
    watchdogs.length === 0
      ? h`<p class="note">CPU time was not measured.</p>`
      : table(
          'Watchdogs',
          ['Process', 'Wake-ups', 'Late', 'Longest delay'],
          watchdogs.map((each) => [
            each.of,
            each.wakes,
            late.filter((wake) => wake.of === each.of).length,
            `${each.worstLateMs.toFixed(0)} ms`,
          ]),
          { numeric: [1, 2, 3] },
        )
  }
${steal.length > 0 && h`<p>Withheld by the hypervisor: up to ${(most * 100).toFixed(1)} %.</p>`}
${others !== null && others.length > 0 && h`<p>Used by other programs: up to ${(mostOfOthers * 100).toFixed(1)} %.</p>`}`;
}

/** A link to a file beside the page. */
function fileItem(file: string): Html {
  const path = file.split('/').map(encodeURIComponent).join('/');
  return h`<li><a href="${`./${path}`}">${file}</a></li>`;
}

function fold(title: string, body: Html): Html {
  return h`<details open><summary><h3>${title}</h3></summary>${body}</details>`;
}

function pairs(label: string, head: string, values: RunRecord['settings']): Html {
  return table(
    label,
    [head, 'Value'],
    Object.entries(values).map(([name, value]) => [name, h`<code>${String(value)}</code>`]),
  );
}

/** Programs down, nodes across; a program whose versions differ between the nodes that have it is marked. */
function versions(record: RunRecord): Html {
  const nodes = Object.keys(record.versions);
  const programs = [...new Set(nodes.flatMap((node) => Object.keys(record.versions[node] ?? {})))].sort();
  if (programs.length === 0) return h`<p class="note">No versions were read.</p>`;
  return table(
    'Versions per node',
    ['Program', ...nodes],
    programs.map((program) => {
      const found = nodes.map((node) => record.versions[node]?.[program]);
      const differ = new Set(found.filter((version) => version !== undefined)).size > 1;
      const name: Content = differ ? h`${program} <em class="tag">differs</em>` : program;
      return [name, ...found.map((version) => version ?? '–')];
    }),
  );
}

/** Where a twin differs from the user's cluster. */
export function standInSection({ twin }: RunRecord): Html {
  if (twin === undefined) return h``;
  return h`<section aria-labelledby="stand-ins"><h2 id="stand-ins">Stand-ins of the twin</h2>
<ul>${twin.standIns.map(({ file, line, text }) => h`<li>${text} <code>${file}:${line}</code></li>`)}</ul></section>`;
}
