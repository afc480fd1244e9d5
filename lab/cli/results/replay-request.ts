import { imageId } from '../../providers/qemu/image.ts';
import { keptHardware, VirtualHardware } from '../../providers/qemu/virtual-time/hardware.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Repeat } from '../../run/fault-delay.ts';
import { labDirectory, labsHome, readDescription } from '../../run/lab-folder.ts';
import type { Scenario } from '../../scenario.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/shell-quote.ts';
import type { CliContext } from '../context.ts';
import { providerSettings, readConfig } from '../labs/config.ts';
import type { RequestedLab } from '../labs/request.ts';
import type { GlobalOptions } from '../program.ts';
import { openProvider, scenarios, stacks } from '../registry.ts';
import { scenarioFrom } from '../scenarios/own-scenario.ts';
import { ensureSuited } from '../scenarios/scenario-support.ts';
import { labOf } from './failed-runs.ts';

export interface Replay extends RequestedLab {
  scenario: Scenario;
  /** Undefined: the fault comes at once. */
  repeat: Repeat | undefined;
  /** False if the original cluster is gone. Its replacement may use another build of the image. */
  isSameLab: boolean;
}

/**
 * Plans to repeat a run on its cluster.
 * @param file of the user's own scenario
 * @throws UsageError or HostError if the run cannot be repeated here
 */
export async function replayOf(
  context: CliContext,
  options: GlobalOptions,
  record: RunRecord,
  file: string | undefined,
): Promise<Replay> {
  const { id, stack, edition, settings, blow, accelerator, twin } = record;
  const builtIn = scenarios.find(({ name }) => name === record.scenario);
  const path = shellQuote(file ?? twin?.scenarioFile ?? builtIn?.name ?? './my-scenario.ts');
  const again = `lab scenario ${path} --stack ${shellQuote(twin?.path ?? stack)} --time virtual --seed ${blow?.seed ?? 1}`;
  if (accelerator !== 'virtual')
    throw new UsageError(
      `${id} was not recorded in virtual time, so it cannot be repeated exactly`,
      `record a run that can: ${again}`,
    );
  const found = file === undefined ? builtIn : await scenarioFrom(file, context.cwd);
  // Older runs of a scenario.yaml have the name of the file, and the moment of the first fault follows from the name.
  const isOlder = record.scenario === 'scenario' && /\bscenario\.ya?ml$/i.test(file ?? '');
  const scenario = found && isOlder ? { ...found, name: record.scenario } : found;
  if (scenario?.name !== record.scenario)
    throw new UsageError(
      `${id} is a run of ${record.scenario}, which is ${file === undefined ? 'not built in' : `not in ${file}`}`,
      `name its file: lab replay ${id} ${shellQuote(twin?.scenarioFile ?? './my-scenario.ts')}`,
    );
  const name = options.name ?? record.lab?.name ?? stack;
  const home = labsHome(context.cwd);
  const known = await readDescription(labDirectory(home, name));
  const isOwn = !stacks.some((each) => each.name === stack);
  if (isOwn && known?.stack !== stack)
    throw new UsageError(
      `${id} ran on your own stack ${stack}, and its cluster is gone`,
      'start it again with lab up <file>',
    );
  const request = await labOf(
    context,
    { ...options, name, provider: 'qemu', time: 'virtual' },
    { stack: isOwn ? undefined : stack, edition, settings },
  );
  const spec = {
    ...request.spec,
    provider: await openProvider('qemu', {
      home,
      time: 'virtual',
      ...providerSettings(await readConfig(context.cwd)),
      virtualTime: hardwareOf(record),
    }),
  };
  ensureSuited(scenario, spec);
  const isSameLab =
    known !== undefined &&
    // Older records do not name their cluster.
    (record.lab === null ? known.createdAt < record.startedAt : known.createdAt === record.lab.createdAt);
  const today = {
    qemu: (await spec.provider.expectedHost?.())?.host['qemu'],
    image: isSameLab ? undefined : imageId(spec.stack.platform(edition, spec.settings)),
  };
  for (const [what, title] of [
    ['qemu', 'QEMU'],
    ['image', 'system image'],
  ] as const) {
    const [then, now] = [record.host[what], today[what]];
    if (then !== undefined && now !== undefined && then !== now)
      throw new HostError(
        `${id} was recorded with ${title} ${then}, and this host has ${now}`,
        `record a new run: ${again}`,
      );
  }
  const repeat = blow === null ? undefined : { seed: blow.seed, run: blow.run, of: blow.of };
  const provider = { ...request.provider, why: `as in ${id}` };
  return { spec, provider, scenario, repeat, isSameLab };
}

/** The modelled hardware. Records of earlier releases do not name it. */
function hardwareOf({ host: { mips, flushMs } }: RunRecord): VirtualHardware {
  return VirtualHardware.parse(
    mips === undefined ? keptHardware({}) : { mips: Number(mips), flushMs: Number(flushMs) },
  );
}
