import { jobsOption, outOption, sameStackOption, setOption, stackArgument } from '../options.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';

export const examples: Examples = [
  ['lab tune ./my-cluster', 'as far as is safe, without giving anything up'],
  ['lab tune ./my-cluster --max-stall 15 --ride-out 4', 'a longer pause may cause a failover'],
  ['lab tune ./my-cluster --dry-run', 'what it would try, in seconds'],
  ['lab tune pacemaker-nfs --ride-out 2', 'settings for a built-in stack'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Find the changes that remove the flaws of a cluster and shorten its stall, prove them on its twin, and write them as a patch. Your files and servers are not changed. After an interruption, the same command continues.',
    )
    .addArgument(stackArgument)
    .addOption(sameStackOption)
    .addOption(setOption)
    .option(
      '--max-stall <time>',
      "the goal, or a share of today's stall such as 50% (default: as short as is safe)",
    )
    .option('--ride-out <time>', 'the longest pause that must not cause a failover (default: as before)')
    .option('--scenarios <names>', 'comma-separated list of further scenarios for the proof')
    .option('--for <time>', 'start no run that would end later than this, e.g. 1h')
    .option('--dry-run', 'only show the patch and the commands that it would try first, without machines')
    .addOption(jobsOption)
    .addOption(outOption)
    .action(async (stackArg, _options, command) => {
      // The help does not need the rest of lab.
      const { tuneCluster } = await import('../tune/tune-cluster.ts');
      await tuneCluster(context, command.optsWithGlobals(), stackArg);
    });
}
