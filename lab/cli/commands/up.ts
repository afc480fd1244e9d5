import { up } from '../../run/cluster/life-cycle.ts';
import { InfrastructureError } from '../../util/errors.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { oneStack, withStackArgument } from '../options.ts';
import { healthLines, printNote, printResult } from '../output.ts';
import { failedStartState, hasRunningMachines, keptClusterHelp } from '../labs/kept-cluster.ts';
import { prepareHost } from '../labs/ready-host.ts';
import { labOrProjectRequest } from '../labs/request.ts';
import { checkOwn } from '../load/check-own.ts';
import { withProgress } from '../terminal/progress.ts';
import { isOfProject, type AnySpec } from '../../run/cluster/spec.ts';
import type { Progress } from '../../util/progress.ts';
import type { StartedLab } from '../labs/project.ts';

const howInWords = {
  attached: 'already started; the health check took',
  restored: 'restored in',
  provisioned: 'built in',
};

export const examples: Examples = [
  ['lab up heartbeat-sarge', 'two servers and two clients'],
  ['lab up heartbeat-sarge --set deadtime=6', 'with a shorter deadtime'],
  ['lab up ./my-cluster', 'the twin of your own cluster, see docs/guides/own-cluster.md'],
  ['lab up ./Vagrantfile', 'your own Vagrant project, see docs/guides/own-vagrant.md'],
  ['lab up ./my-stack.ts', 'your own stack, see docs/guides/own-stack.md'],
  ['lab up heartbeat-sarge --name second', 'a second cluster next to the first one'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  withStackArgument(subcommand)
    .description(
      'Start a cluster. The first start builds it, which takes minutes; later ones restore the frozen cluster in seconds.',
    )
    .option('--dry-run, --check', 'validate your stack file without starting anything')
    .option('--fresh', 'build the cluster again instead of restoring the frozen one')
    .action(async (stackName, _options, command) => {
      const options = command.optsWithGlobals();
      const stack = oneStack(stackName, options.stack) ?? context.env['LAB_STACK'];
      if (options.check === true) {
        await checkOwn(context, { ...options, stack }, []);
        return;
      }
      const { spec, provider } = await labOrProjectRequest(context, options, {
        ...options,
        stack,
      });
      const started = await withProgress(context, options, (progress) => {
        if (options.quiet !== true) printNote(context, `provider: ${spec.provider.name} (${provider.why})`);
        return start(context, spec, { progress, fresh: options.fresh === true });
      });
      const { nodes, accelerator, how, seconds, health, proposal } = started;
      const data = {
        name: spec.name,
        stack: spec.stack.name,
        edition: 'current',
        settings: spec.settings,
        provider: { name: spec.provider.name, why: provider.why },
        accelerator,
        how,
        seconds,
        nodes,
        health,
        proposal,
      };
      const headline = `${spec.name} is running: ${nodes.join(', ')} (${howInWords[how]} ${seconds.toFixed(1)} s)`;
      const lines = [headline, ...healthLines(health)];
      if (proposal !== undefined) lines.push(`Scenarios need targets; ${proposal}`);
      printResult(context, options, data, lines.join('\n'));
    });
}

async function start(
  context: CliContext,
  spec: AnySpec,
  { progress, fresh }: { progress: Progress; fresh: boolean },
): Promise<StartedLab> {
  if (isOfProject(spec))
    return await (await import('../labs/project.ts')).upProject(context, spec, { progress, fresh });
  await prepareHost(context, spec, progress);
  try {
    const { lab, ...outcome } = await up(spec, progress, context.signal, { fresh });
    lab.close();
    return { ...outcome, nodes: lab.topology.nodes.map(({ name }) => name), accelerator: lab.accelerator };
  } catch (error) {
    if (error instanceof InfrastructureError && (await hasRunningMachines(spec)))
      progress.note(keptClusterHelp(spec, failedStartState));
    throw error;
  }
}
