import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { NoTwinError } from '../../../provisioners/twin/input.ts';
import { auditText } from '../../../reports/audit/text.ts';
import { audit } from '../../audit/audit.ts';
import { finding, type Finding } from '../../audit/finding.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { UsageError, exitCode } from '../../util/errors.ts';
import type { CliContext } from '../context.ts';
import { examples } from '../help.ts';
import { planRequest } from '../labs/request.ts';
import { setOption } from '../options.ts';
import { print, printJson } from '../output.ts';
import type { Program } from '../program.ts';
import { stacks } from '../registry.ts';
import { filesOfStack } from '../twins/built-in-files.ts';
import { twinFrom } from '../twins/load-twin.ts';
import { openCluster } from '../twins/open-cluster.ts';
import { collect } from '../../own-cluster/input/collect.ts';

export function defineAudit(program: Program, context: CliContext): void {
  program
    .command('audit')
    .description(
      'Find problems in the configuration files of a cluster, without starting a machine. Exit code 1 means a serious finding.',
    )
    .argument(
      '<path>',
      'a folder, a tar archive, a crm report or a sosreport; or the name of a built-in stack',
    )
    .addOption(setOption)
    .addHelpText(
      'after',
      examples([
        ['lab audit ./my-cluster', 'files of one or both servers, see docs/own-clusters.md'],
        ['lab audit report.tar.bz2 --json', 'a crm report, for a script'],
        ['lab audit pacemaker-centos7', 'a built-in stack'],
      ]),
    )
    .action(async (given, _options, command) => {
      const { json, set = [] } = command.optsWithGlobals();
      const path = resolve(context.cwd, given);
      const isBuiltIn = !existsSync(path) && stacks.some(({ name }) => name === given);
      if (!isBuiltIn && set.length > 0)
        throw new UsageError('lab audit takes --set only for a built-in stack', 'change a copy of the files');
      const findings = isBuiltIn
        ? audit(
            (await openCluster(filesOfStack(await planRequest(context, { stack: given, set })), context))
              .cluster,
          )
        : await auditFiles(path, context);
      if (json === true) printJson(context, findings);
      else print(context, auditText(findings, given, Math.min(context.stdout.columns ?? 110, 110)));
      context.exitWith(
        findings.some(({ severity }) => severity === 'serious') ? exitCode.fail : exitCode.pass,
      );
    });
}

async function auditFiles(path: string, context: CliContext): Promise<Finding[]> {
  const opened = await openCluster(await collect(path), context);
  const findings = audit(opened.cluster);
  try {
    const twin = await twinFrom(opened, path, context.cwd);
    const words = {
      consequence: 'The twin may behave differently here.',
      remedy: 'Keep it in mind when you read its results.',
    };
    const standIns =
      twin.twin?.(resolveSettings({ ...twin, validate: () => [] }, 'current', {})).standIns ?? [];
    return [
      ...findings,
      ...standIns.map((each) => finding('stand-in', 'note', each, { message: each.text, ...words })),
    ];
  } catch (error) {
    if (!(error instanceof NoTwinError)) throw error;
    const remedy = (error.hint ?? '')
      .replace(/^(?!docs)./, (letter) => letter.toUpperCase())
      .replace(/\.?$/, '.');
    return [
      ...findings,
      finding('no-twin', 'note', error.at, {
        message: `lab cannot build a twin: ${error.reason}.`,
        consequence: 'No scenario can run on these files.',
        remedy,
      }),
    ];
  }
}
