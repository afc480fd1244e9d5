import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import { NoTwinError } from '../../../provisioners/twin/input.ts';
import { auditText } from '../../../reports/audit/text.ts';
import { audit } from '../../own-cluster/audit/audit.ts';
import { finding, isGap, keepsFromStarting, type AuditFinding } from '../../own-cluster/audit/finding.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { UsageError, exitCode } from '../../util/errors.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { planRequest, type PlanRequest } from '../labs/request.ts';
import { setOption } from '../options.ts';
import { print, printJson } from '../output.ts';
import { scenarioNamed, stacks } from '../registry.ts';
import { filesOfStack } from '../load/built-in-files.ts';
import { twinFrom } from '../load/load-twin.ts';
import { askAboutConfigurations, openCluster, type OpenedCluster } from '../load/open-cluster.ts';
import { collect } from '../../own-cluster/input/collect.ts';
import { annotationsOf, sarifOf, type Locate } from '../../../reports/audit/for-ci.ts';
import { simulatedOutcomes, clusterSummary } from '../../own-cluster/audit/summary.ts';
import { withAccepted } from '../../own-cluster/audit/accept.ts';
import { catalogue } from '../../own-cluster/audit/catalogue.ts';
import { asSentence } from '../../util/sentence.ts';
import { shellQuote } from '../../util/shell-quote.ts';

export const examples: Examples = [
  ['lab audit ./my-cluster', 'files of one or both servers, see docs/own-clusters.md'],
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
      const builtIn = isBuiltIn ? await planRequest(context, { stack: given, set }) : undefined;
      const opened = await openCluster(
        builtIn === undefined ? await collect(path) : filesOfStack(builtIn),
        context,
      );
      const { cluster, tools, own: ownConfig, config } = opened;
      const answers = await askAboutConfigurations(cluster, tools);
      const { subject, twinNotes } =
        builtIn === undefined ? await planTwin(opened, path, context) : { subject: builtIn, twinNotes: [] };
      const stackArguments = [
        isBuiltIn || given.includes('/') ? given : `./${given}`,
        ...set.flatMap((each) => ['--set', each]),
      ];
      const all = audit(cluster, answers);
      const scenarioCommand = (scenario: string | undefined): string | undefined =>
        scenario === undefined ||
        subject === undefined ||
        all.some(keepsFromStarting) ||
        scenarioNamed(scenario).unsuited?.(subject) !== undefined
          ? undefined
          : `lab scenario ${scenario} --stack ${stackArguments.map(shellQuote).join(' ')}`;
      // These three fields are internal to the audit, and are not printed.
      const found = all.map(({ isNotReproducedByTwin, about: _about, set: _set, ...each }) => {
        const command =
          each.severity === 'note' || isNotReproducedByTwin === true
            ? undefined
            : scenarioCommand(catalogue[each.id].scenario);
        return command === undefined ? each : { ...each, command };
      });
      const accepted = [path === context.cwd ? undefined : ownConfig, config].flatMap((each) =>
        (each?.accept ?? []).map((entry, n) => ({
          ...entry,
          at: { file: 'lab.yaml', line: Number(/\d+/.exec(each?.lineOf(['accept', n]) ?? '')?.[0] ?? 1) },
        })),
      );
      const findings = withAccepted([...found, ...twinNotes], accepted);
      const locate = locator(path, context.cwd);
      const [first = {}] = answers;
      if (format === 'json') printJson(context, findings);
      else if (format === 'sarif') printJson(context, sarifOf(findings, locate));
      else if (format === 'github') print(context, annotationsOf(findings, locate).join('\n'));
      else {
        const report = {
          understood: clusterSummary(cluster.configurations[0], first),
          consequences: simulatedOutcomes(cluster.configurations[0], first, findings),
          findings,
          firstRun: scenarioCommand('hard-halt'),
        };
        print(context, auditText(report, Math.min(context.stdout.columns ?? 110, 110)));
      }
      const unaccepted = findings.filter((each) => each.accepted === undefined);
      if (unaccepted.some(({ severity }) => severity === 'serious')) context.exitWith(exitCode.fail);
      else context.exitWith(unaccepted.some(isGap) ? exitCode.unknown : exitCode.pass);
    });
}

/** Returns a function that maps a finding's location to a path for CI. Findings inside an archive point at the archive itself. */
function locator(path: string, cwd: string): Locate {
  const folder = statSync(path, { throwIfNoEntry: false })?.isFile() === true ? dirname(path) : path;
  return ({ file, line }) => {
    if (existsSync(join(folder, file))) return { file: relative(cwd, join(folder, file)), line };
    const archive = /^.*?\.(?:tar[.\w]*|t[gbx]z2?)(?=\/)/.exec(file)?.[0] ?? file;
    return { file: relative(cwd, folder === path ? join(path, archive) : path), line: 1 };
  };
}

/**
 * Derives the twin's stack (`subject`), with a note for each stand-in, i.e. a substitute for something that the twin cannot copy.
 * If no twin can be built, returns only a note with the reason.
 */
async function planTwin(
  opened: OpenedCluster,
  path: string,
  context: CliContext,
): Promise<{ subject?: PlanRequest; twinNotes: AuditFinding[] }> {
  try {
    const stack = await twinFrom(opened, path, context.cwd);
    const settings = resolveSettings({ ...stack, validate: () => [] }, 'current', {});
    const twinNotes = (stack.twin?.(settings).standIns ?? []).map((each) =>
      finding('stand-in', 'note', each, {
        message: each.text,
        consequence: 'The twin may behave differently here.',
        remedy: 'Keep it in mind when you read its results.',
      }),
    );
    return { subject: { stack, edition: 'current', settings }, twinNotes };
  } catch (error) {
    if (!(error instanceof NoTwinError)) throw error;
    const reason = finding('no-twin', 'note', error.at, {
      message: `lab cannot build a twin: ${error.reason}.`,
      consequence: 'No scenario can run on these files.',
      remedy: asSentence(error.hint ?? ''),
    });
    return { twinNotes: [reason] };
  }
}
