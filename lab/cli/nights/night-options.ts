import { Option } from '@commander-js/extra-typings';
import { configuredOutOption, notifyOption, setOption, withRunOptions, reportsOption } from '../options.ts';
import type { GlobalOptions, Subcommand } from '../program.ts';

export const listFormats = ['text', 'json', 'github', 'gitlab'] as const;

export type NightOptions = GlobalOptions & Partial<ReturnType<ReturnType<typeof nightlyCommand>['opts']>>;

export function nightlyCommand(subcommand: Subcommand) {
  const base = subcommand
    .description(
      'Run all scenarios on the stack of lab.yaml, or else on all stacks, compare the results with earlier nights, and report regressions.',
    )
    .option('--config <file>', 'settings of the night (default: nightly.yaml)')
    .option(
      '--stack, --stacks <a,b>',
      'stacks, files, or variants from nightly.yaml, e.g. heartbeat-sarge+slow (default: from nightly.yaml, else lab.yaml)',
    )
    .option('--scenario, --scenarios <a,b>', 'only these scenarios or files')
    .addOption(setOption);
  return withRunOptions(base, 'random; in virtual time the same every night')
    .option('--budget <time>', 'time limit, e.g. 4h or 90m; runs that do not fit are skipped and listed')
    .option('--shard <i/n>', 'run only part i of n, e.g. 1/3; parts are balanced by expected run time')
    .option('--resume [night]', 'continue an interrupted night (default: the latest)')
    .option('--failed', 'repeat what did not pass in the newest night, with the same settings and seed')
    .option('--dry-run, --list', 'show the plan with estimated times and exit')
    .addOption(
      new Option('--format <format>', 'format of --list: text, json, github, gitlab')
        .choices(listFormats)
        .default('text' as const),
    )
    .option('--shards <n>', 'number of jobs for --format github or gitlab (default: one for each cluster)')
    .addOption(notifyOption)
    .addOption(reportsOption)
    .addOption(configuredOutOption);
}
