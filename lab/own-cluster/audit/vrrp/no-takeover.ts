// Finds the failures after which no other server takes over.
import { listed } from '../../../util/text/counted.ts';
import { placeText } from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { causeOf, hasTrackFile, rivalsOf, standbyCause, trackedIn } from './causes.ts';
import type { Masters } from './election.ts';
import type { Router } from './routers.ts';
import { isAlwaysInFault } from './script-calls.ts';
import { assumedPeer } from './servers.ts';
import {
  affectedBy,
  dependsOnAssumedPeer,
  mayNotMove,
  failureOf,
  type Simulation,
  type Trial,
} from './simulate.ts';

interface Context {
  /** The trials that begin in the same state. */
  trialsByState: ReadonlyMap<Masters, Trial[]>;
  /** True if a server is named whose file is missing. */
  lacksServer: boolean;
}

export function missedTakeovers({ starts, trials }: Simulation, lacksServer: boolean): AuditFinding[] {
  const trialsByState = Map.groupBy(trials, ({ before }) => before);
  const context = { trialsByState, lacksServer };
  const found = [
    ...starts.flatMap(({ routers }) =>
      routers.flatMap((router) => onOneServer(router, routers, lacksServer)),
    ),
    ...starts.flatMap(({ routers }) => routers.flatMap(neverRises)),
    ...trials.flatMap((trial) => affectedBy(trial).flatMap((router) => judge(trial, router, context))),
  ];
  // One line can be the cause in several trials.
  return [...Map.groupBy(found, (each) => `${each.id} ${placeText(each)}`).values()].map(
    (same) => same.find(({ severity }) => severity === 'serious') ?? same[0],
  );
}

const unlessMissingServer = 'Nothing takes over, unless a server does whose file is missing.';

function onOneServer(router: Router, routers: readonly Router[], lacksServer: boolean): AuditFinding | [] {
  const { server, instance } = router;
  const elsewhere = rivalsOf(router, routers).flatMap(({ addresses }) => addresses);
  const lonely = router.addresses.filter((address) => !elsewhere.includes(address));
  if (lonely.length === 0) return [];
  return finding('no-takeover', lacksServer ? 'warning' : 'serious', instance.at, {
    message: `Only ${server} has an instance for ${listed(lonely)}.`,
    consequence: lacksServer ? unlessMissingServer : `When ${server} fails, nothing takes over.`,
    remedy: 'List the same virtual addresses on all servers.',
    about: [server],
  });
}

const faultAsStandby = ({ failsAsStandby }: Router) =>
  failsAsStandby.find(({ tracked, stopsKeepalived }) => tracked.weight === 0 || stopsKeepalived);

function neverRises(router: Router): AuditFinding | [] {
  const failure = faultAsStandby(router);
  if (failure === undefined || router.server === assumedPeer) return [];
  const effect = failure.stopsKeepalived
    ? 'So it stops keepalived on a standby.'
    : 'So a standby stays in the state FAULT.';
  const { message, remedy, at } = standbyCause(failure, effect);
  return finding('no-takeover', 'serious', at, {
    message,
    consequence:
      failure.lack.kind === 'address'
        ? 'No server can become master.'
        : 'When the master fails, nothing takes over.',
    remedy,
  });
}

/**
 * Returns true if, in one of these states, an address of the router that another server could hold has not
 * moved.
 */
function mayStay(router: Router, { routers }: Trial, states: readonly Masters[]): boolean {
  const movable = rivalsOf(router, routers).flatMap(({ addresses }) => addresses);
  return router.addresses.some((each) => movable.includes(each) && mayNotMove(each, router.server, states));
}

function judge(trial: Trial, router: Router, context: Context): AuditFinding | [] {
  // These have findings of their own.
  const rivals = rivalsOf(router, trial.routers);
  const hasNoRival = rivals.every((each) => isAlwaysInFault(each) || faultAsStandby(each) !== undefined);
  if (hasNoRival || trackedIn(trial, router)?.alwaysFails === true) return [];
  if (dependsOnAssumedPeer(trial, router)) return unknownPeer(trial, router);
  const stuck = trial.after.find((masters) => mayStay(router, trial, [masters]));
  if (stuck === undefined)
    return mayStay(router, trial, trial.afterWithStandbyChecks) ? standbyCheck(trial) : [];
  const { message, remedy, at } = causeOf(trial, router, stuck);
  const reservation = reservationOf(trial, router, context);
  const isServer = trial.part.kind === 'server';
  const neverFails = trackedIn(trial, router)?.ignoredBecause === 'never-fails';
  const failure = neverFails ? `the service fails on ${router.server}` : failureOf(trial.part);
  return finding('no-takeover', reservation === undefined ? 'serious' : 'warning', at, {
    message,
    consequence: reservation ?? `When ${failure}, nothing takes over.`,
    remedy,
    ...(isServer ? { about: [router.server] } : { about: [trial.part.name], isNotReproducedByTwin: true }),
  });
}

/** Returns the consequence if something that the files do not show may still cause a takeover. */
function reservationOf(
  trial: Trial,
  router: Router,
  { trialsByState, lacksServer }: Context,
): string | undefined {
  const { part, script, before } = trial;
  if (lacksServer) return unlessMissingServer;
  if (part.kind === 'server') return undefined;
  const ignoredBecause = trackedIn(trial, router)?.ignoredBecause;
  if (ignoredBecause === 'untracked' || ignoredBecause === 'only-on-peer')
    return 'Its failure moves nothing, so a dead service may keep the address.';
  if (script?.isMissing === true && ignoredBecause === undefined)
    return 'When the check fails, nothing takes over, unless its script stops keepalived.';
  if (hasTrackFile(router)) return 'Nothing takes over, unless a tracked file or BFD session changes too.';
  if (part.kind === 'interface') return undefined;
  const effective = trialsByState
    .get(before)
    ?.find(
      (other) =>
        ['check', 'process'].includes(other.part.kind) &&
        affectedBy(other).includes(router) &&
        !mayStay(router, other, other.after),
    );
  return (
    effective && `Nothing takes over, unless the ${effective.part.kind} ${effective.part.name} fails too.`
  );
}

function unknownPeer(trial: Trial, router: Router): AuditFinding {
  const { kind, name } = trial.part;
  return finding('not-checked', 'warning', trackedIn(trial, router)?.at ?? router.instance.at, {
    message: `The ${kind} ${name} has a weight, so a takeover depends on the priority of the other server.`,
    consequence: 'The audit may have missed problems there.',
    remedy: 'Add the keepalived.conf of each server.',
  });
}

/**
 * Reports a takeover that happens only if a check succeeds on the standby, although it seems to test the
 * master.
 */
function standbyCheck(trial: Trial): AuditFinding | [] {
  const suspects = trial.routers.flatMap(({ server, tracked }) =>
    tracked.filter(({ kind, name }) =>
      trial.standbyChecks.some((each) => each.server === server && each.kind === kind && each.name === name),
    ),
  );
  const suspect = suspects.find(({ weight }) => weight === 0) ?? suspects[0];
  if (suspect === undefined) return [];
  const { name, weight, at } = suspect;
  if (weight === 0)
    return finding('not-checked', 'warning', at, {
      message: `The check ${name} mentions something that only the master has. If it fails on a standby, that server can never take over.`,
      consequence: 'The audit may have missed problems there.',
      remedy: 'Run the check on a standby. If it succeeds, accept this line in lab.yaml.',
    });
  return finding('no-takeover', 'warning', at, {
    message: `The check ${name} mentions something that only the master has, so it may lower the priority of a standby.`,
    consequence: `Unless it succeeds on a standby, nothing takes over when ${failureOf(trial.part)}.`,
    remedy: 'Make the check succeed on a standby.',
    isNotReproducedByTwin: true,
  });
}
