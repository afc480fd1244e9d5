import type { RunRecord } from '../../../lab/results/record.ts';
import { aboutSeconds, capitalised } from '../../shared/figures.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { confirmedFindings } from '../../../lab/advice/confirmed-findings.ts';
import { remediesOf } from '../../../lab/advice/remedies.ts';
import { nonBreaking } from '../../shared/page.ts';
import { testedOnSentence, setOptions, gainInFigures } from '../advice-lines.ts';
import { splitBrainAdvice } from '../../../lab/advice/split-brain.ts';
import { savingsOf } from '../../../lab/advice/savings.ts';
import type { Saving } from '../../../lab/advice/saving.ts';

/** Renders the confirmed audit findings and the suggested changes, each with its saving, reason and risk. */
export function changeSection(record: RunRecord): Html {
  const savings = savingsOf(record);
  const prevention = splitBrainAdvice(record);
  const findings = confirmedFindings(record).map(
    ({ id, place, advice: { reason, change, tryIt } }) =>
      h`<p><code>${place}</code> <b>${id}</b>: ${reason} ${change}</p>${tryIt !== undefined && h`<p>Try it: <code>${tryIt}</code></p>`}`,
  );
  const remedies = remediesOf(record).map(
    ({ change, command, tryIt }) =>
      h`<p>${change} ${command !== undefined && h`<code>${command}</code>`}</p>${tryIt !== undefined && h`<p>Try it: <code>${tryIt}</code></p>`}`,
  );
  if (savings.length + findings.length + remedies.length === 0 && prevention === undefined) return h``;
  const set = savings.find(({ advice }) => advice.set !== undefined)?.advice.set;
  return h`<section aria-labelledby="changes"><h2 id="changes">What to change</h2>
${remedies}${findings}${prevention && h`<p>${prevention.change}</p>`}
${savings.length > 0 && changeTable(savings.map(rowOf))}
${set && h`<p class="note">Try it: repeat the run with <code>${setOptions(set)}</code> added, then run <code>lab compare</code>.</p>`}</section>`;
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

function rowOf({ advice, governedBy, range, savesLockSeconds }: Saving): ChangeRow {
  const { change, reason = '', risk = '', set, setting, lines = [] } = advice;
  return {
    saves: [
      range && h`<b>${nonBreaking(gainInFigures(range))}</b>`,
      savesLockSeconds > 0 && h`<span>${nonBreaking(`${aboutSeconds(savesLockSeconds)} for locks`)}</span>`,
    ],
    reason: h`${capitalised(reason)} <code>${setting === undefined ? governedBy : `${setting.name}=${setting.from}`}</code>`,
    risk: nonBreaking(capitalised(risk)),
    change: [
      set === undefined ? change : h`<code>${setOptions(set)}</code>`,
      ...lines.map((line) => h`<br><code>${line}</code>`),
    ],
    tested: testedOnSentence(advice),
  };
}
