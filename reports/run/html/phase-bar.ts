import { phaseColour } from '../../../lab/results/phases.ts';
import { timeTicks } from '../../shared/chart-axis.ts';
import { exactSeconds, roundSeconds } from '../../shared/figures.ts';
import { h, type Html } from '../../shared/html.ts';
import type { PhasePart } from '../phase-parts.ts';

/** Draws a stall as a bar that is divided into its phases. */
export function phaseBar(parts: readonly PhasePart[], seconds: number): Html {
  const drawn = parts.filter((part) => part.ms !== null);
  const inWords = drawn.map((part) => `${part.label} ${exactSeconds((part.ms ?? 0) / 1000)}`).join(', ');
  const ticks = seconds <= 0 ? [] : timeTicks(seconds * 1000, 6);
  return h`<div class="phases" role="img" aria-label="${`${exactSeconds(seconds)} in phases: ${inWords}`}">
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
export function colourOf(part: PhasePart): string {
  return part.observed ? `p${phaseColour(part.name)}` : 'unseen';
}

/** Draws the share of its budget that a stall has used, with a mark where the budget ends. */
export function budgetMeter(share: number): Html {
  const scale = Math.max(1, share);
  return h`<div class="meter" aria-hidden="true"><span class="${share > 1 ? 'over' : 'within'}" style="width:${((share / scale) * 100).toFixed(2)}%"></span><i style="left:${(100 / scale).toFixed(2)}%"></i></div>`;
}
