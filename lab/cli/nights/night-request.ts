import { resolve } from 'node:path';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { bestProvider, type ProviderChoice } from '../../host/candidates.ts';
import { labsHome } from '../../run/lab-folder.ts';
import type { ReadNightConfig } from '../../nightly/config.ts';
import { checkedUrl, defaultNight, nightlyFile, readNightConfig } from '../../nightly/config.ts';
import { durationSeconds } from '../../util/duration.ts';
import type { NightChoice } from '../../nightly/matrix.ts';
import type { Shard } from '../../nightly/shard.ts';
import { parseShard } from '../../nightly/shard.ts';
import type { Provider } from '../../provider.ts';
import { vagrantCandidates } from '../labs/candidates.ts';
import { providerSettings, readConfig } from '../labs/config.ts';
import type { CliContext } from '../context.ts';
import { defaultOut, maxStallOf, repeatOf, seedOf } from '../options.ts';
import type { LabTime } from '../../providers/qemu/virtual-time/choice.ts';
import type { GlobalOptions } from '../program.ts';
import { askedProvider } from '../labs/provider-choice.ts';
import { openProvider } from '../registry.ts';
import { assignments } from '../labs/request.ts';

/** Options of `lab nightly`. */
export interface NightOptions extends GlobalOptions {
  config?: string;
  stacks?: string;
  scenarios?: string;
  set?: string[];
  repeat?: string;
  jobs?: number;
  seed?: string;
  maxStall?: string;
  budget?: string;
  shard?: string;
  shards?: string;
  resume?: string | true;
  failed?: true;
  list?: true;
  format?: string;
  notify?: string;
  out?: string;
}

/** What options, environment and nightly.yaml ask for. */
export interface NightRequest {
  read: ReadNightConfig;
  choice: NightChoice;
  /** Absolute path of the results folder. */
  out: string;
  seed: number | undefined;
  maxStallSeconds: number | undefined;
  budgetSeconds: number | undefined;
  shard: Shard | null;
  notifyUrl: string | undefined;
}

/** @throws UsageError with the option, or the line of the file */
export async function nightRequest(
  context: Pick<CliContext, 'cwd'>,
  options: NightOptions,
): Promise<NightRequest> {
  const read = (await readNightConfig(context.cwd, options.config)) ?? defaultNight;
  const { config, lineOf } = read;
  const budget = options.budget ?? config.budget;
  const stacks = listOf(options.stacks, '--stacks');
  const scenarios = listOf(options.scenarios, '--scenarios');
  return {
    read,
    choice: {
      ...(stacks === undefined ? {} : { stacks }),
      ...(scenarios === undefined ? {} : { scenarios }),
      ...(options.set === undefined ? {} : { set: assignments(options.set) }),
      ...(options.repeat === undefined ? {} : { repeats: repeatOf(options.repeat) }),
    },
    out: resolve(context.cwd, options.out ?? config.out ?? defaultOut),
    seed: seedOf(options.seed, 1) ?? config.seed,
    maxStallSeconds: maxStallOf(options.maxStall) ?? config.maxStall,
    budgetSeconds:
      budget === undefined
        ? undefined
        : durationSeconds(
            budget,
            options.budget === undefined ? `${lineOf(['budget'])}: budget` : '--budget',
          ),
    shard: options.shard === undefined ? null : parseShard(options.shard),
    notifyUrl: options.notify === undefined ? config.notify : checkedUrl(options.notify, '--notify'),
  };
}

function listOf(text: string | undefined, flag: string): string[] | undefined {
  if (text === undefined) return undefined;
  const names = text.split(',').map((name) => name.trim());
  if (names.some((name) => name === ''))
    throw new UsageError(
      `${flag}: ${inQuotes(text)} has an empty name`,
      'separate names with one comma, e.g. a,b',
    );
  return [...new Set(names)];
}

async function expectedTime(): Promise<LabTime | undefined> {
  return (await import('../../providers/qemu/choose-accelerator.ts')).expectedTime();
}

/** Opens the provider of `--provider`, LAB_PROVIDER, nightly.yaml or lab.yaml, else the best one of this host. */
export async function nightProvider(
  context: CliContext,
  options: GlobalOptions,
  named: string | undefined,
): Promise<{ provider: Provider; choice: ProviderChoice }> {
  const labConfig = await readConfig(context.cwd);
  const choice =
    askedProvider(options, context.env, {}) ??
    (named === undefined ? undefined : { name: named, why: `from ${nightlyFile}` }) ??
    askedProvider(options, context.env, labConfig) ??
    bestProvider(await vagrantCandidates(context.env));
  // All clusters of a night have the same kind of time, also those that are there already.
  const time = options.time ?? (choice.name === 'qemu' ? await expectedTime() : undefined);
  const provider = await openProvider(choice.name, {
    home: labsHome(context.cwd),
    time,
    ...providerSettings(labConfig),
  });
  return { provider, choice };
}
