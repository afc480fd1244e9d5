import { counted } from '../../../lab/util/text/counted.ts';
import { h, type Html } from '../../shared/html.ts';
import type { NightView } from '../view.ts';

/** The rest of the list is folded, so that the matrix and the regressions stay near the top. */
const unfoldedCells = 8;

export function knownFailureSection({ knownFailures }: NightView): Html {
  if (knownFailures.length === 0) return h``;
  const folded = knownFailures.slice(unfoldedCells);
  return h`<section aria-labelledby="known"><h2 id="known">Known failures</h2>
<p class="note">These failures occurred tonight. They were known before, so they are not regressions.</p>
${list(knownFailures.slice(0, unfoldedCells))}
${folded.length > 0 && h`<details><summary>${counted(folded.length, 'more cell')}</summary>${list(folded)}</details>`}</section>`;
}

function list(failures: NightView['knownFailures']): Html {
  return h`<ul class="known-failures">${failures.map(
    ({ id, key, text }) => h`<li><a href="${`#${id}`}">${key}</a>: ${text}</li>`,
  )}</ul>`;
}
