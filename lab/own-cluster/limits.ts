import { UsageError } from '../util/errors.ts';
import { count } from '../util/text/counted.ts';

/** Beyond these numbers, an audit would take minutes. */
const limits = {
  lines: 50_000,
  resources: 250,
  constraints: 1000,
  'pcs commands': 1000,
  nodes: 32,
  'resources times nodes': 2000,
  // drbdadm 8.4 has a table of a fixed size, which is full at about 400.
  'DRBD resources': 250,
  exports: 10_000,
};

/**
 * @param file the first file that has them, or else a description
 * @throws UsageError if there are too many
 */
export function ensureWithinLimit(file: string, found: number, what: keyof typeof limits): void {
  if (found > limits[what])
    throw new UsageError(
      `${file} has ${count(found)} ${what}; the limit is ${count(limits[what])}`,
      'audit a copy with a part of the cluster',
    );
}

const maxBlanks = 10_000;
const tooManyBlanks = new RegExp(String.raw`(?<!\s)\s{${maxBlanks + 1}}`);

/**
 * Many patterns take quadratic time on a run of blanks or empty lines.
 * @throws UsageError if the text has a long one
 */
export function ensureFewBlanks(file: string, text: string): void {
  const { index } = tooManyBlanks.exec(text) ?? {};
  if (index === undefined) return;
  const line = text.slice(0, index + 1).split('\n').length;
  throw new UsageError(
    `${file}:${line} has more than ${count(maxBlanks)} blanks or empty lines in a row`,
    'remove them in a copy, and audit that',
  );
}
