import type { Timing } from '../../lab/stack/prediction.ts';
import type { Advice } from '../../lab/results/record.ts';
import { flagSetting, numberSetting } from '../../lab/stack/settings.ts';
import type { Budget, Patience, PhaseMarker, Settings, Takeover } from '../../lab/stack.ts';
import { awayTerms, takeoverBegins, takeoverPatience } from '../parts/heartbeat/haresources-takeover.ts';
import { haresourcesTiming } from '../parts/heartbeat/haresources-timing.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { budgetOf } from '../parts/cluster/takeover.ts';
import { soonerGivenUp, webClientTerms, webClientTiming, webGovernedBy } from '../parts/web/web-patience.ts';
import { defaultBaud, serialLineTerms, serialLineTimers } from '../parts/heartbeat/heartbeat-media.ts';

/**
 * Seconds from the start of the virtual machine to its first answer: kernel, check of the file system, server. In emulated nodes
 * it took 15 to 19 s, on a busy host twice as long.
 */
const bootSeconds = { emulated: 45, accelerated: 10 };

const unforced: Advice = {
  change: 'no setting: without -f, e2fsck skips a file system that is marked clean',
  risk: 'damage that the journal does not record stays undetected',
  source: 'e2fsck(8), -f',
};

/**
 * Boundaries in the order of haresources: drbddisk, Filesystem, then the script of the virtual machine, which takes the address
 * before it boots it.
 */
export function phases(takeover: Takeover, settings: Settings): PhaseMarker[] {
  const { to } = takeover;
  return [
    ...takeoverBegins(takeover, settings),
    phase('promote', { on: to }),
    phase('mount', {
      on: to,
      ends: [
        ['mounted', 'drbd0'],
        ['resource-starting', 'vm'],
      ],
    }),
    phase('address', { on: to, ends: [['address-announced'], ['address-holder']] }),
    phase('boot', { on: to, governedBy: 'the kernel of the virtual machine' }),
    phase('fsck', { on: to, governedBy: 'e2fsck -f in the virtual machine', shorten: [unforced] }),
    phase('serve', { on: to }),
    phase('reconnect', { governedBy: webGovernedBy(settings), shorten: [soonerGivenUp] }),
  ];
}

/**
 * An upper bound that a healthy cluster keeps, term by term. Where nothing starts the virtual machine, no bound holds: the
 * budget stays that of a cluster which does, so that a run fails on it.
 */
export function budget(takeover: Takeover, settings: Settings): Budget {
  const host = takeover.emulated ? 'emulated' : 'accelerated';
  const stop = numberSetting(settings, 'vm.stopSeconds');
  return budgetOf([
    ...awayTerms(takeover, settings, { starts: ['promote', 'mount', 'address'] }),
    ...(takeover.cause === 'node-lost' ? serialLineTerms(settings, defaultBaud) : []),
    ...(takeover.cause === 'planned'
      ? [
          {
            name: 'shutdown of the virtual machine',
            seconds: stop,
            from: `vm.stopSeconds=${stop}: after that it is killed`,
            phases: ['release'],
          },
        ]
      : []),
    {
      name: 'boot of the virtual machine',
      seconds: bootSeconds[host],
      from: flagSetting(settings, 'vm.autostart')
        ? `allowance for its kernel, the check of its file system and its server, on ${host} machines`
        : 'usual allowance, although vm.autostart=off means that nothing boots it',
      phases: ['boot', 'fsck', 'serve'],
    },
    ...webClientTerms(settings),
  ]);
}

/** Booting the virtual machine and stopping it are work, no timers: vm.stopSeconds ends only one that hangs. */
export function timing(takeover: Takeover, settings: Settings): Timing {
  return haresourcesTiming(
    takeover,
    settings,
    webClientTiming(settings),
    serialLineTimers(settings, defaultBaud),
  );
}

export function patience(settings: Settings): Patience {
  return takeoverPatience(settings, (takeover) => budget(takeover, settings));
}
