import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Instance, Keepalived } from '../../../lab/own-cluster/model/keepalived.ts';
import { isOff, optionOf, valueOf } from '../../../lab/own-cluster/source.ts';
import { defaultMissedAdverts, survivedPauseMs } from '../../../lab/software/keepalived/timers.ts';
import { wakingMs } from '../../../lab/software/pause-limit.ts';
import type { PauseLimit, Settings } from '../../../lab/stack.ts';
import type { Layout } from '../layout/layout.ts';

/** Each vrrp_instance has its own timers. */
export function timersOfInstance({ keepalived }: Configuration, instance: Instance): Settings {
  return {
    advert_int: Number(valueOf(instance.options, 'advert_int') ?? 1),
    down_timer_adverts: missedAdvertsOf(keepalived, instance),
  };
}

/** In strict mode, keepalived ignores down_timer_adverts (keepalived/vrrp/vrrp.c, vrrp_complete_instance). */
function missedAdvertsOf(keepalived: Keepalived | undefined, { options }: Instance): number {
  const strictMode = optionOf(options, 'strict_mode');
  const isStrict =
    strictMode === undefined
      ? optionOf(keepalived?.globals, 'vrrp_strict') !== undefined
      : !isOff(strictMode.value);
  const written =
    valueOf(options, 'down_timer_adverts') ?? valueOf(keepalived?.globals, 'vrrp_down_timer_adverts');
  return isStrict ? defaultMissedAdverts : Number(written ?? defaultMissedAdverts);
}

/** A pause hits all instances of a server, also those whose address the twin does not test. */
export function pauseLimitsOf({ servers }: Layout): PauseLimit[] {
  return servers.flatMap(({ configuration }) => [
    ...(configuration.keepalived?.instances ?? []).map((instance) => ({
      ms: survivedPauseMs(timersOfInstance(configuration, instance)),
    })),
    ...checkLimits(configuration),
  ]);
}

/** A check that is running when the pause begins times out. With `fall 1`, that is enough to fail it. */
function checkLimits({ keepalived }: Configuration): PauseLimit[] {
  const tracked = (keepalived?.instances ?? [])
    .flatMap(({ options }) => options)
    .flatMap(({ name, value }) => (name === 'track_script' ? value.split(' ', 1) : []));
  return tracked.flatMap((name) => {
    const options = keepalived?.checks.find((check) => check.name === name)?.options;
    if (Number(valueOf(options, 'fall') ?? 1) > 1) return [];
    return {
      ms: 1000 * Number(valueOf(options, 'timeout') ?? valueOf(options, 'interval') ?? 1) - wakingMs,
      obstacle: `The vrrp_script ${name} can time out in such a pause, and fails at once. Give it 'fall 2'.`,
    };
  });
}
