import { join, resolve } from 'node:path';
import type { Plan } from '../../stack/plans/plan.ts';
import { renderMarkdown } from '../../stack/plans/markdown.ts';
import { renderShell } from '../../stack/plans/shell.ts';
import type { CliContext } from '../context.ts';
import { examples } from '../help.ts';
import { choiceOf, editionOption, oneStack, sameStackOption, setOption, stackArgument } from '../options.ts';
import { print, printJson } from '../output.ts';
import type { Program } from '../program.ts';
import { planRequest } from '../labs/request.ts';
import { writeOut } from '../files/write-out.ts';

const formats = ['md', 'sh', 'json'] as const;
type Format = (typeof formats)[number];

export function definePlan(program: Program, context: CliContext): void {
  program
    .command('plan')
    .description('Print the provisioning steps of a cluster as a runbook, as shell scripts or as JSON.')
    .addArgument(stackArgument)
    .addOption(sameStackOption)
    .addOption(editionOption)
    .addOption(setOption)
    .option('--format <format>', 'md (runbook), sh (one script per node) or json', 'md')
    .option('--out <dir>', 'write the files to this folder instead: runbook.md, <node>.sh or plan.json')
    .option('--force', 'with --out: overwrite files that lab did not write')
    .addHelpText(
      'after',
      examples([
        ['lab plan heartbeat-sarge', 'a runbook'],
        ['lab plan heartbeat-sarge --edition period', 'a runbook for the software of the original article'],
        ['lab plan heartbeat-sarge --format sh --out scripts', 'scripts/nfs01.sh, scripts/nfs02.sh, ...'],
        ['lab plan heartbeat-sarge --set deadtime=6 --format json', 'JSON, with a shorter deadtime'],
      ]),
    )
    .action(async (stackName, _options, command) => {
      const options = command.optsWithGlobals();
      const format = options.json === true ? 'json' : choiceOf(formats, options.format, 'unknown format');
      const { stack, edition, settings } = await planRequest(context, {
        ...options,
        stack: oneStack(stackName, options.stack) ?? context.env['LAB_STACK'],
      });
      const placeholders = Object.fromEntries(stack.secretNames.map((name) => [name, `<${name}>`]));
      const plan = stack.plan(edition, settings, placeholders);
      const files = filesOf(plan, format);
      if (options.out === undefined) {
        if (format === 'json') printJson(context, plan);
        else print(context, files.map(([, text]) => text).join('\n'));
        return;
      }
      await writeOut(
        resolve(context.cwd, options.out),
        files.map(([path, text]) => ({ path, text, mode: format === 'sh' ? 0o755 : 0o644 })),
        { force: options.force === true, isOwn: isPlan },
      );
      for (const [path] of files) print(context, join(options.out, path));
    });
}

function filesOf(plan: Plan, format: Format): [name: string, text: string][] {
  if (format === 'md') return [['runbook.md', renderMarkdown(plan)]];
  if (format === 'json') return [['plan.json', `${JSON.stringify(plan, null, 2)}\n`]];
  return plan.nodes.map((node) => [`${node.name}.sh`, renderShell(plan, node.name)]);
}

/** The line below the title in a runbook or script, or the content of plan.json. */
function isPlan(text: string): boolean {
  if (/^(# )?Stack `?[a-z0-9-]+`?, edition `?(current|period)`?\.\r?$/m.test(text.slice(0, 2000)))
    return true;
  try {
    const plan: unknown = JSON.parse(text);
    return typeof plan === 'object' && plan !== null && 'stack' in plan && 'sections' in plan;
  } catch {
    return false;
  }
}
