import { activeFaults } from '../../faults/parts/standing-faults.ts';
import { attach } from '../../run/cluster/life-cycle.ts';
import { exitCode, messageOf } from '../../util/errors.ts';
import { listLabs, unfinishedLabs, unfinishedNote, vagrantfileOf } from '../labs/known-labs.ts';
import { labsHome, type KnownLab } from '../../run/cluster/lab-folder.ts';
import type { Health } from '../../stack.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { healthLines, printResult, table, printNote } from '../output.ts';
import { specOf } from '../labs/request.ts';

export const examples: Examples = [
  ['lab status', 'name, stack, provider and state of each cluster'],
  ['lab status --health', 'also the result of each health check'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Show the clusters in this folder and whether they are running.')
    .option(
      '--health',
      'also check running clusters, without test writes; exit status 1 if one is unhealthy, 2 if none runs or a hypervisor fails',
    )
    .action(async (_options, command) => {
      const options = command.optsWithGlobals();
      const home = labsHome(context.cwd);
      const labs = (await listLabs(home)).filter(
        (lab) => options.name === undefined || lab.description.name === options.name,
      );
      const health = new Map<string, Health>();
      if (options.health === true)
        for (const lab of labs.filter((each) => each.state === 'running'))
          health.set(lab.description.name, await healthOf(lab, context));
      const isUnknown = labs.some(({ state }) => state === 'unknown');
      const unfinished = await unfinishedLabs(home, options.name);
      for (const name of unfinished) printNote(context, `note: ${unfinishedNote(name)}`);
      const kind = unfinished.length === 0 ? 'cluster' : 'finished cluster';
      const unchecked = [...health.keys()].filter((name) => health.get(name)?.length === 0);
      for (const name of unchecked)
        printNote(context, `note: ${name} was not checked, because its lab.yaml has no command healthy`);
      if ([...health.values()].flat().some((condition) => !condition.ok)) context.exitWith(exitCode.fail);
      else if (unchecked.length > 0) context.exitWith(exitCode.unknown);
      else if (options.health === true && (isUnknown || health.size === 0)) {
        const why = isUnknown
          ? ' on clusters whose state is unknown'
          : `, because no such ${kind} is running`;
        printNote(context, `note: no health check was run${why}`);
        context.exitWith(exitCode.unknown);
      }
      const data = labs.map(({ description, ...rest }) => ({
        ...description,
        ...rest,
        health: health.get(description.name),
      }));
      const none = options.name === undefined ? `no ${kind}s` : `no ${kind} called ${options.name}`;
      printResult(context, options, data, labs.length ? renderStatus(labs, health) : `${none} in ${home}`);
    });
}

/**
 * Runs the health checks of a lab. If that is not possible, returns a single failed check with the reason.
 */
async function healthOf(lab: KnownLab, context: CliContext): Promise<Health> {
  const { signal } = context;
  try {
    const spec = await specOf(lab, context);
    using attached = await attach(spec, signal);
    const health = await spec.stack.health(attached, spec.settings, { thorough: false, signal });
    // A cluster that has worked around a fault passes all health checks, so unhealed faults are checked
    // separately.
    const faults = await activeFaults(attached, signal);
    return [...health, ...faults.map((each) => ({ what: 'no fault is left', ok: false, ...each }))];
  } catch (error) {
    if (signal.aborted) throw error;
    const found = messageOf(error);
    return [{ what: 'the cluster responds', ok: false, found, problem: `could not be checked: ${found}` }];
  }
}

function renderStatus(labs: readonly KnownLab[], health: ReadonlyMap<string, Health>): string {
  const rows = labs.map(({ description, state, problem, busyWith, dirty }) => [
    description.name,
    description.stack,
    description.edition,
    description.provider,
    state,
    [
      problem ?? '',
      busyWith === null ? '' : `in use: ${busyWith}`,
      dirty ? 'changed by a test; the next start restores the frozen cluster' : '',
      description.snapshot === null && vagrantfileOf(description) === undefined ? 'not frozen' : '',
    ]
      .filter((note) => note !== '')
      .join('; '),
  ]);
  const conditions = [...health].flatMap(([name, all]) => [`\n${name}`, ...healthLines(all)]);
  const heading = ['cluster', 'stack', 'edition', 'provider', 'state', 'note'];
  return [table([heading, ...rows]), ...conditions].join('\n');
}
