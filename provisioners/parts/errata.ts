import { readFileSync } from 'node:fs';
import { z } from 'zod';
import type { Erratum } from '../../lab/stack/plans/plan.ts';
import { hostFailure } from '../../lab/util/errors.ts';
import { readYaml, yamlErrorOf } from '../../lab/util/yaml.ts';

const text = z
  .string({ error: ({ input }) => (input === undefined ? 'missing' : 'must be text') })
  .trim()
  .min(1, 'must not be empty');
const shape = { says: text, right: text, why: text, handling: text };
const Errata = z.record(z.string(), z.array(z.strictObject(shape)).min(1));

const errataByStack = new Map<string, readonly Erratum[]>();

/**
 * Returns the errata in provisioners/STACK/errata.yaml, which is read on the first call.
 * @throws HostError when the file cannot be read; UsageError with file and line when it is wrong
 */
export function errataOf(stack: string): readonly Erratum[] {
  const known = errataByStack.get(stack);
  if (known !== undefined) return known;
  const file = `${stack}/errata.yaml`;
  const errata = parseErrata(read(new URL(`../${file}`, import.meta.url)), `provisioners/${file}`);
  errataByStack.set(stack, errata);
  return errata;
}

/**
 * Parses errata listed by section of the article.
 * @param file its name, for messages
 */
export function parseErrata(yaml: string, file: string): readonly Erratum[] {
  const { value, lineOf } = readYaml(yaml, file);
  const parsed = Errata.safeParse(value);
  if (!parsed.success) throw yamlErrorOf(parsed.error.issues[0], lineOf, () => Object.keys(shape));
  return Object.entries(parsed.data).flatMap(([section, errata]) =>
    errata.map((erratum) => ({ section, ...erratum })),
  );
}

function read(file: URL): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    const hint = 'create the file, or get a complete copy of lab';
    throw hostFailure('cannot read the errata of a stack', error, hint);
  }
}
