import type { RunRecord } from '../../../lab/results/record.ts';
import { h, type Html } from '../../shared/html.ts';

/** Where a twin differs from the user's cluster. */
export function standInSection({ twin }: RunRecord): Html {
  if (twin === undefined) return h``;
  return h`<section aria-labelledby="stand-ins"><h2 id="stand-ins">Stand-ins of the twin</h2>
<ul>${twin.standIns.map(({ file, line, text }) => h`<li>${text} <code>${file}:${line}</code></li>`)}</ul></section>`;
}
