// The change plan of a tuning, to be carried out with its scripts or from a printout.
import {
  activeServer,
  isRehearsed,
  isTried,
  ofStage,
  restartedIn,
  standbyServer,
  stepNumber,
  type ChangePlan,
  type OperatorStep,
  type PlanStage,
} from '../../lab/results/change-plan.ts';
import { shortSeconds } from '../../lab/results/figures.ts';
import {
  runnablePlan,
  type Outcome,
  type Rehearsal,
  type StageCost,
  type Tuning,
} from '../../lab/results/tuning.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { group, list, listing, note, paragraph, section } from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { tableOf } from '../document/table.ts';
import { code, fileLink, link, strong, styled, titleCase } from '../document/text.ts';

export function planSections(tuning: Tuning): Content {
  const { instructions: plan, rehearsal } = tuning;
  if (rehearsal?.verdict === 'fail')
    return except('terminal', section('The plan has failed', paragraph(runLinks(rehearsal)), { id: 'plan' }));
  if (plan === null || plan.stages.length === 0) return [];
  const hasScripts = runnablePlan(tuning) !== undefined;
  const overview = [
    stageTable(plan, rehearsal),
    paragraph(rehearsalText(plan, rehearsal)),
    hasScripts && only('page', howToRun(plan)),
  ];
  return [
    section('The plan for the running cluster', overview, { id: 'plan' }),
    except('terminal', [
      section('Conditions of every stage', conditions(ofStage(plan.needs, 0)), { id: 'needs' }),
      plan.stages.map((stage) => stageSection(plan, stage, rehearsal)),
      plan.stages.toReversed().map((stage) => undoSection(plan, stage, rehearsal)),
      plan.functions !== undefined &&
        section('Functions that the commands call', commandListing(plan.functions), { id: 'functions' }),
    ]),
  ];
}

/** For a dry run, which shows the commands, but neither the conditions nor the undo. */
export function untriedPlan({ stages, commands }: ChangePlan): Content {
  return stages.map(({ number, title }) =>
    section(
      `Untried stage ${number}: ${title.toLowerCase()}`,
      ofStage(commands, number).map((step, n) =>
        step.check === null
          ? paragraph(stepHead(step, n))
          : [paragraph(stepHead(step, n)), commandListing(step.command)],
      ),
    ),
  );
}

export function costText(costs: readonly StageCost[] | undefined, number: number): string {
  const cost = costs?.find(({ stage }) => stage === number);
  if (cost === undefined) return 'not measured';
  const locks = { kept: ['locks kept'], lost: ['locks lost'], untested: [] }[cost.locks];
  const errors = cost.errors === 0 ? 'no errors' : counted(cost.errors, 'error');
  return [`stall ${shortSeconds(cost.stallSeconds)}`, errors, ...locks].join(', ');
}

function stageTable(plan: ChangePlan, rehearsal: Rehearsal | null): Content {
  return tableOf({ label: 'Stages', look: 'stacked' }, plan.stages, [
    [
      { head: titleCase('stage') },
      ({ number, title }) => [
        only('terminal', String(number)),
        except('terminal', link(`#stage-${number}`, `${number}. ${title}`)),
      ],
    ],
    [{ head: titleCase('restarts'), wraps: true }, ({ number }) => restartedIn(plan, number) ?? 'nothing'],
    [{ head: titleCase('clients saw') }, ({ number }) => costText(rehearsal?.costs, number)],
    [{ head: titleCase('in its undo') }, ({ number }) => costText(rehearsal?.undoCosts, number)],
  ]);
}

function rehearsalText({ commands }: ChangePlan, rehearsal: Rehearsal | null): Text {
  const untried = commands.filter((step) => !isTried(step));
  const reasons = [...new Set(untried.map((step) => step.untried))].join(' ');
  if (rehearsal === null) return styled('bad', `No step of this plan has been tried. ${reasons}`);
  const hasFailedOver =
    rehearsal.undo?.checks.some(({ name, verdict }) => name === 'plan-works' && verdict === 'pass') === true;
  const leftOut = untried.filter((step) => !isRehearsed(step));
  const rehearsed =
    leftOut.length === 0
      ? 'The twin has run this plan while its clients wrote. It then had the changes of the patch, and ran as it does after a reboot.'
      : styled('bad', `The twin has run this plan without ${counted(leftOut.length, 'step')}.`);
  return [
    rehearsed,
    untried.length > 0 && styled('bad', ` Marked as untried: ${counted(untried.length, 'step')}. ${reasons}`),
    ` The undo restored its files and settings${hasFailedOver ? ', and it still failed over' : ''}. `,
    only('page', runLinks(rehearsal)),
  ];
}

function runLinks({ apply, reboot, undo }: Rehearsal): Text {
  const runs = [apply, reboot, undo].filter((each): each is Outcome => each !== null);
  return [
    'The runs:',
    runs.map(({ folder, scenario }) => [' ', fileLink(`${folder}/report.html`, scenario)]),
    '.',
  ];
}

function howToRun({ servers, stages, address, commands, functions }: ChangePlan): Content {
  const calls = [
    ['sh apply.sh', 'only checks the conditions'],
    ...stages.map(({ number }) => [`sh apply.sh ${number}`, `makes stage ${number}`]),
    ...stages.toReversed().map(({ number }) => [`sh undo.sh ${number}`, `takes stage ${number} back`]),
  ].map(([call = '', what = '']) => `${call.padEnd(16)}# ${what}`);
  const hasRoles = commands.some(
    ({ on, check }) => check !== null && [activeServer, standbyServer].includes(on),
  );
  return [
    paragraph([
      ['Copy ', fileLink('apply.sh', 'apply.sh'), ' and ', fileLink('undo.sh', 'undo.sh')],
      ` to a machine outside the cluster, from which root can log in to ${servers.join(' and ')} with SSH. For another user, set `,
      [code("SSH='ssh -l admin' SUDO='sudo -n'"), '.'],
    ]),
    listing('command', calls),
    list(
      [
        'A stage refuses to begin or continue unless its conditions are met. You may wait for days between two stages.',
        'If a step fails, the script undoes the stage. If that fails too, or a connection breaks, it says what to run next.',
        [
          'By hand, run each block as root in ',
          code('sh -e'),
          functions !== undefined && [', after ', link('#functions', 'the functions')],
          '. Run the check of a step first, and skip the step if it succeeds. Afterwards it must succeed. If it does not, go to the undo of the stage.',
        ],
        hasRoles && [
          'The active server is the one on which ',
          code(`ip address show to ${address}`),
          ' prints something.',
        ],
      ].filter(Boolean),
      { marker: 'dash' },
    ),
  ];
}

const commandListing = (command: string): Content => listing('command', command.split('\n'));

const untriedMark = ({ untried }: OperatorStep): Text =>
  untried !== null && styled('bad', ` Untried: ${untried}`);

function conditions(needs: readonly OperatorStep[]): Content {
  return needs.map((need) =>
    group(
      [
        paragraph([strong(`☐ ${need.title}.`), ` This must succeed on ${need.on}.`, untriedMark(need)]),
        commandListing(need.command),
        note(`If not: ${need.why ?? ''}`),
      ],
      { look: 'step' },
    ),
  );
}

function stepHead(step: OperatorStep, index: number, prefix?: string): Text {
  const { title, on, why, restarts, ifNot } = step;
  return [
    strong([only('page', '☐ '), `${stepNumber(step, index, prefix)} ${title}`]),
    `, on ${on}.`,
    why && ` ${why}`,
    restarts !== null && styled('bad', ` This restarts ${restarts}.`),
    ifNot !== undefined && ' If this fails, read its output; you may still go on.',
    untriedMark(step),
  ];
}

/** A check that the conditions have shown already is not printed again. */
function stepBlocks({ needs }: ChangePlan, steps: readonly OperatorStep[], prefix?: string): Content {
  return steps.map((step, n) => {
    const { command, check, waitSeconds } = step;
    const isCondition = ofStage(needs, 0).some((need) => need.command === command);
    const content = [
      paragraph([
        stepHead(step, n, prefix),
        isCondition && [' Use the command from ', link('#needs', 'the conditions of every stage'), '.'],
      ]),
      !isCondition && commandListing(command),
      check !== null && [
        note(`Check, for up to ${waitSeconds} s:`),
        group(commandListing(check), { look: 'check' }),
      ],
    ];
    return group(content, { look: 'step' });
  });
}

function stageSection(
  plan: ChangePlan,
  { number, title, backup }: PlanStage,
  rehearsal: Rehearsal | null,
): Content {
  const content = [
    backup !== '' &&
      paragraph([
        code(`sh apply.sh ${number}`),
        ` does all of this. On the twin: ${costText(rehearsal?.costs, number)}.`,
      ]),
    conditions(ofStage(plan.needs, number)),
    stepBlocks(plan, ofStage(plan.commands, number)),
  ];
  return section(`Stage ${number}: ${title}`, content, { id: `stage-${number}` });
}

function undoSection(plan: ChangePlan, { number }: PlanStage, rehearsal: Rehearsal | null): Content {
  const steps = ofStage(plan.undo.commands, number);
  const rescue = ofStage(plan.rescue, number);
  if (steps.length === 0) return [];
  const content = [
    paragraph([
      code(`sh undo.sh ${number}`),
      ` does all of this. Undo later stages first. On the twin: ${costText(rehearsal?.undoCosts, number)}.`,
    ]),
    conditions(ofStage(plan.undo.needs, number)),
    stepBlocks(plan, steps, 'U'),
    rescue.length > 0 && [
      paragraph(strong('If the undo fails too, run this, remove the cause, and begin the undo again.')),
      stepBlocks(plan, rescue, 'R'),
    ],
  ];
  return section(`Undo of stage ${number}`, content, { id: `undo-${number}` });
}
