import { isDeepStrictEqual } from 'node:util';
import type { Node, Topology } from '../../lab/machines/topology.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import type { Platform } from '../../lab/machines/platforms/platform.ts';
import type { Citation, Setting, Settings, Stack } from '../../lab/stack.ts';
import { periodDefault } from '../../lab/stack/editions.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { completePlan, type PlanContent } from '../model/plan.ts';
import { nic, node } from './cluster/machines.ts';
import { errataOf } from './errata.ts';
import { file, wait } from './guest/steps.ts';

/** A cluster as an article describes it. Its plan is printed, not run. */
export interface Article extends Citation {
  platform: Platform;
  topology: (settings?: Settings) => Topology;
}

/**
 * Adds the `period` edition (the cluster as its how-to article describes it) and the article's errata to a
 * stack.
 */
export function withPeriodEdition(
  stack: Stack,
  { platform, topology, ...article }: Article,
  plan: (settings: Settings) => PlanContent,
): Stack {
  const { name, secretNames } = stack;
  const periodSettings = stack.settings.map((each) => ({
    ...each,
    defaults: { current: periodDefault(each) },
  }));
  return {
    ...stack,
    plan: (settings, secrets) => ({ ...stack.plan(settings, secrets), errata: errataOf(name) }),
    period: {
      name,
      article,
      settings: periodSettings,
      validate: (settings) => stack.validate(settings),
      needs: (settings) => stack.needs?.(settings) ?? [],
      secretNames,
      topology,
      platform: () => platform,
      plan: (settings) => {
        const content = withIgnoredSettingsNoted(plan, periodSettings, settings);
        const head = { stack: name, edition: 'period', settings } as const;
        return { ...completePlan(content, topology(settings), head), errata: errataOf(name) };
      },
    },
  };
}

/** Returns the plan, with a sentence in its introduction for each changed setting that it ignores. */
function withIgnoredSettingsNoted(
  plan: (settings: Settings) => PlanContent,
  declared: readonly Setting[],
  settings: Settings,
): PlanContent {
  const content = plan(settings);
  const notes = declared.flatMap(({ name, defaults: { current } }) => {
    const isChanged = name in settings && settings[name] !== current;
    const isIgnored = isChanged && isDeepStrictEqual(content, plan({ ...settings, [name]: current }));
    return isIgnored ? `The setting ${name} has no effect on these commands.` : [];
  });
  return { ...content, introduction: [...content.introduction, ...notes] };
}

/** Writes an article's drbd.conf, with the protocol and the resync rate of the settings. */
export function drbdConfStep(
  servers: readonly string[],
  settings: Settings,
  drbdConf: (protocol: string, rateMib: number) => string,
): PlanStep {
  const text = drbdConf(textSetting(settings, 'drbd.protocol'), numberSetting(settings, 'drbd.resyncRate'));
  return file(servers, '/etc/drbd.conf', text);
}

/** Returns the introduction of a period plan. `setup` describes the article's machines. */
export const introductionWith = (setup: string): string[] => [
  'These are the original commands and files of the article, which have not been run. Only what cannot work as printed was corrected; see the errata.',
  setup,
  'If you create the machines with lab vagrantfile, Vagrant takes eth0, so the number of each network card is one higher than in these files.',
];

export function initialSyncStep(servers: readonly string[], hours: number, why: string): PlanStep {
  const isConsistent = "cat /proc/drbd; grep -q 'cs:Connected .* ld:Consistent' /proc/drbd";
  return wait(servers, 'the initial sync to end', isConsistent, { why, timeoutMs: hours * 3_600_000 });
}

/** Returns a server of an article, with its addresses on the networks `lan` and `crossover`. */
export function serverWithCable(name: string, lan: string, crossover: string): Node {
  return node(name, 'server', [nic('eth1', 'lan', lan), nic('eth2', 'crossover', crossover)]);
}
