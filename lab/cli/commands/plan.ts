import { join, resolve } from 'node:path';
import { z } from 'zod';
import type { Plan } from '../../stack/plans/plan.ts';
import { renderMarkdown } from '../../stack/plans/markdown.ts';
import { renderShell } from '../../stack/plans/shell.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { choiceOf, editionOption, oneStack, withStackArgument } from '../options.ts';
import { print, printJson } from '../output.ts';
import { planRequest } from '../labs/request.ts';
import { writeOut, type OutFile } from '../write-out.ts';
import { validJson } from '../../util/input/strict-schema.ts';

const formats = ['md', 'sh', 'json'] as const;
type Format = (typeof formats)[number];

export const examples: Examples = [
  ['lab plan heartbeat-sarge', 'a runbook'],
  ['lab plan heartbeat-sarge --edition period', 'a runbook for the software of the original article'],
  ['lab plan heartbeat-sarge --format sh --out scripts', 'scripts/nfs01.sh, scripts/nfs02.sh, ...'],
  ['lab plan heartbeat-sarge --set deadtime=6 --format json', 'JSON, with a shorter deadtime'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  withStackArgument(subcommand, editionOption)
    .description('Print the provisioning steps of a cluster as a runbook, as shell scripts or as JSON.')
    .option('--format <format>', 'md (runbook), sh (one script per node) or json', 'md')
    .option('--out <dir>', 'write the files to this folder instead: runbook.md, <node>.sh or plan.json')
    .option('--force', 'with --out: overwrite files that lab did not write')
    .action(async (stackName, _options, command) => {
      const options = command.optsWithGlobals();
      const format = options.json === true ? 'json' : choiceOf(formats, options.format, 'unknown format');
      const asked = { ...options, stack: oneStack(stackName, options.stack) ?? context.env['LAB_STACK'] };
      const { blueprint, settings } = await planRequest(context, asked);
      const placeholders = Object.fromEntries(blueprint.secretNames.map((name) => [name, `<${name}>`]));
      const plan = blueprint.plan(settings, placeholders);
      const files = filesOf(plan, format);
      if (options.out === undefined) {
        if (format === 'json') printJson(context, plan);
        else print(context, files.map(({ text }) => text).join('\n'));
        return;
      }
      const mode = format === 'sh' ? 0o755 : 0o644;
      const folder = resolve(context.cwd, options.out);
      await writeOut(folder, files, { force: options.force === true, mode, isOwn: isPlan });
      for (const { path } of files) print(context, join(options.out, path));
    });
}

function filesOf(plan: Plan, format: Format): OutFile[] {
  if (format === 'md') return [{ path: 'runbook.md', text: renderMarkdown(plan) }];
  if (format === 'json') return [{ path: 'plan.json', text: `${JSON.stringify(plan, null, 2)}\n` }];
  return plan.nodes.map(({ name }) => ({ path: `${name}.sh`, text: renderShell(plan, name) }));
}

/** Recognises a runbook or script by the line below its title, and plan.json by its keys. */
function isPlan(text: string): boolean {
  if (/^(# )?Stack `?[a-z0-9-]+`?, edition `?(current|period)`?\.\r?$/m.test(text.slice(0, 2000)))
    return true;
  const plan = validJson(z.looseObject({}), text);
  return plan !== undefined && 'stack' in plan && 'sections' in plan;
}
