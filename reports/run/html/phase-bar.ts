import type { Period } from '../../../lab/results/events/timeline.ts';
import { phaseColour } from '../../../lab/results/phases.ts';
import { classes, element, periodAttributes } from '../../document/page/text.ts';
import { timeTicks } from '../../shared/chart-axis.ts';
import { exactSeconds, roundSeconds } from '../../shared/figures.ts';
import { h, type Html } from '../../shared/html.ts';
import type { PhasePart } from '../phase-parts.ts';

/** Draws a stall as a bar that is divided into its phases. */
export function phaseBar(parts: readonly PhasePart[], seconds: number, startMs: number): Html {
  const drawn = parts.filter((part) => part.ms !== null);
  const inWords = drawn.map((part) => `${part.label} ${exactSeconds((part.ms ?? 0) / 1000)}`).join(', ');
  const ticks = seconds <= 0 ? [] : timeTicks(seconds * 1000, 6);
  return h`<div class="phases" role="img" aria-label="${`${exactSeconds(seconds)} in phases: ${inWords}`}">
<div class="bar">${drawn.map((part) => partHtml(part, startMs))}</div>
<div class="ticks">${ticks.map(
    (ms) =>
      h`<span style="${`left:${((ms / seconds / 1000) * 100).toFixed(3)}%`}">${roundSeconds(ms / 1000)}</span>`,
  )}</div></div>`;
}

function partHtml(part: PhasePart, startMs: number): Html {
  const attributes = {
    class: classes('part', colourOf(part), part.observed && part.includes.length > 0 && 'mixed'),
    style: `flex-grow:${(part.share * 1000).toFixed(3)}`,
    title: `${part.label} ${exactSeconds((part.ms ?? 0) / 1000)}`,
    ...periodAttributes(periodOf(part, startMs)),
  };
  return element('span', attributes, h`<b>${part.number}</b><i>${part.label}</i>`);
}

/**
 * Returns when a part began and ended in the run; undefined if its end was not observed.
 * @param startMs when the stall began
 */
export function periodOf({ ms, endsAfterMs }: PhasePart, startMs: number): Period | undefined {
  if (ms === null || endsAfterMs === null) return undefined;
  return { startMs: startMs + endsAfterMs - ms, endMs: startMs + endsAfterMs };
}

/** Returns the CSS class that colours a part. Parts that were not observed are hatched. */
export function colourOf(part: PhasePart): string {
  return part.observed ? `p${phaseColour(part.name)}` : 'unseen';
}

/** Draws the share of its budget that a stall has used, with a mark where the budget ends. */
export function budgetMeter(share: number): Html {
  const scale = Math.max(1, share);
  return h`<div class="meter" aria-hidden="true"><span class="${share > 1 ? 'over' : 'within'}" style="width:${((share / scale) * 100).toFixed(2)}%"></span><i style="left:${(100 / scale).toFixed(2)}%"></i></div>`;
}
