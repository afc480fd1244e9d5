import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import { annotationsOf, sarifOf, type Locate } from '../../../reports/audit/for-ci.ts';
import { auditText } from '../../../reports/audit/text.ts';
import { isGap, printable } from '../../own-cluster/audit/finding.ts';
import { failureOutcomes } from '../../own-cluster/audit/outcomes.ts';
import { clusterSummary } from '../../own-cluster/audit/summary.ts';
import { electionOutcomes } from '../../own-cluster/audit/vrrp/outcomes.ts';
import { collect } from '../../own-cluster/input/collect.ts';
import { UsageError, exitCode } from '../../util/errors.ts';
import { auditCluster } from '../audit/audit-cluster.ts';
import { clusterRequest } from '../labs/request.ts';
import { builtStack } from '../load/own-stack.ts';
import { filesOfStack } from '../load/built-in-files.ts';
import { openCluster } from '../load/open-cluster.ts';
import { setOption } from '../options.ts';
import { print, printJson } from '../output.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { stacks } from '../registry/stacks.ts';
import { managerOf } from '../../own-cluster/resources.ts';
import { managerNamed } from '../../software/managers.ts';

export const examples: Examples = [
  ['lab audit ./my-cluster', 'files of one or both servers, see docs/guides/own-cluster.md'],
  ['lab audit report.tar.bz2 --json', 'a crm report, for a script'],
  ['lab audit ./my-cluster --format sarif', 'for code scanning'],
  ['lab audit pacemaker-centos7', 'a built-in stack'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Find problems in the configuration files of a cluster. On Linux for x86-64 this starts no machine; elsewhere it starts a small one with Vagrant. ' +
        'Exit code 1 means a serious finding, and 2 that a part could not be checked.',
    )
    .argument(
      '<path>',
      'a folder, a tar archive, a crm report or a sosreport; or the name of a built-in stack',
    )
    .addOption(setOption)
    .addOption(
      new Option('--format <format>', 'output format; github prints GitHub Actions annotations').choices([
        'text',
        'json',
        'sarif',
        'github',
      ] as const),
    )
    .action(async (given, _options, command) => {
      const { json, format = json === true ? 'json' : 'text', set = [] } = command.optsWithGlobals();
      const path = resolve(context.cwd, given);
      const isBuiltIn = !existsSync(path) && stacks.some(({ name }) => name === given);
      if (!isBuiltIn && set.length > 0)
        throw new UsageError('lab audit takes --set only for a built-in stack', 'change a copy of the files');
      const builtIn = isBuiltIn
        ? builtStack(await clusterRequest(context, { stack: given, set }))
        : undefined;
      const opened = await openCluster(
        builtIn === undefined ? await collect(path, context.signal) : filesOfStack(builtIn),
        context,
      );
      const stackArguments = [
        isBuiltIn || given.includes('/') ? given : `./${given}`,
        ...set.flatMap((each) => ['--set', each]),
      ];
      const request = { path, cwd: context.cwd, builtIn, stackArguments, signal: context.signal };
      const { findings, answers, firstRun } = await auditCluster(opened, request);
      const locate = locator(path, context.cwd);
      const [first = {}] = answers;
      if (format === 'json') printJson(context, findings.map(printable));
      else if (format === 'sarif') printJson(context, sarifOf(findings, locate));
      else if (format === 'github') print(context, annotationsOf(findings, locate).join('\n'));
      else {
        const [configuration] = opened.cluster.configurations;
        const report = {
          understood: clusterSummary(opened.cluster, first),
          manager: managerNamed(managerOf(configuration)).title,
          consequences: failureOutcomes(configuration, first, findings),
          election: electionOutcomes(opened.cluster),
          findings,
          firstRun,
        };
        print(context, auditText(report, Math.min(context.stdout.columns ?? 110, 110)));
      }
      const unaccepted = findings.filter((each) => each.accepted === undefined);
      if (unaccepted.some(({ severity }) => severity === 'serious')) context.exitWith(exitCode.fail);
      else context.exitWith(unaccepted.some(isGap) ? exitCode.unknown : exitCode.pass);
    });
}

/**
 * Returns a function that maps a finding's location to a path for CI. Findings inside an archive point at the
 * archive itself.
 */
function locator(path: string, cwd: string): Locate {
  const folder = statSync(path, { throwIfNoEntry: false })?.isFile() === true ? dirname(path) : path;
  return ({ file, line }) => {
    if (existsSync(join(folder, file))) return { file: relative(cwd, join(folder, file)), line };
    const archive = /^.*?\.(?:tar[.\w]*|t[gbx]z2?)(?=\/)/.exec(file)?.[0] ?? file;
    return { file: relative(cwd, folder === path ? join(path, archive) : path), line: 1 };
  };
}
