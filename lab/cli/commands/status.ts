import { activeFaults } from '../../faults/parts/standing-faults.ts';
import { attach } from '../../run/run.ts';
import { exitCode, messageOf } from '../../util/errors.ts';
import { listLabs } from '../labs/known-labs.ts';
import { labsHome, type KnownLab } from '../../run/lab-folder.ts';
import type { Health } from '../../stack.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { healthLines, printResult, table, tell } from '../output.ts';
import { specOf } from '../labs/request.ts';

type Condition = Health[number];

export const examples: Examples = [
  ['lab status', 'name, stack, provider and state of each lab'],
  ['lab status --health', 'also the result of each health check'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Show the labs in this folder and whether they are running.')
    .option(
      '--health',
      'also check running labs, without test writes; exit status 1 if one is unhealthy, 2 if none runs',
    )
    .action(async (_options, command) => {
      const options = command.optsWithGlobals();
      const home = labsHome(context.cwd);
      const labs = (await listLabs(home)).filter(
        (lab) => options.name === undefined || lab.description.name === options.name,
      );
      const health = new Map<string, Condition[]>();
      if (options.health === true)
        for (const lab of labs.filter((each) => each.state === 'running'))
          health.set(lab.description.name, await healthOf({ ...lab, home }, context));
      if ([...health.values()].flat().some((condition) => !condition.ok)) context.exitWith(exitCode.fail);
      if (options.health === true && health.size === 0) {
        tell(context, 'note: no health check was run, because no such lab is running');
        context.exitWith(exitCode.unknown);
      }
      const data = labs.map(({ description, ...rest }) => ({
        ...description,
        ...rest,
        ...(health.has(description.name) ? { health: health.get(description.name) } : {}),
      }));
      const none = options.name === undefined ? 'no labs' : `no lab called ${options.name}`;
      const text = labs.length === 0 ? `${none} in ${home}` : renderStatus(labs, health);
      printResult(context, options, data, text);
    });
}

/** Runs the health checks of a lab. If the lab does not respond, returns a single failed check that says so. */
async function healthOf(lab: KnownLab & { home: string }, context: CliContext): Promise<Condition[]> {
  const { signal } = context;
  try {
    const spec = await specOf(lab, context);
    const attached = await attach(spec, signal);
    try {
      const health = await spec.stack.health(attached, spec.settings, { thorough: false, signal });
      // A cluster that has worked around a fault passes all health checks, so unhealed faults are checked separately.
      const faults = await activeFaults(attached, signal);
      return [...health, ...faults.map((found) => failedCondition('no fault is left', 'not healed', found))];
    } finally {
      attached.close();
    }
  } catch (error) {
    if (signal.aborted) throw error;
    return [failedCondition('the lab responds', 'the lab does not respond', messageOf(error))];
  }
}

function failedCondition(what: string, problem: string, found: string): Condition {
  return { what, ok: false, found, problem: `${problem}: ${found}` };
}

function renderStatus(labs: readonly KnownLab[], health: ReadonlyMap<string, Condition[]>): string {
  const rows = labs.map(({ description, state, busyWith, dirty }) => [
    description.name,
    description.stack,
    description.edition,
    description.provider,
    state,
    [
      busyWith === null ? '' : `in use: ${busyWith}`,
      dirty ? 'changed by a test; the next start restores its snapshot' : '',
      description.snapshot === null ? 'no snapshot' : '',
    ]
      .filter((note) => note !== '')
      .join('; '),
  ]);
  const conditions = [...health].flatMap(([name, all]) => [`\n${name}`, ...healthLines(all)]);
  const heading = ['lab', 'stack', 'edition', 'provider', 'state', 'note'];
  return [table([heading, ...rows]), ...conditions].join('\n');
}
