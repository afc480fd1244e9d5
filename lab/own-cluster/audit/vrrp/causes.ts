// Says why no other server took over in a trial.
import { optionOf, type Place } from '../../source.ts';
import { failedWhile, holdsBack, priorityOf, type Masters } from './election.ts';
import { sharingAddressWith, syncedWith, type Router } from './routers.ts';
import { assumedPeer } from './servers.ts';
import type { Lack } from './probes.ts';
import type { StandbyFailure } from './standby-checks.ts';
import type { Trial } from './simulate.ts';
import { ownerPriority, type IgnoredBecause, type Tracked } from './tracking.ts';

export interface Cause {
  message: string;
  remedy: string;
  at: Place;
}

const removeWeight =
  'Remove the weight on all servers, so that a server gives up its addresses when this fails.';
const removeWeightWithCare =
  'Make sure that the check succeeds on a standby. Then remove its weight on all servers.';

export function rivalsOf(router: Router, routers: readonly Router[]): Router[] {
  return sharingAddressWith(router, routers).filter((each) => each.server !== router.server);
}

export function trackedIn({ part }: Trial, router: Router): Tracked | undefined {
  return router.tracked.find(({ kind, name }) => kind === part.kind && name === part.name);
}

/** @param masters a result of the trial in which the addresses of `router` have not moved */
export function causeOf(trial: Trial, router: Router, masters: Masters): Cause {
  const { name, at } = router.instance;
  const rivals = rivalsOf(router, trial.routers);
  const tracked = trackedIn(trial, router);
  if (tracked?.ignoredBecause !== undefined && masters.includes(router))
    return whyIgnored(tracked.ignoredBecause, trial, router, tracked);
  const ofStandby = whyStandbyFails(trial, router, rivals, masters);
  if (ofStandby !== undefined) return ofStandby;
  const blocked = blockedMember(rivals, trial, masters);
  if (tracked !== undefined && blocked !== undefined && masters.includes(router))
    return whyPriorityFails(trial, router, tracked, blocked);
  if (blocked === undefined)
    return {
      message: `In the simulation, no other server becomes master of ${name}.`,
      remedy: 'Compare the instances and sync groups of the servers.',
      at,
    };
  const { member, master } = blocked;
  return {
    message: `${member.server} can take over ${name} only together with ${member.instance.name}, which ${master.server} keeps.`,
    remedy: 'Put the same instances into the sync group on all servers.',
    at: member.instance.group?.at ?? at,
  };
}

const lackTexts: Record<Lack['kind'], (name: string) => string> = {
  service: (name) => `${name}, which the notify script stops on a standby`,
  mount: (name) => `${name}, which the notify script unmounts on a standby`,
  drbd: () => 'that DRBD is primary, but the notify script demotes it on a standby',
  address: (name) => `${name}, which only the master has`,
};

/** Returns the cause for a check or process that no standby passes. */
export function standbyCause({ tracked, lack }: StandbyFailure, effect: string): Cause {
  const { kind, name, at } = tracked;
  return {
    message: `The ${kind} ${name} tests ${lackTexts[lack.kind](lack.name)}. ${effect}`,
    remedy:
      lack.kind === 'service'
        ? `Keep ${lack.name} running on all servers, or use a check that succeeds while the server is not master.`
        : 'Use a check that succeeds while the server is not master.',
    at,
  };
}

function whyStandbyFails(
  trial: Trial,
  router: Router,
  rivals: readonly Router[],
  masters: Masters,
): Cause | undefined {
  const rival = rivals.find(({ failsAsStandby }) => failsAsStandby.length > 0);
  const [failure] = rival?.failsAsStandby ?? [];
  if (rival === undefined || failure === undefined || !rival.preempts) return undefined;
  const failed = failedWhile(masters, { routers: trial.routers, failed: [trial.failed] });
  const own = priorityOf(router, failed);
  // If even a healthy standby would lose, the weight is the cause.
  if (priorityOf(rival, [trial.failed]) <= own) return undefined;
  return standbyCause(
    failure,
    `So ${rival.server} has the priority ${priorityOf(rival, failed)}, and would need more than ${own}.`,
  );
}

/** A router that would have to take over, and the master that keeps it from doing so. */
interface Blocked {
  member: Router;
  master: Router;
}

/**
 * Looks at the rival with the highest priority first, and at the rival itself before the rest of its sync
 * group.
 */
function blockedMember(rivals: readonly Router[], trial: Trial, masters: Masters): Blocked | undefined {
  const failed = [trial.failed];
  const members = rivals
    .toSorted((a, b) => priorityOf(b, failed) - priorityOf(a, failed))
    .flatMap((rival) => [rival, ...syncedWith(rival, trial.routers)]);
  for (const member of members) {
    const master = masters.find((each) => holdsBack(each, member, failed));
    if (master !== undefined) return { member, master };
  }
  return undefined;
}

const weightRemedy = ({ script }: Trial): string =>
  script?.mayFailOnStandby === true ? removeWeightWithCare : removeWeight;

function whyIgnored(reason: IgnoredBecause, trial: Trial, { instance }: Router, tracked: Tracked): Cause {
  const { kind, name, at } = tracked;
  const ignores = `keepalived ignores the ${kind} ${name}`;
  const block = kind === 'process' ? 'vrrp_track_process' : 'vrrp_script';
  switch (reason) {
    case 'undefined':
      return {
        message: `${ignores}, because no ${block} has that name.`,
        remedy: 'Correct the name, or define it.',
        at,
      };
    case 'defined-later':
      return {
        message: `${ignores}, because its ${block} comes after the block that tracks it.`,
        remedy: `Move the ${block} to the top of the file.`,
        at,
      };
    case 'sync-group':
      return {
        message: `${ignores}, because it has a weight and ${instance.name} is in a sync group.`,
        remedy: weightRemedy(trial),
        at,
      };
    case 'owner':
      return {
        message: `${ignores}, because it has a weight and ${instance.name} has the fixed priority ${ownerPriority}.`,
        remedy: weightRemedy(trial),
        at,
      };
    case 'only-on-peer':
      return {
        message: `Another server tracks the ${kind} ${name} for ${instance.name}, but this one tracks nothing like it.`,
        remedy: 'Track it on all servers.',
        at,
      };
    case 'no-program':
    case 'never-fails':
      return {
        message: `${reason === 'no-program' ? ignores : `The check ${name} cannot fail`}. ${trial.script?.defect?.reason ?? ''}`,
        remedy: trial.script?.defect?.remedy ?? '',
        at: trial.script?.defect?.at ?? at,
      };
    case 'untracked':
      return {
        message: `${ignores}, because no track_script names it.`,
        remedy: 'Add it to track_script.',
        at,
      };
  }
}

function whyPriorityFails(
  trial: Trial,
  router: Router,
  tracked: Tracked,
  { member, master }: Blocked,
): Cause {
  const failed = [trial.failed];
  const subject = `The ${tracked.kind} ${tracked.name} has a weight`;
  const cause = (message: string): Cause => ({ message, remedy: weightRemedy(trial), at: tracked.at });
  if (!member.preempts) {
    const who = member.server === assumedPeer ? 'a peer with the same settings' : member.server;
    return cause(
      `${subject}, so it only changes the priority, and ${who} ignores that because of nopreempt.`,
    );
  }
  const own = priorityOf(master, failed);
  const other = priorityOf(member, failed);
  if (master !== router)
    return cause(
      `${subject}, but ${member.server} can take over only together with ${member.instance.name}, where its priority ${other} does not exceed ${own}.`,
    );
  const change = `its failure takes the priority of ${router.server} from ${priorityOf(router, [])} to ${own}`;
  return cause(`${subject}, and ${change}. ${member.server} has ${other}, and would need more than ${own}.`);
}

export function hasTrackFile({ instance }: Router): boolean {
  return optionOf(instance.options, 'track_file', 'track_bfd') !== undefined;
}
