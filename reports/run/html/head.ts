import type { RunRecord, Verdict } from '../../../lab/results/record.ts';
import { shortSeconds } from '../../shared/figures.ts';
import { cautionsOf } from '../explain.ts';
import { brokenDetail, lockWaitSentence, openChecks, shownVerdict, verdictSentences } from '../verdict.ts';
import { h, type Content, type Html } from '../../shared/html.ts';

const marks: Readonly<Record<Verdict, string>> = { pass: '✓', fail: '✕', unknown: '?' };

/** A verdict as a word with a mark; colour only repeats it. */
export function verdictBadge(verdict: Verdict): Html {
  return h`<span class="badge ${verdict}"><span aria-hidden="true">${marks[verdict]}</span> ${verdict}</span>`;
}

/** What happened, every check that did not pass, which run it was, and what to know before reading the figures. */
export function header(record: RunRecord): Html {
  const verdict = shownVerdict(record);
  const detail = brokenDetail(record);
  const [first = '', ...rest] = verdictSentences(record);
  const more = [...rest, record.broken === null ? lockWaitSentence(record) : ''].join(' ').trim();
  const cautions = record.clients.length === 0 ? [] : cautionsOf(record);
  const against = openChecks(record);
  return h`<header class="top ${verdict}">
<p class="what">${verdictBadge(verdict)} <b>${record.scenario}</b> on <b>${record.stack}</b></p>
<h1>${unbroken(first, record.faults[0]?.name)}</h1>
${more !== '' && h`<p class="also">${unbroken(more)}</p>`}
${detail.length > 0 && h`<pre class="more" tabindex="0">${detail.join('\n')}</pre>`}
${
  against.length > 0 &&
  h`<ul class="against">${against.map(
    (check) =>
      h`<li>${verdictBadge(check.verdict)} <span><b>${check.name}</b> ${!check.isTold && check.message}</span></li>`,
  )}</ul>`
}
<p class="meta">${record.title} · ${record.edition} edition · ${record.provider} ${timeOfMachines(record.accelerator)} · <time
datetime="${record.startedAt}">${wallTime(record.startedAt)}</time> · ran ${shortSeconds(record.durationMs / 1000)}</p>
${cautions.length > 0 && h`<ul class="cautions">${cautions.map((caution) => h`<li>${unbroken(caution)}</li>`)}</ul>`}
</header>`;
}

/** Keeps the name of the fault, and a number and its unit, on one line each. */
export function unbroken(sentence: string, name?: string): Content {
  const text = sentence.replace(/(\d) (?=(?:s|ms)\b|%)/g, '$1\u00a0');
  if (name === undefined || name === '') return text;
  const [before = '', ...after] = text.split(name);
  return after.length === 0 ? text : [before, h`<span class="keep">${name}</span>`, after.join(name)];
}

/** `2026-03-02 21:14:07 UTC`; what is not ISO 8601 is shown as it is. */
export function wallTime(iso: string): string {
  const parts = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/.exec(iso);
  return parts === null ? iso : `${parts[1] ?? ''} ${parts[2] ?? ''} UTC`;
}

function timeOfMachines(accelerator: string): string {
  return accelerator === 'virtual' ? 'in virtual time' : `with ${accelerator}`;
}
