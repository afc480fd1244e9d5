import { z } from 'zod';
import type { Erratum } from '../../lab/stack/plans/plan.ts';
import { readPackagedFile } from '../../lab/util/programs/guest-program.ts';
import { readYaml, yamlErrorOf } from '../../lab/util/input/yaml.ts';

const text = z
  .string({ error: ({ input }) => (input === undefined ? 'missing' : 'must be text') })
  .trim()
  .min(1, 'must not be empty');
/**
 * An erratum has what the article `says`, what would be `right` and `why`, and lab's `handling` of the
 * mistake.
 */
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
  const errata = parseErrata(
    readPackagedFile(new URL(`../${file}`, import.meta.url)),
    `provisioners/${file}`,
  );
  errataByStack.set(stack, errata);
  return errata;
}

/** Parses errata, which are listed by section of the article. `file` is used in messages. */
export function parseErrata(yaml: string, file: string): readonly Erratum[] {
  const { value, lineOf } = readYaml(yaml, file);
  const parsed = Errata.safeParse(value);
  if (!parsed.success) throw yamlErrorOf(parsed.error.issues[0], lineOf, () => Object.keys(shape));
  return Object.entries(parsed.data).flatMap(([section, errata]) =>
    errata.map((erratum) => ({ section, ...erratum })),
  );
}
