import type { Claim } from './claim.ts';
import type { Stall } from './evidence/stall.ts';
import { waitsForAll } from './programs/corosync/rules.ts';
import { fenceConstraint, outdatedStandby, refusedPromotion } from './programs/drbd/promotion.ts';
import { noReplicaQuorum } from './programs/drbd/quorum.ts';
import { resyncSlowsWrites, slowHandler, suspendedWrites, waitsForReplica } from './programs/drbd/rules.ts';
import { failedCheck, faultState, masterDoesNotServe } from './programs/keepalived/rules.ts';
import { failedMonitor } from './programs/pacemaker/monitors.ts';
import {
  banAfterFailure,
  deadlockedPlan,
  plannedRestart,
  schedulerProof,
  startsNothing,
} from './programs/pacemaker/scheduler.ts';
import { addressWithoutData, failback, noAddress } from './rules/addresses.ts';
import { clientWaits } from './rules/client-waits.ts';
import { noCurrentData, stoppedFileSystem, waitsForResync } from './rules/current-data.ts';
import { failedFencing, mutualFencing, slowFencing } from './rules/fencing.ts';
import { lastingFault, slowDisk } from './rules/injected-faults.ts';
import {
  changedExport,
  changedRoute,
  firewallRule,
  staticArpEntry,
  stoppedProcess,
  unwritableFileSystem,
} from './rules/inspected.ts';
import { failedWrites, refusedConnections, unclosedConnection } from './rules/rejected-clients.ts';
import { failedAction, managerAtWork, slowAction } from './rules/resource-actions.ts';
import { restartLoop } from './rules/restart-loop.ts';
import {
  managerRestart,
  noQuorum,
  noServer,
  serverStops,
  startAfterBoot,
  startupDelay,
} from './rules/servers.ts';
import { staleArp } from './rules/stale-arp.ts';
import { takeoverSteps } from './rules/takeover-steps.ts';

/**
 * A rule looks at one stall, and claims the periods that it can explain. It need not know what other rules
 * claim.
 */
export type Rule = (stall: Stall) => Claim[];

/**
 * Every cause of a stall that lab knows, by its id. If two claims are equally strong and begin together, the
 * one listed first wins.
 */
export const rules = {
  // the cluster manager
  'scheduler-proof': schedulerProof,
  'restart-loop': restartLoop,
  'failed-action': failedAction,
  'ban-after-failure': banAfterFailure,
  'deadlocked-plan': deadlockedPlan,
  'failed-monitor': failedMonitor,
  'planned-restart': plannedRestart,
  'slow-action': slowAction,
  'failed-fencing': failedFencing,
  'mutual-fencing': mutualFencing,
  'slow-fencing': slowFencing,
  'failed-check': failedCheck,
  'fault-state': faultState,
  'manager-restart': managerRestart,
  failback,
  // servers and their membership
  'server-stops': serverStops,
  'no-server': noServer,
  'no-quorum': (stall) => [...noQuorum(stall), ...noReplicaQuorum(stall)],
  'waits-for-all': waitsForAll,
  'start-after-boot': startAfterBoot,
  'startup-delay': startupDelay,
  // the data
  'waits-for-replica': waitsForReplica,
  'suspended-writes': suspendedWrites,
  'slow-handler': slowHandler,
  'refused-promotion': refusedPromotion,
  'no-current-data': noCurrentData,
  'waits-for-resync': waitsForResync,
  'outdated-standby': outdatedStandby,
  'fence-constraint': fenceConstraint,
  'stopped-file-system': stoppedFileSystem,
  // the address
  'address-without-data': addressWithoutData,
  'stale-arp': staleArp,
  // what differs from the healthy cluster
  'firewall-rule': firewallRule,
  'changed-route': changedRoute,
  'static-arp-entry': staticArpEntry,
  'unwritable-file-system': unwritableFileSystem,
  'changed-export': changedExport,
  'stopped-process': stoppedProcess,
  'slow-disk': slowDisk,
  'lasting-fault': lastingFault,
  // normal steps
  'takeover-step': takeoverSteps,
  'manager-at-work': managerAtWork,
  resync: resyncSlowsWrites,
  'client-waits': clientWaits,
  // symptoms
  'starts-nothing': startsNothing,
  'master-does-not-serve': masterDoesNotServe,
  'no-address': noAddress,
  'refused-connections': refusedConnections,
  'failed-writes': failedWrites,
  'unclosed-connection': unclosedConnection,
} satisfies Record<string, Rule>;

export type CauseId = keyof typeof rules;
