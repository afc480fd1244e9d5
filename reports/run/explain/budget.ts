import { phaseLabel } from '../../../lab/results/phases.ts';
import { hasLimit, maxStallIn, type Window } from '../../../lab/results/record.ts';
import { sum, shortSeconds } from '../../../lab/results/figures.ts';
import { listed, percent, roundSeconds } from '../../shared/figures.ts';
import { isStallUnfinished } from '../../../lab/results/clients/window-stall.ts';

/**
 * Compares the stall with its budget, and each group of phases with the terms of the budget that cover those
 * phases.
 */
export function budgetSentences(window: Window): string[] {
  const { stallSeconds, budget } = window;
  if (stallSeconds === null || !hasLimit(window)) return [];
  const spareSeconds = budget.seconds - stallSeconds;
  const used =
    spareSeconds >= 0
      ? `used ${percent(stallSeconds / budget.seconds)} of that`
      : `was ${shortSeconds(-spareSeconds)} longer`;
  const source =
    maxStallIn({ windows: [window] }) === undefined ? 'The settings allow' : '--max-stall allows';
  const overall = `${source} a stall of up to ${roundSeconds(budget.seconds)}; this one ${used}${isStallUnfinished(window) ? ', and had not ended' : ''}.`;
  return [overall, ...groupsOf(window).map((group) => groupSentence(group, window))];
}

interface Group {
  phases: string[];
  terms: Window['budget']['terms'];
}

/**
 * Groups the phases that share a term of the budget. The budget cannot separate such phases, so each group is
 * compared as a whole.
 */
function groupsOf(window: Window): Group[] {
  let groups: Group[] = [];
  for (const term of window.budget.terms) {
    const termPhases = term.phases ?? [];
    if (termPhases.length === 0) continue;
    const shared = groups.filter((group) => group.phases.some((phase) => termPhases.includes(phase)));
    const merged: Group = {
      phases: [...new Set([...shared.flatMap((group) => group.phases), ...termPhases])],
      terms: [...shared.flatMap((group) => group.terms), term],
    };
    groups = [...groups.filter((group) => !shared.includes(group)), merged];
  }
  const order = window.phases.map((phase) => phase.name);
  return groups
    .map((group) => ({ ...group, phases: order.filter((name) => group.phases.includes(name)) }))
    .filter((group) => group.phases.length > 0)
    .sort((a, b) => order.indexOf(a.phases[0] ?? '') - order.indexOf(b.phases[0] ?? ''));
}

function groupSentence({ phases, terms }: Group, window: Window): string {
  const measured = window.phases.filter((phase) => phases.includes(phase.name));
  const took = sum(measured.map((phase) => phase.seconds ?? 0));
  const allowed = sum(terms.map((term) => term.seconds));
  const notCounted = measured.flatMap(({ name, seconds }) => {
    const enclosing = window.phases.find(({ includes: merged }) => merged.includes(name))?.name;
    if (seconds !== null || phases.includes(enclosing ?? '')) return [];
    return `${phaseLabel(name)} ${enclosing ? `is part of ${phaseLabel(enclosing)}` : 'was not observed'}`;
  });
  const aside = notCounted.length === 0 ? '' : ` (${notCounted.join(', ')})`;
  const reasons = terms
    .filter((term) => term.seconds > 0)
    .map((term) => `${roundSeconds(term.seconds)}: ${term.from}`);
  const length = measured.some(({ seconds }) => seconds !== null) ? shortSeconds(took) : 'an unknown part';
  return `${listed(phases.map(phaseLabel))} took ${length}${aside}${took > allowed ? ', more than' : ' of'} the ${roundSeconds(allowed)} allowed${reasons.length === 0 ? '' : ` (${reasons.join('; ')})`}.`;
}
