import type { FenceBehaviour } from '../../../lab/machines/fabric/fencing.ts';
import {
  fenceMethodOf,
  rebootsInTwoSteps,
  trustsSilence,
  type FenceDevice,
  type FenceMethod,
} from '../../../lab/own-cluster/fence-agents.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import type { FenceDelay } from '../../../lab/software/pacemaker/timers.ts';
import type { Settings } from '../../../lab/stack.ts';

export const behaviourPath = '/etc/lab-fence';

/** How long the lab's fence agent tries to log in to a server (fence-agent.pl). */
export const loginSeconds = 5;

/** Returns how the lab's power switch behaves, whichever device it replaces. */
export function commonBehaviour(settings: Settings): FenceBehaviour {
  const [actSeconds = 0, answerSeconds = 0] = powerSwitchDelays(settings).map(({ seconds }) => seconds);
  return { actSeconds, answerSeconds, fails: settings['fence.failing'] === 'all' };
}

/** Returns what the lab's power switch must do to be no better than this device. */
export function behaviourOf(device: FenceDevice): FenceBehaviour {
  switch (fenceMethodOf(device)) {
    case 'power':
      return { offThenOn: rebootsInTwoSteps(device) };
    case 'storage':
      return {};
    case 'login':
      return { logsIn: true, pretends: trustsSilence(device) };
    case 'crash-dump':
      return { actSeconds: kdumpSeconds(device) ?? 0, fails: true };
    case 'pretends':
      return { pretends: true };
    case 'operator':
    case 'fails':
      return { fails: true };
  }
}

/** Returns true if the device reports success for a server that is dead. */
export function succeedsOnDeadServer(device: FenceDevice): boolean {
  const { fails = false, logsIn = false, pretends = false } = behaviourOf(device);
  return !fails && (!logsIn || pretends);
}

/** Returns how long fence_kdump waits for a crash kernel; undefined for other devices. */
export function kdumpSeconds({ type, params }: FenceDevice): number | undefined {
  return type === 'fence_kdump' ? Number(valueOf(params, 'timeout') ?? 60) : undefined;
}

export function powerSwitchDelays(settings: Settings): FenceDelay[] {
  return ['fence.actSeconds', 'fence.answerSeconds'].map((setting) => ({
    setting,
    seconds: Number(settings[setting] ?? 0),
    ofDevice: { why: 'the fence device takes this long' },
  }));
}

/** Describes what stands in for a device, for the list of stand-ins. */
export function standInFor(device: FenceDevice): string {
  const { type } = device;
  const texts: Record<FenceMethod, string> = {
    power: `a simulated power switch replaces ${type}, with your delays. It takes fence.actSeconds, and needs no power.`,
    storage: `a simulated power switch replaces ${type}, which would leave the server running.`,
    login: `a simulated power switch replaces ${type}. Like that, it cannot stop a server that does not accept a login.`,
    'crash-dump': 'twins write no crash dumps, so this device fails.',
    operator: `nobody confirms a fencing in a twin, so ${type} fails.`,
    pretends: `like ${type}, this device reports success and switches nothing off.`,
    fails: `this device always fails, which ${type} may do.`,
  };
  return texts[fenceMethodOf(device)];
}
