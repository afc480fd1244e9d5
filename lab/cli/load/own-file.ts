import { existsSync } from 'node:fs';
import type { z } from 'zod';
import { UsageError } from '../../util/errors.ts';
import { schemaProblems } from '../../util/input/strict-schema.ts';
import { importOwnModule } from './own-module.ts';
import { stacks } from '../registry/stacks.ts';
import { scenarios } from '../registry/scenarios.ts';

const exampleHint = 'docs/guides/extending.md has a complete example';

export type OwnExports = Readonly<Record<string, unknown>>;

/**
 * Returns the exports of a user's file.
 * @throws UsageError if there is no such file, or it cannot be loaded
 */
export async function ownExports(file: string): Promise<OwnExports> {
  if (!existsSync(file))
    throw new UsageError(`there is no file ${file}`, "'lab list' shows the built-in stacks and scenarios");
  if (/\.ya?ml$/i.test(file)) {
    const { readStepsFile } = await import('../../campaigns/hunt/steps-file.ts');
    return { scenario: await readStepsFile(file, scenarios) };
  }
  const module = await importOwnModule(file).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`cannot load ${error.message}`, error.hint ?? exampleHint);
  });
  // A CommonJS file has its exports under `default`, so merge them in.
  const { default: commonJsExports } = module;
  return typeof commonJsExports === 'object' && commonJsExports !== null
    ? { ...commonJsExports, ...module }
    : module;
}

/**
 * Validates one export of a user's file at run time, because the file was not type-checked.
 * @throws UsageError if the export is missing or invalid, or has the name of a built-in stack or scenario
 */
export function checkedExport(
  file: string,
  kind: 'scenario' | 'stack',
  exported: OwnExports,
  schema: z.ZodType<{ name: string }>,
): unknown {
  const value = exported[kind];
  if (value === undefined)
    throw new UsageError(
      `${file} does not export '${kind}'; it exports ${Object.keys(exported).join(', ') || 'nothing'}`,
      kind === 'scenario' && 'stack' in exported ? `to use the stack, add --stack ${file}` : exampleHint,
    );
  const parsed = schema.safeParse(value);
  if (!parsed.success) throw invalidFile(file, `not a valid ${kind}`, schemaProblems(parsed.error));
  const { name } = parsed.data;
  if ((kind === 'stack' ? stacks : scenarios).some((each) => each.name === name))
    throw new UsageError(`${file}: there is a built-in ${kind} called ${name}`, 'choose another name');
  // The original is returned instead of parsed.data, because its methods may use `this`.
  return value;
}

export function invalidFile(file: string, summary: string, problems: readonly string[]): UsageError {
  return new UsageError([`${file}: ${summary}:`, ...problems].join('\n  '), exampleHint);
}
