import { resolve } from 'node:path';
import { z } from 'zod';
import { Rules } from '../../results/nights/judgement.ts';
import { UsageError } from '../../util/errors.ts';
import { readYaml, yamlErrorOf, type LineOf, type YamlPath } from '../../util/input/yaml.ts';
import { durationPattern } from '../../util/time/duration.ts';
import { readConfigFile } from '../../util/input/config-file.ts';
import { MaxStall } from '../../util/input/strict-schema.ts';

export const nightlyFile = 'nightly.yaml';

const Label = z
  .string()
  .regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'must consist of lower-case letters, digits and single hyphens')
  .max(20)
  .describe('Name of this variant of the stack');
const ScenarioNames = z.array(z.string()).min(1);
const SettingValues = z.record(z.string(), z.unknown());
const CellPattern = z
  .string()
  .regex(/^[^/]+\/[^/]+$/, "must be stack/scenario, e.g. heartbeat-sarge/busy-mount or '*/busy-mount'")
  .refine((pattern) => pattern !== '*/*', 'must not exclude every cell');
const Repeats = z.int().min(1).max(1000);

export const StackEntry = z.strictObject({
  stack: z
    .string()
    .describe('Name of a stack (see: lab list stacks), or the path of your own stack or cluster'),
  label: Label.optional(),
  edition: z.enum(['current', 'period']).optional().describe('Default: current'),
  settings: SettingValues.optional().describe(
    'Settings of this stack, see: lab list settings --stack <stack>',
  ),
  scenarios: ScenarioNames.optional().describe(
    'Scenarios for this stack instead of the top-level list. All of them must apply to the stack',
  ),
  repeats: Repeats.optional().describe('Number of runs for this stack instead of the top-level value'),
});
export type StackEntry = z.infer<typeof StackEntry>;

const WebhookUrl = z.url({
  protocol: /^https?$/,
  error: 'must be a URL that begins with http:// or https://',
});

const NightConfig = z.strictObject({
  stacks: z
    .array(z.union([z.string(), StackEntry]))
    .min(1)
    .optional()
    .describe('Default: the stack of lab.yaml, with its settings; if it names none, all built-in stacks'),
  scenarios: ScenarioNames.optional().describe(
    'Default: all scenarios. Combinations that do not apply are skipped',
  ),
  exclude: z
    .array(CellPattern)
    .optional()
    .describe('Cells that do not run, as stack/scenario. Either part can be *'),
  settings: SettingValues.optional().describe('Settings for every stack that has them'),
  repeats: Repeats.default(1).describe('Number of runs of each scenario on each stack'),
  seed: z
    .int()
    .nonnegative()
    .optional()
    .describe(
      'Seed for the timing of faults. Default: random, stored with the night; in virtual time the same every night',
    ),
  maxStall: MaxStall.describe(
    'Longest stall in seconds that passes. Default: calculated from the settings of each stack',
  ),
  provider: z.string().optional().describe('What runs the machines, see: lab list providers'),
  budget: z
    .string()
    .regex(durationPattern, 'must be a time, e.g. 4h, 90m or 1h30m')
    .optional()
    .describe('Time limit, e.g. 4h, 90m or 1h30m. Runs that do not fit are skipped and listed'),
  out: z.string().min(1).optional().describe('Results folder. Default: lab-results'),
  rules: Rules.prefault({}).describe('Rules for what counts as a regression'),
  accept: z
    .enum(['unchanged', 'never'])
    .default('unchanged')
    .describe('Whether the runs of unchanged and new cells are added to the accepted history'),
  notify: WebhookUrl.optional().describe('Webhook that gets the result as JSON'),
});
type NightConfig = z.infer<typeof NightConfig>;

/** The content of nightly.yaml. `lineOf` returns the file and line of a key, for error messages. */
export interface LoadedNightConfig {
  config: NightConfig;
  lineOf: LineOf;
  /** Absent if lab.yaml names no stack, or if the night names only others. */
  defaultStack?: DefaultStack | undefined;
}

/** The stack of lab.yaml. The night's own settings override these. */
export interface DefaultStack {
  name: string;
  edition: StackEntry['edition'];
  settings: Readonly<Record<string, unknown>>;
  lineOf: LineOf;
}

/** The configuration if there is no nightly.yaml. */
export const defaultNight: LoadedNightConfig = { config: NightConfig.parse({}), lineOf: () => nightlyFile };

/**
 * Reads the configuration of `lab nightly`.
 * @param explicitFile the file that the user named (default: nightly.yaml, if it exists)
 * @returns undefined if there is no nightly.yaml
 * @throws UsageError if the named file is missing, or if the file has a mistake; the message names the line
 */
export async function readNightConfig(
  cwd: string,
  explicitFile: string | undefined,
): Promise<LoadedNightConfig | undefined> {
  const file = explicitFile ?? nightlyFile;
  const text = await readConfigFile(resolve(cwd, file), file);
  if (text !== undefined) return parseNightConfig(text, file);
  if (explicitFile === undefined) return undefined;
  throw new UsageError(
    `there is no file ${explicitFile}`,
    'docs/nightly.example.yaml is an example; without a file, every scenario runs once',
  );
}

export function checkedUrl(text: string, flag: string): string {
  const parsed = WebhookUrl.safeParse(text);
  if (parsed.success) return parsed.data;
  throw new UsageError(`${flag}: ${parsed.error.issues[0]?.message ?? 'not a URL'}`);
}

/** @throws UsageError if the text has a mistake; the message names the line */
export function parseNightConfig(text: string, file: string = nightlyFile): LoadedNightConfig {
  const { value, lineOf } = readYaml(text, file);
  const parsed = NightConfig.safeParse(value);
  if (!parsed.success) throw yamlErrorOf(parsed.error.issues[0], lineOf, allowedKeysAt);
  return { config: parsed.data, lineOf };
}

function allowedKeysAt(path: YamlPath): readonly string[] {
  if (path.length === 0) return Object.keys(NightConfig.shape);
  if (path[0] === 'stacks') return Object.keys(StackEntry.shape);
  return path[0] === 'rules' ? Object.keys(Rules.shape) : [];
}

/** JSON schema of nightly.yaml, for editors. */
export function nightlyJsonSchema(): object {
  return { ...z.toJSONSchema(NightConfig, { io: 'input' }), title: 'nightly.yaml of lab' };
}
