import type { Topology } from '../../lab/machines/topology.ts';
import type { PlanStep } from '../../lab/plans/plan.ts';
import type { Platform } from '../../lab/platforms/platform.ts';
import type { Service, Settings, Stack } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { completePlan, type PlanContent } from '../model/plan.ts';
import { errataOf } from './errata.ts';
import { file } from './guest/steps.ts';

/** A cluster as an article describes it. Its plan is printed, not run. */
export interface Article extends NonNullable<Stack['article']> {
  platform: Platform;
  topology: (settings?: Settings) => Topology;
  /** Where they differ from the current edition. */
  service?: Partial<Service>;
  preferred?: string;
}

/** Adds the edition `period` to a stack, and the errata of its article. */
export function withPeriodEdition(
  stack: Stack,
  { platform, topology, service, preferred, ...article }: Article,
  plan: (settings: Settings) => PlanContent,
): Stack {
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
        ? completePlan(plan(settings), topology(settings), { stack: stack.name, edition, settings })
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
