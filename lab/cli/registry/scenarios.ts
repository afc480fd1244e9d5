import { bothDisksFail } from '../../../scenarios/both-disks-fail.ts';
import { bothServersDown } from '../../../scenarios/both-servers-down.ts';
import { busyMountScenario } from '../../../scenarios/busy-mount.ts';
import { clientReboot } from '../../../scenarios/client-reboot.ts';
import { clockJumpScenario } from '../../../scenarios/clock-jump.ts';
import { clusterLinkCut } from '../../../scenarios/cluster-link-cut.ts';
import { cpuLimitScenario } from '../../../scenarios/cpu-limit.ts';
import { cutWhileBooting } from '../../../scenarios/cut-while-booting.ts';
import { degradedBoot } from '../../../scenarios/degraded-boot.ts';
import { diskErrorScenario } from '../../../scenarios/disk-error.ts';
import { diskFullScenario } from '../../../scenarios/disk-full.ts';
import { diskHang } from '../../../scenarios/disk-hang.ts';
import { diskStallScenario } from '../../../scenarios/disk-stall.ts';
import { fenceDeviceFails } from '../../../scenarios/fence-device-fails.ts';
import { fencingRace } from '../../../scenarios/fencing-race.ts';
import { flappingLink } from '../../../scenarios/flapping-link.ts';
import { freezeAndThaw } from '../../../scenarios/freeze-and-thaw.ts';
import { gracefulStop } from '../../../scenarios/graceful-stop.ts';
import { hardHalt } from '../../../scenarios/hard-halt.ts';
import { interfaceDownScenario } from '../../../scenarios/interface-down.ts';
import { killDaemonScenarios } from '../../../scenarios/kill-daemon.ts';
import { largeFramesScenario } from '../../../scenarios/large-frames.ts';
import { linkFlap } from '../../../scenarios/link-flap.ts';
import { lossyReplication } from '../../../scenarios/lossy-replication.ts';
import { maintenance } from '../../../scenarios/maintenance.ts';
import { memoryPressureScenario } from '../../../scenarios/memory-pressure.ts';
import { minorityCut } from '../../../scenarios/minority-cut.ts';
import { mixedVersions } from '../../../scenarios/mixed-versions.ts';
import { oneLinkCut } from '../../../scenarios/one-link-cut.ts';
import { oneWayCut } from '../../../scenarios/one-way-cut.ts';
import { plannedSwitchover } from '../../../scenarios/planned-switchover.ts';
import { powerCut } from '../../../scenarios/power-cut.ts';
import { quorumDeviceLoss } from '../../../scenarios/quorum-device-loss.ts';
import { rebootScenario } from '../../../scenarios/reboot.ts';
import { rejoin } from '../../../scenarios/rejoin.ts';
import { replacedMachine } from '../../../scenarios/replaced-machine.ts';
import { replicationCut } from '../../../scenarios/replication-cut.ts';
import { resyncUnderLoad } from '../../../scenarios/resync-under-load.ts';
import { rollingReboot } from '../../../scenarios/rolling-reboot.ts';
import { sbdDiskLoss } from '../../../scenarios/sbd-disk-loss.ts';
import { secondFailure } from '../../../scenarios/second-failure.ts';
import { serviceCableCut } from '../../../scenarios/service-cable-cut.ts';
import { shortPause } from '../../../scenarios/short-pause.ts';
import { slowDiskScenario } from '../../../scenarios/slow-disk.ts';
import { slowReplication } from '../../../scenarios/slow-replication.ts';
import { splitBrain } from '../../../scenarios/split-brain.ts';
import { staleStandby } from '../../../scenarios/stale-standby.ts';
import { standbyDiskStall } from '../../../scenarios/standby-disk-stall.ts';
import { standbyLoss } from '../../../scenarios/standby-loss.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { named, nearest } from '../../util/input/did-you-mean.ts';
import type { Scenario } from '../../scenario.ts';
import { scenariosByFault } from './scenarios-by-fault.ts';

export const scenarios: readonly Scenario[] = [
  hardHalt,
  powerCut,
  gracefulStop,
  rebootScenario,
  plannedSwitchover,
  standbyLoss,
  rejoin,
  serviceCableCut,
  linkFlap,
  shortPause,
  flappingLink,
  replicationCut,
  slowReplication,
  lossyReplication,
  resyncUnderLoad,
  clusterLinkCut,
  fencingRace,
  splitBrain,
  oneWayCut,
  freezeAndThaw,
  ...killDaemonScenarios,
  diskErrorScenario,
  diskStallScenario,
  diskHang,
  diskFullScenario,
  memoryPressureScenario,
  clockJumpScenario,
  bothServersDown,
  degradedBoot,
  staleStandby,
  clientReboot,
  replacedMachine,
  interfaceDownScenario,
  cutWhileBooting,
  bothDisksFail,
  oneLinkCut,
  minorityCut,
  quorumDeviceLoss,
  fenceDeviceFails,
  sbdDiskLoss,
  busyMountScenario,
  standbyDiskStall,
  slowDiskScenario,
  cpuLimitScenario,
  largeFramesScenario,
  maintenance,
  rollingReboot,
  mixedVersions,
  secondFailure,
];

/** @throws UsageError for an unknown name, suggesting similar names, and the scenarios of a fault of that name */
export function scenarioNamed(name: string): Scenario {
  const injecting = scenariosByFault.get(name);
  if (injecting === undefined) return named('scenario', name, scenarios);
  const others = scenarios.map((each) => each.name).filter((each) => !injecting.includes(each));
  const similar = nearest(name, others);
  const ofFault = `${name} is a fault; it is injected by ${injecting.join(', ')}`;
  throw new UsageError(
    `unknown scenario ${inQuotes(name)}`,
    similar.length === 0 ? ofFault : `${ofFault}; similar names: ${similar.join(', ')}`,
  );
}
