import { join, resolve } from 'node:path';
import { z } from 'zod';
import { Box, parseBox } from '../../machines/platforms/box.ts';
import { readConfigFile } from '../../util/input/config-file.ts';
import { choiceOf } from '../options.ts';
import { PackageSource } from '../../machines/platforms/package-source.ts';
import { VirtualHardware } from '../../providers/qemu/virtual-time/hardware.ts';
import {
  readYaml,
  yamlErrorOf,
  type LineNumberOf,
  type LineOf,
  type YamlPath,
} from '../../util/input/yaml.ts';
import { currentSystems } from '../../machines/platforms/current-systems.ts';
import { stacks } from '../registry/stacks.ts';
import type { ProviderOptions } from '../registry/providers.ts';
import { editionsOf } from '../../stack/editions.ts';
import { isPath } from '../load/is-path.ts';
import { TwinOptions } from '../../own-cluster/twin-options.ts';
import { Acceptance } from '../../own-cluster/audit/accept.ts';
import type { ProviderChoice } from '../../machines/host/candidates.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { MaxStall } from '../../util/input/strict-schema.ts';
import { ProjectOptions } from '../../stack/vagrant-project.ts';

export const configFile = 'lab.yaml';

const Config = z.strictObject({
  provider: z.string().optional().describe('What runs the machines, see: lab list providers'),
  stack: z.string().optional().describe('Default stack, see: lab list stacks'),
  edition: z.enum(['period', 'current']).optional().describe('Default: current'),
  settings: z
    .record(z.string(), z.unknown())
    .optional()
    .describe(
      'Settings of the stack, see: lab list settings. nfs.version: 4.1 and nfs: { version: 4.1 } mean the same',
    ),
  maxStall: MaxStall.describe(
    'Longest stall that passes, e.g. 30 or 30s. Default: calculated from the settings',
  ),
  boxes: z.record(z.string(), z.unknown()).optional(),
  image: PackageSource.optional().describe("Where Debian's packages and cloud images come from"),
  twin: TwinOptions.optional().describe('For the twin of your own cluster, see docs/guides/own-cluster.md'),
  accept: z
    .array(Acceptance)
    .optional()
    .describe(
      'Findings of lab audit that do not count, each with id and reason, and optionally file and line',
    ),
  ...ProjectOptions.shape,
  virtualTime: VirtualHardware.optional().describe('Hardware of machines in virtual time'),
});

/** The contents of lab.yaml in the working folder. `lineOf` finds the line of a key, for messages. */
export interface LabConfig extends Omit<z.infer<typeof Config>, 'boxes'> {
  boxes?: Readonly<Record<string, Box>>;
  lineOf: LineOf;
  /** Absent if there is no such file. */
  lineNumberOf?: LineNumberOf;
}

/**
 * Reads `<cwd>/lab.yaml`. A missing file gives an empty configuration.
 * @param name the file's name in messages
 * @throws UsageError with the line number of the problem
 */
export async function readConfig(cwd: string, name = configFile): Promise<LabConfig> {
  const text = await readConfigFile(join(cwd, configFile), name);
  if (text === undefined) return { lineOf: () => name };
  const config = parseConfig(text, name);
  const { stack } = config;
  return stack !== undefined && isPath(stack) ? { ...config, stack: resolve(cwd, stack) } : config;
}

/** @throws UsageError with the line number of the problem */
export function parseConfig(text: string, name = configFile): LabConfig {
  const { value, lineOf, lineNumberOf } = readYaml(text, name);
  const parsed = Config.safeParse(value);
  if (!parsed.success) throw yamlErrorOf(parsed.error.issues[0], lineOf, validKeysAt);
  const { boxes, ...rest } = parsed.data;
  return {
    ...rest,
    ...(boxes === undefined ? {} : { boxes: parsedBoxes(boxes, lineOf) }),
    lineOf,
    lineNumberOf,
  };
}

function validKeysAt([key]: YamlPath): string[] {
  const sections: Record<string, z.ZodObject> = {
    image: PackageSource,
    virtualTime: VirtualHardware,
    twin: TwinOptions,
    accept: Acceptance,
  };
  return Object.keys((sections[String(key)] ?? Config).shape);
}

export function providerSettings(config: LabConfig): Omit<ProviderOptions, 'home'> {
  return {
    boxFor: (platform) => config.boxes?.[(platform.parent ?? platform).name],
    packages: config.image ?? {},
    virtualTime: config.virtualTime,
  };
}

function parsedBoxes(boxes: Record<string, unknown>, lineOf: LineOf): Record<string, Box> {
  const used = stacks.flatMap((stack) => editionsOf(stack).map(({ blueprint }) => blueprint.platform()));
  const known = [...new Set([...used, ...currentSystems].map(({ name }) => name))];
  return Object.fromEntries(
    Object.entries(boxes).map(([name, value]) => {
      const line = lineOf(['boxes', name]);
      choiceOf(known, name, `${line}: unknown platform`);
      return [name, parseBox(value, `${line}: boxes.${name}`)];
    }),
  );
}

/** JSON schema of lab.yaml, for editors. */
export function labJsonSchema(): z.core.JSONSchema.BaseSchema {
  const boxes = z
    .record(z.string(), Box)
    .optional()
    .describe('Vagrant boxes instead of the default ones, by guest system, e.g. debian-12');
  return { ...z.toJSONSchema(Config.extend({ boxes }), { io: 'input' }), title: 'lab.yaml' };
}

/**
 * Returns the provider that the user chose. `--provider` overrides LAB_PROVIDER, which overrides lab.yaml.
 */
export function askedProvider(
  options: Pick<GlobalOptions, 'provider'>,
  env: CliContext['env'],
  config: Pick<LabConfig, 'provider'>,
): ProviderChoice | undefined {
  if (options.provider !== undefined) {
    const fromEnvironment = options.provider === env['LAB_PROVIDER'];
    return { name: options.provider, why: fromEnvironment ? 'from LAB_PROVIDER' : 'from --provider' };
  }
  return config.provider === undefined ? undefined : { name: config.provider, why: `from ${configFile}` };
}
