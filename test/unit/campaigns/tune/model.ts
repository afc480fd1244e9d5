import { outcomeOf } from '../../../../lab/campaigns/tune/outcome.ts';
import { withHarm } from '../../../../lab/store/migrations/older-kinds.ts';
import type { RunRequest, Runs } from '../../../../lab/campaigns/tune/runs.ts';
import type { Change, Subject } from '../../../../lab/campaigns/tune/subject.ts';
import { estimateTimeLeft } from '../../../../lab/campaigns/tune/time-left.ts';
import { tune } from '../../../../lab/campaigns/tune/tune.ts';
import { scenarioNamed } from '../../../../lab/cli/registry/scenarios.ts';
import type { Tools } from '../../../../lab/own-cluster/tools/sandbox.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import type { Flaw, Goal, Tuning } from '../../../../lab/results/tuning.ts';
import type { LabSpec } from '../../../../lab/run/cluster/spec.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { withAssignments } from '../../../../lab/stack/settings.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { filesOf } from '../../../own-clusters/files.ts';
import { plannedTwin } from '../../provisioners/twin/planned-twin.ts';
import { emptyPlan, type ChangePlan } from '../../../../lab/results/change-plan.ts';
import { rehearsedPlans, stageWindow, type RehearsedPlan } from '../../../../lab/rehearsed-plan.ts';
import { rehearsalScenarios } from '../../../../scenarios/parts/rehearsal/scenarios.ts';

export const remedy: Change = { change: 'move the state', purpose: 'flaw', finding: 'state-stays-behind' };
export const portblock: Change = { change: 'wake the clients', purpose: 'stall' };
const delay = 'power-nfs1.pcmk_delay_base';

/** A cluster whose figures are known beforehand. */
export interface World {
  set?: Settings;
  goal?: Partial<Goal>;
  maxStallPercent?: number;
  subject?: Partial<Subject>;
  /** Receives what the tuning says while it runs. */
  said?: string[];
  onProven?: (tuning: Tuning) => void;
  flaws?: (changes: readonly Change[]) => Flaw[];
  /** When clients try again, unless portblock wakes them. */
  retries?: number[];
  /** How much later the service is back if the crash does not come at the first moment. */
  lateMomentSeconds?: number;
  /** Gives each variant a plan of two stages. */
  hasPlan?: boolean;
  /** Receives the runs that the tuning asks for. */
  asked?: RunRequest[];
  /** Changes a run, or leaves it out. */
  twist?: (record: RunRecord, has: (change: Change) => boolean) => RunRecord | undefined;
}

const step = {
  title: 'Edit <it>',
  on: 'every server',
  command: 'edit',
  check: 'test',
  waitSeconds: 60,
  untried: null,
};
const commands = [
  { ...step, stage: 1, restarts: null },
  { ...step, stage: 2, restarts: 'nfsd' },
];
const plan: ChangePlan = {
  ...emptyPlan,
  servers: ['nfs1', 'nfs2'],
  stages: [1, 2].map((number) => ({ number, title: 'Changes', on: 'every server', backup: '/b', files: [] })),
  commands,
  undo: { needs: [], commands },
};
const rehearsed: RehearsedPlan = {
  scripts: { 'apply.sh': '', 'undo.sh': '' },
  stages: [1, 2].map((number) => ({ number, restartsService: number === 2 })),
  servers: [],
  stateCommand: '',
  expected: {},
};

export function failing(record: RunRecord, name: string, message = 'it went wrong'): RunRecord {
  const check = withHarm({ name, verdict: 'fail', message });
  return {
    ...record,
    verdict: 'fail',
    checks: [...record.checks.filter((each) => each.name !== name), check],
  };
}

/** A takeover takes the detection, the fencing delay and 6 s. Without the remedy, a crash loses a lock. */
function recordOf({ spec, scenario, trialAt }: RunRequest, world: World): RunRecord | undefined {
  const { stack, settings } = spec;
  const has = ({ change }: Change): boolean => spec.name.includes(change);
  const detect = stack.manager(settings).detectionMs / 1000;
  const fence = Number.parseInt(String(settings[delay]));
  const back = detect + fence + 6 + (world.lateMomentSeconds ?? 0) * Math.sign(trialAt ?? 0);
  const crash = has(portblock) ? back : ((world.retries ?? [13.3, 26.7]).find((at) => at >= back) ?? back);
  const stallSeconds = scenario.name === 'power-cut' ? crash : 5;
  const example = exampleRecord();
  const [window] = example.windows;
  const [phase] = window?.phases ?? [];
  if (window === undefined || phase === undefined) throw new Error('the example has no phase');
  const phases = [
    { ...phase, name: 'detect', seconds: detect, setting: 'token', governedBy: `token=${settings['token']}` },
    { ...phase, name: 'fence', seconds: fence, setting: delay, governedBy: `${delay}=${settings[delay]}` },
  ];
  const names = [
    'measurement-sound',
    'no-acknowledged-write-lost',
    ...(scenario.name === 'short-pause' ? ['no-false-alarm'] : []),
  ];
  let record: RunRecord = {
    ...example,
    scenario: scenario.name,
    settings,
    verdict: 'pass',
    checks: names.map((name) => ({ name, verdict: 'pass', message: 'fine' })),
    windows: example.windows.map((each, n) =>
      n === 0 ? { ...window, stallSeconds, phases } : { ...each, stallSeconds: 0, phases: [] },
    ),
  };
  if (rehearsedPlans.has(scenario)) {
    const windows = [1, 2].map((n) => ({
      ...window,
      name: stageWindow(n),
      startMs: n * 1e6,
      endMs: n * 1e6 + 1,
      stallSeconds: 7 * (n - 1),
    }));
    record = {
      ...record,
      windows,
      checks: [...record.checks, { name: 'plan-works', verdict: 'pass', message: 'fine' }],
    };
  }
  if (scenario.name === 'power-cut' && trialAt === undefined && !has(remedy))
    record = failing(record, 'locks-kept');
  if (Number(settings['pause.seconds']) > detect) record = failing(record, 'no-false-alarm');
  return world.twist === undefined ? record : world.twist(record, has);
}

/** Tunes the twin of examples/lost-locks, with calculated runs instead of real ones. */
export async function tuneModel(tools: Tools, world: World): Promise<Tuning & { trials: string[] }> {
  const { stack, settings } = await plannedTwin(tools, filesOf('lost-locks'), world.set);
  const original = { name: '', stack: { ...stack }, settings } as LabSpec;
  const trials: string[] = [];
  const runs: Runs = {
    measure: (request) => {
      if (request.title.startsWith('try') && !trials.includes(request.title)) trials.push(request.title);
      world.asked?.push(request);
      const record = recordOf(request, world);
      return Promise.resolve(
        record && { record, outcome: outcomeOf(record, 'run', request.trialAt !== undefined) },
      );
    },
    end: () => Promise.resolve(),
  };
  const subject: Subject = {
    changes: [remedy, portblock],
    variant: (changes) => {
      const set = changes.flatMap((change) => change.set ?? []);
      const name = changes.map(({ change }) => change).join('\n');
      const hasPlan = world.hasPlan === true && changes.length > 0;
      return Promise.resolve({
        spec: { ...original, name, settings: withAssignments(original, set) },
        flaws: world.flaws?.(changes) ?? [],
        instructions: { diff: name, ...(hasPlan ? plan : emptyPlan), set, unpatched: [] },
        route: hasPlan ? { spec: original, isWhole: true, ...rehearsalScenarios(rehearsed) } : undefined,
      });
    },
    acceptsSplitBrain: false,
    assumptions: [],
    ...world.subject,
  };
  const tuning = await tune({
    subject,
    goal: { maxStallSeconds: null, rideOutSeconds: null, ...world.goal },
    steps: [
      { scenario: scenarioNamed('power-cut'), role: 'crash' },
      { scenario: scenarioNamed('fencing-race'), role: 'cut' },
      { scenario: scenarioNamed('short-pause'), role: 'pause' },
    ],
    maxStallPercent: world.maxStallPercent,
    say: (text) => world.said?.push(text),
    onProven: (proven) => Promise.resolve(world.onProven?.(proven)),
    runs,
    timeLeft: estimateTimeLeft(1),
  });
  return { ...tuning, trials };
}
