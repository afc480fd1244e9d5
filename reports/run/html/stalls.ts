import { phaseColour } from '../../../lab/results/phases.ts';
import { longestLockWait } from '../../../lab/results/clients/lock-wait.ts';
import { hasLimit, type RunRecord, type Window } from '../../../lab/results/record.ts';
import { networkSentences, clientSentences, errorSentences, hostSentences } from '../explain/meanwhile.ts';
import { isSurprising, predictionLine } from '../explain/prediction.ts';
import { exactSeconds, percent, roundSeconds } from '../../shared/figures.ts';
import { phaseParts, type PhasePart } from '../phase-parts.ts';
import { includesRepairSentence } from '../repair-sentences.ts';
import { unavoidableStallSentence } from '../verdict.ts';
import { timeTicks } from '../../shared/chart-axis.ts';
import { h, type Html } from '../../shared/html.ts';
import { inspectionViewsOf } from '../differences.ts';
import { storiesOf } from '../story.ts';
import { table, nonBreaking } from '../../shared/page.ts';
import { isStallUnfinished } from '../../../lab/results/clients/window-stall.ts';

/**
 * Renders the stall of each window as a bar divided into phases, with the event that ended each phase and the
 * setting behind it.
 */
export function stallSections(record: RunRecord): Html {
  const { windows } = record;
  if (windows.length === 0) return h``;
  return h`<section aria-labelledby="stalls"><h2 id="stalls">Where the time went</h2>
${windows.map((window, i) => stallFigure(window, `window-${i + 1}`, record))}
${lockFigure(record)}</section>`;
}

function lockFigure(record: RunRecord): Html {
  const wait = longestLockWait(record);
  if (wait === undefined) return h``;
  const parts = phaseParts({ phases: wait.phases, stallSeconds: wait.seconds });
  const length = exactSeconds(wait.seconds);
  return h`<article aria-labelledby="lock-wait"><h3 id="lock-wait"><span class="name">locks</span> no client could lock a file</h3>
<p class="stall"><b>${length}</b> on ${wait.client}${wait.open && h`, <em>still waiting at the end of the run</em>`}</p>
${bar(parts, wait.seconds, 'lock-wait')}
${legend(parts, length, 'Wait')}</article>`;
}

function stallFigure(window: Window, id: string, record: RunRecord): Html {
  const title = h`<h3 id="${id}"><span class="name">${window.name}</span> ${window.title}</h3>`;
  if (window.stallSeconds === null)
    return h`<article aria-labelledby="${id}">${title}<p class="note">No write was acknowledged in this window.</p></article>`;
  const parts = phaseParts(window);
  const unavoidable = unavoidableStallSentence(window, record);
  const repair = includesRepairSentence(window, record);
  const stall = exactSeconds(window.stallSeconds);
  return h`<article aria-labelledby="${id}">${title}
<p class="stall"><b>${stall}</b>${window.worst !== null && h` on ${window.worst}`}${
    isStallUnfinished(window) && h`, <em>still stalled when the window ended</em>`
  }</p>
${parts.length > 0 ? bar(parts, window.stallSeconds, id) : h`<p class="note">No phases were recorded for this stall.</p>`}
${parts.length > 0 && legend(parts, stall)}
${repair !== '' && h`<p>${nonBreaking(repair)}</p>`}${unavoidable !== '' && h`<p>${nonBreaking(unavoidable)}</p>`}${budget(window, window.stallSeconds)}
${predicted(window)}
${observations(window, record)}</article>`;
}

function bar(parts: readonly PhasePart[], seconds: number, id: string): Html {
  const drawn = parts.filter((part) => part.ms !== null);
  const inWords = drawn.map((part) => `${part.label} ${exactSeconds((part.ms ?? 0) / 1000)}`).join(', ');
  const ticks = seconds <= 0 ? [] : timeTicks(seconds * 1000, 6);
  return h`<div class="phases" role="img" aria-label="${`${exactSeconds(seconds)} in phases: ${inWords}`}" data-window="${id}">
<div class="bar">${drawn.map(
    (part) =>
      h`<span class="part ${colourOf(part)}${part.observed && part.includes.length > 0 && ' mixed'}" style="${`flex-grow:${(part.share * 1000).toFixed(3)}`}" title="${`${part.label} ${exactSeconds((part.ms ?? 0) / 1000)}`}"><b>${part.number}</b><i>${part.label}</i></span>`,
  )}</div>
<div class="ticks">${ticks.map(
    (ms) =>
      h`<span style="${`left:${((ms / seconds / 1000) * 100).toFixed(3)}%`}">${roundSeconds(ms / 1000)}</span>`,
  )}</div></div>`;
}

/** Returns the CSS class that colours a part. Parts that were not observed are hatched. */
function colourOf(part: PhasePart): string {
  return part.observed ? `p${phaseColour(part.name)}` : 'unseen';
}

function budget(window: Window, seconds: number): Html {
  if (!hasLimit(window)) return h``;
  const share = seconds / window.budget.seconds;
  const scale = Math.max(1, share);
  const over = share > 1;
  const text = `${percent(share)} of the budget of ${roundSeconds(window.budget.seconds)}`;
  const terms = window.budget.terms.map(
    (term) => h`<li><b>${roundSeconds(term.seconds)}</b><span>${term.from}</span></li>`,
  );
  const calculation = h`<details open><summary>How the budget is calculated</summary><ul class="terms">${terms}</ul></details>`;
  return h`<div class="budget"><div class="meter" aria-hidden="true"><span class="${over ? 'over' : 'within'}" style="${`width:${((share / scale) * 100).toFixed(2)}%`}"></span><i style="${`left:${(100 / scale).toFixed(2)}%`}"></i></div>
<p>${over ? h`<strong>Over budget:</strong> ` : null}${text}</p>
${terms.length > 0 && calculation}</div>`;
}

/** Renders the line "expected ...". If the prediction was wrong, it reads "Not as expected ...". */
function predicted(window: Window): Html {
  const line = predictionLine(window);
  if (line === '') return h``;
  return isSurprising(window)
    ? h`<p class="predicted"><strong>Not as</strong> ${line}</p>`
    : h`<p class="predicted note">${line}</p>`;
}

function legend(parts: readonly PhasePart[], length: string, total = 'Stall'): Html {
  return h`<div class="scroll" role="region" tabindex="0" aria-label="Phases"><table class="legend">
<thead><tr><th scope="col">Phase</th><th scope="col" class="num">Time</th><th scope="col">Ended by</th><th scope="col">Setting</th></tr></thead>
<tbody>${parts.map(legendRow)}</tbody>
<tfoot><tr><th scope="row">${total}</th><td class="num">${length}</td><td></td><td></td></tr></tfoot></table></div>`;
}

function legendRow(part: PhasePart): Html {
  return h`<tr><th scope="row"><span class="key ${colourOf(part)}" aria-hidden="true">${part.number}</span>${part.label}</th>
<td class="num">${part.ms === null ? '–' : exactSeconds(part.ms / 1000)}</td>
<td class="evidence">${!part.observed && h`<em class="tag">not observed</em> `}${
    part.ms === null && part.insideOf !== undefined && h`part of <b>${part.insideOf}</b>. `
  }${part.evidence}${part.includes.length > 0 && h` <span class="note">includes ${part.includes.join(', ')}</span>`}${
    part.uncertaintyMs > 0 && h` <span class="note keep">± ${part.uncertaintyMs.toFixed(1)} ms</span>`
  }</td>
<td class="governed">${part.governedBy !== undefined && h`<code>${part.governedBy}</code>`}</td></tr>`;
}

/** Renders what else was observed during the stall: the other clients, errors, the network, and the host. */
function observations(window: Window, record: RunRecord): Html {
  const sentences = [
    ...clientSentences(window, record.clients),
    ...errorSentences(window, record.clients),
    ...networkSentences(window, record),
    ...hostSentences(window, record),
  ];
  if (sentences.length === 0) return h``;
  return h`<details open class="words"><summary>Client, network and host activity</summary><ul>${sentences.map(
    (sentence) => h`<li>${nonBreaking(sentence)}</li>`,
  )}</ul></details>`;
}

/** Renders the story (timeline of events) of each outage that was not a clean takeover. */
export function storySection(record: RunRecord): Html {
  const stories = storiesOf(record).map(({ title, rows }) => {
    const cells = rows.map(({ at, event, note, quotes = [] }) => [
      `${(Math.abs(at) < 0.05 ? 0 : at).toFixed(1)}\u00a0s`,
      [event, ...quotes.map((quote) => h`<br><code class="note">${quote}</code>`)],
      note.split(' ').map((word) => h`<code class="keep">${word}</code> `),
    ]);
    return h`<h3>${title}</h3>${table(title, ['Time', 'Event', 'Setting'], cells, { numeric: [0] })}`;
  });
  const inspections = inspectionViewsOf(record).map(({ title, rows }) => {
    if (rows.length === 0)
      return h`<h3>${title}</h3><p>Nothing that lab inspects, apart from what a takeover changes.</p>`;
    const cells = rows.map(({ machine, what, text }) => [machine, what, h`<code>${text}</code>`]);
    return h`<h3>${title}</h3>${table(title, ['Machine', 'Difference', 'Found'], cells)}`;
  });
  if (stories.length + inspections.length === 0) return h``;
  return h`<section aria-labelledby="story"><h2 id="story">What happened</h2>${stories}${inspections}</section>`;
}
