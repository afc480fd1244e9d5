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

export function scriptsOf(plan: ChangePlan): Record<'apply.sh' | 'undo.sh', string> {
  const { stages, needs, commands, undo, rescue } = plan;
  const numbers = stages.map(({ number }) => number);
  const functions = (
    name: string,
    steps: readonly OperatorStep[],
    textOf: (step: OperatorStep, index: number) => string,
    of = numbers,
  ): string[] => of.map((number) => functionText(`${name}_${number}`, ofStage(steps, number).map(textOf)));
  const undoStep = (step: OperatorStep, n: number): string => stepText(step, n, 'U');
  const wayBack = [
    ...functions('undo', undo.commands, undoStep),
    ...functions('rescue', rescue, (step, n) => stepText(step, n, 'R')),
  ];
  const script = (usage: string, main: string, own: readonly string[]): string =>
    [
      `#!/bin/sh\n# Written by lab tune. ${usage}\n${programText('common.sh')}`,
      `servers=${shellQuote(plan.servers.join(' '))}\naddress=${shellQuote(plan.address)}\nstages=${shellQuote(numbers.join(' '))}`,
      ...stages.map(stageText),
      ...own,
      ...wayBack,
      `${programText(main)}\n`,
    ].join('\n\n');
  return {
    'apply.sh': script("'sh apply.sh' only checks the cluster; 'sh apply.sh 1' makes stage 1.", 'apply.sh', [
      ...functions('needs', needs, needText, [0, ...numbers]),
      ...functions('apply', commands, (step, n) => stepText(step, n)),
    ]),
    'undo.sh': script(
      "'sh undo.sh 1' takes stage 1 back. Begin with the last stage that is made.",
      'undo.sh',
      functions('undo_needs', undo.needs, needText),
    ),
  };
}

function programText(name: string): string {
  const text = guestProgram(new URL(`scripts/${name}`, import.meta.url));
  return text.replaceAll(/^ *# shellcheck .*\n/gm, '').trimEnd();
}

const functionText = (name: string, calls: readonly string[]): string =>
  `${name}() {\n${calls.join('\n\n') || ':'}\n}`;

function stageText({ number, title, on, backup }: PlanStage): string {
  return `stage_${number}() { title=${shellQuote(title)} machines=${shellQuote(on)} backup=${backup}; }`;
}

const call = (words: readonly string[], input: string): string =>
  `${words.map(shellQuote).join(' ')} <<'STEP'\n${input}\nSTEP`;

function needText({ on, title, why = '', command }: OperatorStep): string {
  return call(['need', on, title, why], command);
}

function stepText(step: OperatorStep, index: number, prefix?: string): string {
  const { on, waitSeconds, title, command, check, untried } = step;
  const words = [
    'step',
    stepNumber(step, index, prefix),
    on,
    String(waitSeconds),
    title + (untried === null ? '' : ' [untried]'),
  ];
  return call(words, check === null ? command : `${command}\n# check\n${check}`);
}
