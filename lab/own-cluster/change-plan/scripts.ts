// Writes a change plan as the two shell scripts that the user runs, and that the rehearsal runs too.
import {
  ofStage,
  stepNumber,
  type ChangePlan,
  type OperatorStep,
  type PlanStage,
} from '../../results/change-plan.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

export type ScriptName = 'apply.sh' | 'undo.sh';

/** Returns what the twin's clients saw during a stage of a script. */
export type CostOf = (script: ScriptName, stage: number) => string;

const usages: Record<ScriptName, string> = {
  'apply.sh': "'sh apply.sh' only checks the cluster; 'sh apply.sh 1' makes stage 1.",
  'undo.sh': "'sh undo.sh 1' takes stage 1 back. Begin with the last stage that is made.",
};

const howToRun = `# Run this on a machine outside the cluster that reaches each server by its name with SSH, as root. For another user:
#   SSH='ssh -l admin' SUDO='sudo -n' sh apply.sh 1
# A stage for the clients also needs their names, e.g. CLIENTS='web1 web2'. The log is change.log beside this script.
# Exit status: 0 done; 1 refused, nothing was changed; 2 failed, and undone; 3 stopped halfway.`;

export function scriptsOf(plan: ChangePlan, costOf?: CostOf): Record<ScriptName, string> {
  const { stages, needs, commands, undo, rescue } = plan;
  const numbers = stages.map(({ number }) => number);
  const functions = (
    name: string,
    steps: readonly OperatorStep[],
    textOf: (step: OperatorStep, index: number) => string,
    of = numbers,
  ): string[] => of.map((number) => functionText(`${name}_${number}`, ofStage(steps, number).map(textOf)));
  const wayBack = [
    ...functions('undo_needs', undo.needs, needText),
    ...functions('undo', undo.commands, (step, n) => stepText(step, n, 'U')),
    ...functions('rescue', rescue, (step, n) => stepText(step, n, 'R')),
  ];
  const script = (name: ScriptName, steps: readonly OperatorStep[], own: readonly string[]): string =>
    [
      `#!/bin/sh\n# Written by lab tune. ${usages[name]}\n${howToRun}`,
      `servers=${shellQuote(plan.servers.join(' '))}\naddress=${shellQuote(plan.address)}\nstages=${shellQuote(numbers.join(' '))}`,
      ...stages.map((stage) => stageText(stage, ofStage(steps, stage.number), costOf?.(name, stage.number))),
      ...own,
      ...wayBack,
      functionText('server_functions', [call(['cat'], plan.functions ?? '')]),
      programText('common.sh'),
      `${programText(name)}\n`,
    ].join('\n\n');
  return {
    'apply.sh': script('apply.sh', commands, [
      ...functions('needs', needs, needText, [0, ...numbers]),
      ...functions('apply', commands, (step, n) => stepText(step, n)),
    ]),
    'undo.sh': script('undo.sh', undo.commands, []),
  };
}

function programText(name: string): string {
  const text = guestProgram(new URL(`scripts/${name}`, import.meta.url));
  return text.replaceAll(/^ *# shellcheck .*\n/gm, '').trimEnd();
}

const functionText = (name: string, calls: readonly string[]): string =>
  `${name}() {\n${calls.join('\n\n') || ':'}\n}`;

function stageText(stage: PlanStage, steps: readonly OperatorStep[], cost: string | undefined): string {
  const { number, title, on, backup, files } = stage;
  const values = {
    title,
    machines: on,
    backup,
    files: files.map(shellQuote).join(' '),
    restarts: steps.some(({ restarts }) => restarts !== null) ? 'yes' : '',
  };
  const assignments = Object.entries(values).map(([name, value]) => `  ${name}=${shellQuote(value)}`);
  return [
    functionText(`stage_${number}`, [assignments.join('\n')]),
    functionText(`effects_${number}`, [call(['cat'], effectsOf(steps, cost).join('\n'))]),
  ].join('\n');
}

/** Returns what the clients will suffer, and what lab has not tried. */
function effectsOf(steps: readonly OperatorStep[], cost: string | undefined): string[] {
  const restarts = steps.flatMap((step) =>
    step.restarts === null
      ? []
      : [`This restarts ${step.restarts}. Clients wait meanwhile.`, step.why ?? []].flat(),
  );
  const reasons = new Set(steps.flatMap(({ untried }) => untried ?? []));
  return [
    ...(restarts.length === 0 ? ['This restarts no service.'] : restarts),
    ...(cost === undefined ? [] : [`On the twin: ${cost}.`]),
    ...[...reasons].map((reason) => `Some steps are untried. ${reason}`),
  ];
}

const call = (words: readonly string[], input: string): string =>
  `${words.map(shellQuote).join(' ')} <<'STEP'\n${input}\nSTEP`;

function needText({ on, title, why = '', command }: OperatorStep): string {
  return call(['need', on, title, why], command);
}

function stepText(step: OperatorStep, index: number, prefix?: string): string {
  const { on, waitSeconds, title, command, check, untried, ifNot } = step;
  const words = [
    'step',
    stepNumber(step, index, prefix),
    on,
    String(waitSeconds),
    title + (untried === null ? '' : ' [untried]'),
    ...(ifNot === undefined ? [] : [ifNot]),
  ];
  return call(words, check === null ? command : `${command}\n# check\n${check}`);
}
