import { up } from '../../run/run.ts';
import type { CliContext } from '../context.ts';
import { examples } from '../help.ts';
import { editionOption, oneStack, sameStackOption, setOption, stackArgument } from '../options.ts';
import { healthLines, print, printJson, tell } from '../output.ts';
import type { Program } from '../program.ts';
import { progressOf } from '../terminal/progress.ts';
import { readyHost } from '../labs/ready-host.ts';
import { labRequest } from '../labs/request.ts';
import { checkOwn, printChecked } from '../scenarios/check-own.ts';

const howInWords = {
  attached: 'already started; checked in',
  restored: 'restored from its snapshot in',
  provisioned: 'built in',
};

export function defineUp(program: Program, context: CliContext): void {
  program
    .command('up')
    .description(
      'Start a cluster. The first start builds it, which takes minutes; later ones restore a snapshot in seconds.',
    )
    .addArgument(stackArgument)
    .addOption(sameStackOption)
    .addOption(editionOption)
    .addOption(setOption)
    .option('--check', 'check the file with your own stack, and start nothing')
    .option('--fresh', 'build the cluster again instead of restoring its snapshot')
    .addHelpText(
      'after',
      examples([
        ['lab up heartbeat-sarge', 'two servers and two clients'],
        ['lab up heartbeat-sarge --set deadtime=6', 'with a shorter deadtime'],
        ['lab up ./my-cluster', 'the twin of your own cluster, see docs/own-clusters.md'],
        ['lab up ./my-stack.ts', 'your own stack, see docs/own-scenarios.md'],
        ['lab up heartbeat-sarge --name second', 'a second cluster next to the first one'],
      ]),
    )
    .action(async (stack, _options, command) => {
      const options = command.optsWithGlobals();
      if (options.check === true) {
        const asked = oneStack(stack, options.stack) ?? context.env['LAB_STACK'];
        printChecked(context, options, await checkOwn([], asked, context));
        return;
      }
      const { spec, provider } = await labRequest(context, options, {
        ...options,
        stack: oneStack(stack, options.stack) ?? context.env['LAB_STACK'],
      });
      const progress = progressOf(context, options);
      try {
        if (options.quiet !== true) tell(context, `provider: ${spec.provider.name} (${provider.why})`);
        await readyHost(context, spec, progress);
        const outcome = await up(spec, progress, context.signal, { fresh: options.fresh === true });
        progress.end();
        const nodes = outcome.lab.topology.nodes.map((node) => node.name);
        outcome.lab.close();
        if (options.json === true) {
          printJson(context, {
            name: spec.name,
            stack: spec.stack.name,
            edition: spec.edition,
            settings: spec.settings,
            provider: { name: spec.provider.name, why: provider.why },
            accelerator: outcome.lab.accelerator,
            how: outcome.how,
            seconds: outcome.seconds,
            nodes,
            health: outcome.health,
          });
          return;
        }
        print(
          context,
          [
            `${spec.name} is running: ${nodes.join(', ')} (${howInWords[outcome.how]} ${outcome.seconds.toFixed(1)} s)`,
            ...healthLines(outcome.health),
          ].join('\n'),
        );
      } finally {
        progress.end();
      }
    });
}
