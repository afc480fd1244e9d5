import type { Plan, PlanStep } from '../../stack/plans/plan.ts';

/**
 * Steps that all machines can do at the same time, each at its own pace. The next stage begins when all have
 * finished.
 */
export interface Stage {
  /** Name of its shell function, e.g. `set_up_drbd`. */
  name: string;
  steps: PlanStep[];
}

/** Cuts a plan into stages. Each section begins a new stage. */
export function stagesOf({ sections }: Pick<Plan, 'sections'>): Stage[] {
  const stages: Stage[] = [];
  for (const section of sections) {
    const groups: PlanStep[][] = [];
    for (const step of section.steps) {
      const group = groups.at(-1);
      if (group === undefined || beginsStage(step, group)) groups.push([step]);
      else group.push(step);
    }
    for (const [i, steps] of groups.entries()) {
      const main = steps.find(({ kind }) => kind === 'run') ?? steps[0];
      // Begin with 'set up', so that the section MySQL does not become a shell function that hides the
      // program mysql.
      const title = i === 0 ? `set up ${section.title}` : (main?.title ?? '');
      stages.push({ name: unusedName(title, stages), steps });
    }
  }
  return stages;
}

function beginsStage(step: PlanStep, before: readonly PlanStep[]): boolean {
  // Put a wait in a new stage: after a timeout the whole stage is rerun, and earlier commands may not be safe
  // to repeat.
  if (step.kind === 'wait') return before.some(({ kind }) => kind === 'run');
  if (step.kind !== 'run') return false;
  const last = before.findLast(({ kind }) => kind === 'run' || kind === 'wait');
  if (last === undefined) return false;
  // A command also begins a stage if it may depend on other machines: it runs where the last step did not, or
  // on fewer machines.
  const allRanLastStep = step.nodes.every((node) => last.nodes.includes(node));
  return !allRanLastStep || (last.kind === 'run' && last.nodes.length > step.nodes.length);
}

function unusedName(title: string, stages: readonly Stage[]): string {
  const [clause = ''] = title.toLowerCase().split(',');
  const words = clause.match(/[a-z0-9]+/g) ?? [];
  const name = (words.length > 1 && /^[a-z]/.test(clause) ? words : ['run', ...words])
    .join('_')
    // Titles such as 'Check the cluster' read better without 'set up'.
    .replace(/^set_up_(?=check_|first_)/, '');
  let unused = name;
  for (let n = 2; stages.some((stage) => stage.name === unused); n++) unused = `${name}_${n}`;
  return unused;
}
