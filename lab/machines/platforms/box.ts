import { z } from 'zod';
import { UsageError } from '../../util/errors.ts';
import { schemaProblems, oneOf, strictShape } from '../../util/input/strict-schema.ts';

/** A Vagrant box, from which the Vagrant providers clone the nodes. */
export const Box = strictShape({
  name: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._/-]{0,120}$/, 'letters, digits, dots, slashes, hyphens and underscores')
    .describe('Name, as vagrant box list shows it, e.g. mine/debian-12'),
  version: z
    .string()
    .regex(/^[A-Za-z0-9 .,<>=~!+-]{1,60}$/, 'a version constraint, e.g. 202.1 or ~> 12.0')
    .optional()
    .describe("Version constraint, e.g. '12.20240905.1' or '~> 12.0'. Default: any installed version"),
  url: z
    .string()
    .regex(/^[^\s]{1,2000}$/, 'an address without spaces')
    .optional()
    .describe('Where Vagrant downloads it. Needed unless Vagrant has the box'),
  checksum: strictShape({
    type: oneOf(['md5', 'sha1', 'sha256', 'sha384', 'sha512']),
    value: z.string().regex(/^[0-9a-f]{32,128}$/, 'lower-case hexadecimal digits'),
  }).optional(),
  prepare: z
    .boolean()
    .optional()
    .describe('false: use the box as it is. Default: install the packages of all stacks in a copy, once'),
});
export type Box = z.infer<typeof Box>;

/**
 * @throws UsageError that begins with `origin`, the source of the value, and has one line for each problem
 */
export function parseBox(value: unknown, origin: string): Box {
  const parsed = Box.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new UsageError([`${origin}: invalid box:`, ...schemaProblems(parsed.error)].join('\n  '));
}
