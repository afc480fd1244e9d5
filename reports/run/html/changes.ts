import type { RunRecord } from '../../../lab/results/record.ts';
import { aboutSeconds, capitalised } from '../../shared/figures.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { changesOf, type Change } from '../../../lab/advice/savings.ts';
import { confirmedFindings, splitBrainAdvice } from '../../../lab/advice/confirmed-findings.ts';
import { remediesOf } from '../../../lab/advice/remedies.ts';
import { nonBreaking } from '../../shared/page.ts';
import { testedOnSentence } from '../advice-lines.ts';

/** Renders the confirmed audit findings and the suggested changes, each with its saving, reason and risk. */
export function changeSection(record: RunRecord): Html {
  const changes = changesOf(record);
  const prevention = splitBrainAdvice(record);
  const findings = confirmedFindings(record).map(
    ({ id, place, message, remedy, tryIt }) =>
      h`<p><code>${place}</code> <b>${id}</b>: ${message} ${remedy}</p>${tryIt !== undefined && h`<p>Try it: <code>${tryIt}</code></p>`}`,
  );
  const remedies = remediesOf(record).map(
    ({ text, command, tryIt }) =>
      h`<p>${text} ${command !== undefined && h`<code>${command}</code>`}</p>${tryIt !== undefined && h`<p>Try it: <code>${tryIt}</code></p>`}`,
  );
  if (changes.length + findings.length + remedies.length === 0 && prevention === '') return h``;
  const option = changes.find((change) => change.option !== null)?.option ?? null;
  return h`<section aria-labelledby="changes"><h2 id="changes">What to change</h2>
${remedies}${findings}${prevention !== '' && h`<p>${prevention}</p>`}
${changes.length > 0 && changeTable(changes.map(rowOf))}
${option !== null && h`<p class="note">Try it: repeat the run with <code>${option}</code> added, then run <code>lab compare</code>.</p>`}</section>`;
}

type ChangeRow = Record<'saves' | 'reason' | 'risk' | 'change', Content> & { tested: string };

export function changeTable(rows: readonly ChangeRow[]): Html {
  return h`<table class="changes"><thead><tr><th scope="col" class="num">Saves</th><th scope="col">Because</th><th scope="col">Risk</th><th scope="col">Change</th></tr></thead>
<tbody>${rows.map(
    ({ saves, reason, risk, change, tested }) =>
      h`<tr><td class="num">${saves}</td><th scope="row">${reason}</th><td>${risk}. ${nonBreaking(tested)}</td><td>${change}</td></tr>
`,
  )}</tbody></table>`;
}

function rowOf(change: Change): ChangeRow {
  const { reason, governedBy, setting, from, risk, option, savesSeconds, savesLockSeconds } = change;
  return {
    saves: [
      savesSeconds !== null && savesSeconds > 0 && h`<b>${nonBreaking(aboutSeconds(savesSeconds))}</b>`,
      savesLockSeconds > 0 && h`<span>${nonBreaking(`${aboutSeconds(savesLockSeconds)} for locks`)}</span>`,
    ],
    reason: h`${capitalised(reason)} <code>${setting === null ? governedBy : `${setting}=${from ?? ''}`}</code>`,
    risk: nonBreaking(capitalised(risk)),
    change: [
      option === null ? change.change : h`<code>${option}</code>`,
      ...(change.lines ?? []).map((line) => h`<br><code>${line}</code>`),
    ],
    tested: testedOnSentence(change),
  };
}
