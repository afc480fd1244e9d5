import { isDeepStrictEqual } from 'node:util';
import type { Node, Topology } from '../../lab/machines/topology.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import type { Platform } from '../../lab/machines/platforms/platform.ts';
import type { Service, Settings, Stack } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { completePlan, type PlanContent } from '../model/plan.ts';
import { nic, node } from './cluster/machines.ts';
import { errataOf } from './errata.ts';
import { file, wait } from './guest/steps.ts';

/** A cluster as an article describes it. Its plan is printed, not run. */
export interface Article extends NonNullable<Stack['article']> {
  platform: Platform;
  topology: (settings?: Settings) => Topology;
  /** The service and the preferred server, if they differ from the current edition. */
  service?: Partial<Service>;
  preferred?: string;
}

/**
 * Adds the `period` edition (the cluster as its how-to article describes it) and the article's errata to a
 * stack.
 */
export function withPeriodEdition(
  stack: Stack,
  { platform, topology, service, preferred, ...article }: Article,
  plan: (settings: Settings) => PlanContent,
): Stack {
  const periodPlan = (settings: Settings): PlanContent => {
    const content = plan(settings);
    const caveats = stack.settings.flatMap(({ name, defaults: { period } }) => {
      const isChanged = name in settings && settings[name] !== period;
      const isIgnored = isChanged && isDeepStrictEqual(content, plan({ ...settings, [name]: period }));
      return isIgnored ? `The setting ${name} has no effect on these commands.` : [];
    });
    return { ...content, introduction: [...content.introduction, ...caveats] };
  };
  return {
    ...stack,
    article,
    editions: ['current', 'period'],
    get errata() {
      return errataOf(stack.name);
    },
    topology: (edition, values) =>
      edition === 'period' ? topology(values) : stack.topology(edition, values),
    platform: (edition, values) => (edition === 'period' ? platform : stack.platform(edition, values)),
    plan: (edition, settings, secrets) => ({
      ...(edition === 'period'
        ? completePlan(periodPlan(settings), topology(settings), { stack: stack.name, edition, settings })
        : stack.plan(edition, settings, secrets)),
      errata: errataOf(stack.name),
    }),
    service: (edition) => ({ ...stack.service(edition), ...(edition === 'period' && service) }),
    preferredActive: (edition) =>
      (edition === 'period' ? preferred : undefined) ?? stack.preferredActive(edition),
  };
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
