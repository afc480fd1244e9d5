// The three runs in which a twin tries a change plan. The second and the third start from where the first has ended.
import { rehearsedPlans, type RehearsedPlan } from '../../../lab/rehearsed-plan.ts';
import { planWorks } from '../../../lab/checks/plan-works.ts';
import { stallWithinBudget } from '../../../lab/checks/stall-within-budget.ts';
import { powerOff } from '../../../lab/faults/power-off.ts';
import { differenceOf, isWritten } from '../../../lab/own-cluster/change-plan/server-state.ts';
import type { Scenario, Stage } from '../../../lab/scenario.ts';
import { rollingReboot } from '../../rolling-reboot.ts';
import { serverFails, serverReturns } from '../recovery.ts';
import { checksWithoutFault, usualScenario } from '../usual-checks.ts';
import { equipOperator, keptStates, planFails, readStates, runStage, type States } from './operator.ts';

export type RehearsalScenarios = Record<'apply' | 'reboot' | 'undo', Scenario>;

/** The stall of a stage is reported, and has no budget. */
const checks = [planWorks, ...checksWithoutFault.filter((check) => check !== stallWithinBudget)];

export function rehearsalScenarios(plan: RehearsedPlan): RehearsalScenarios {
  const scenarios = { apply: applyScenario(plan), reboot: rebootScenario(plan), undo: undoScenario(plan) };
  for (const scenario of Object.values(scenarios)) rehearsedPlans.set(scenario, plan);
  return scenarios;
}

function applyScenario(plan: RehearsedPlan): Scenario {
  return usualScenario({
    name: 'plan-apply',
    title: 'An operator runs apply.sh, stage by stage',
    question: 'Does the change plan work on the running cluster, and what does each stage cost?',
    checks,
    async run(stage) {
      await equipOperator(stage, plan);
      const original = await readStates(stage, plan, 0);
      let changed = original;
      for (const each of plan.stages) {
        await runStage(stage, 'apply.sh', each);
        changed = await readStates(stage, plan, each.number);
      }
      if (plan.expected === null) return;
      const made = [...changed].map(
        ([node, lines]) => [node, differenceOf(original.get(node) ?? [], lines).filter(isWritten)] as const,
      );
      expectSame(new Map(Object.entries(plan.expected)), new Map(made), 'has other changes than the patch');
    },
  });
}

function rebootScenario(plan: RehearsedPlan): Scenario {
  return {
    name: 'plan-reboot',
    title: 'The changed servers are rebooted in turn',
    question: 'Does the changed cluster run as it does after a fresh start from its files?',
    needs: rollingReboot.needs,
    checks,
    async run(stage) {
      await rollingReboot.run(stage);
      await expectAsAfter(stage, plan, plan.stages.at(-1)?.number ?? 0, 'differs after a reboot');
    },
  };
}

function undoScenario(plan: RehearsedPlan): Scenario {
  const powerLoss = powerOff();
  return usualScenario({
    name: 'plan-undo',
    title: 'An operator runs undo.sh, stage by stage, and then the active server loses power',
    question: 'Does the undo restore the cluster, so that it still fails over?',
    needs: powerLoss.needs,
    checks,
    async run(stage) {
      for (const [n, each] of [...plan.stages.entries()].reverse()) {
        await runStage(stage, 'undo.sh', each);
        await expectAsAfter(
          stage,
          plan,
          plan.stages[n - 1]?.number ?? 0,
          `differs after the undo of stage ${each.number}`,
        );
      }
      const victim = await stage.active();
      await serverFails(stage, [powerLoss], victim, `${victim} has no power`);
      await serverReturns(stage, powerLoss, victim, `${victim} has power again`);
    },
  });
}

async function expectAsAfter(
  stage: Stage,
  plan: RehearsedPlan,
  number: number,
  otherwise: string,
): Promise<void> {
  expectSame(await keptStates(stage, plan, number), await readStates(stage, plan), otherwise);
}

function expectSame(expected: States, found: States, otherwise: string): void {
  for (const [node, lines] of found) {
    const differences = differenceOf(expected.get(node) ?? [], lines).map(
      (line) => `${line.startsWith('+') ? 'has' : 'lacks'} '${line.slice(2)}'`,
    );
    if (differences.length > 0)
      throw planFails(`${node} ${otherwise}: it ${differences.slice(0, 6).join(', ')}`);
  }
}
