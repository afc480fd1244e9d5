import { basename } from 'node:path';
import { z } from 'zod';
import type { LineOf } from '../util/input/yaml.ts';

const command = z.string().trim().min(1).max(10_000);
const commandByMachine = z
  .record(z.string(), command)
  .refine((commands) => Object.keys(commands).length > 0, 'names no machine, so it would check nothing')
  .meta({ minProperties: 1 });
const oneOrMore = z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]);
const networkForms = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);
const network = z
  .string()
  .refine(
    (text) => networkForms.safeParse(text).success,
    'expected an address, or a network such as 192.0.2.0/24',
  );

/** The keys of lab.yaml for a user's own Vagrant project. */
export const ProjectOptions = z.strictObject({
  targets: oneOrMore
    .optional()
    .describe('For your Vagrant project: what its clients use, as for lab measure, e.g. app:/mnt/shared'),
  servers: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe('For your Vagrant project: the machines to break. Default: all that are not clients'),
  healthy: z
    .union([command, commandByMachine])
    .optional()
    .describe('For your Vagrant project: a command that succeeds on every server of a healthy cluster'),
  allow: z
    .union([z.array(network), z.literal('all')])
    .optional()
    .describe('For your Vagrant project: what its machines may reach during runs, besides this host'),
});
export type ProjectOptions = z.infer<typeof ProjectOptions>;

/** A cluster that the user's own Vagrantfile builds. lab knows nothing of its software. */
export interface VagrantProject extends Omit<ProjectOptions, 'targets'> {
  /** The absolute path of the Vagrantfile. */
  file: string;
  targets: readonly string[];
  /** The key `settings` of its lab.yaml, not yet checked. */
  configured?: { settings: Record<string, unknown>; lineOf: LineOf };
}

/** Also true for a name such as `Vagrantfile.test`, but not for a stack in TypeScript or JavaScript. */
export function isVagrantfile(path: string): boolean {
  return /^vagrantfile(?:\.(?![cm]?[jt]sx?$)[\w-]+)?$/i.test(basename(path));
}
