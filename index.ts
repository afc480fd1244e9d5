/**
 * Everything that a scenario or stack file of a user needs:
 * `import { reset, type Scenario } from 'failover-lab'`.
 */

export type { Check, Judgement } from './lab/check.ts';
export type { Fault, FaultContext, Proof } from './lab/fault.ts';
export type { Edition, Plan, PlanSection, PlanStep, SettingValue } from './lab/stack/plans/plan.ts';
export type { Topology } from './lab/machines/topology.ts';
export type { Capability, Lab } from './lab/provider.ts';
export type { FaultEffects } from './lab/results/events/fault-effects.ts';
export type { RunRecord } from './lab/results/record.ts';
export type {
  AwaitedEvent,
  AwaitedState,
  BasicStage,
  Look,
  PortableScenario,
  Scenario,
  Stage,
  WindowRequest,
} from './lab/scenario.ts';
export type { ClusterState, ServerState } from './lab/results/state/cluster-state.ts';
export type { Secrets, Setting, Settings, Stack } from './lab/stack.ts';
export type { ClusterModel } from './provisioners/model/cluster-model.ts';
export type { PlanContent } from './provisioners/model/plan.ts';

export { expectedLossStated } from './lab/checks/expected-loss-stated.ts';
export { faultsProven } from './lab/checks/faults-proven.ts';
export { locksKept } from './lab/checks/locks-kept.ts';
export { measurementSound } from './lab/checks/measurement-sound.ts';
export { neverTwoActive } from './lab/checks/never-two-active.ts';
export { noAcknowledgedWriteLost } from './lab/checks/no-acknowledged-write-lost.ts';
export { noFailedOperation } from './lab/checks/no-failed-operation.ts';
export { redundancyRestored } from './lab/checks/redundancy-restored.ts';
export { replicasIdentical } from './lab/checks/replicas-identical.ts';
export { serviceOnExpectedNode } from './lab/checks/service-on-expected-node.ts';
export { serviceStays } from './lab/checks/service-stays.ts';
export { stallWithinBudget } from './lab/checks/stall-within-budget.ts';
export { activeServerSurvives } from './lab/checks/active-server-survives.ts';
export { twoActiveSeen } from './lab/checks/two-active-seen.ts';

export { guestFault, type GuestFault } from './lab/faults/parts/guest-fault.ts';
export { busyDevice } from './lab/faults/busy-device.ts';
export { busyMount } from './lab/faults/busy-mount.ts';
export { clockJump } from './lab/faults/clock-jump.ts';
export { cpuLimit } from './lab/faults/cpu-limit.ts';
export { diskError } from './lab/faults/disk-error.ts';
export { diskFull } from './lab/faults/disk-full.ts';
export { diskStall } from './lab/faults/disk-stall.ts';
export { fenceDevice } from './lab/faults/fence-device.ts';
export { flap } from './lab/faults/flap.ts';
export { freeze } from './lab/faults/freeze.ts';
export { halt } from './lab/faults/halt.ts';
export { interfaceDown } from './lab/faults/interface-down.ts';
export { killDaemon } from './lab/faults/kill-daemon.ts';
export { largeFrames } from './lab/faults/large-frames.ts';
export { linkCut } from './lab/faults/link-cut.ts';
export { memoryPressure } from './lab/faults/memory-pressure.ts';
export { partition } from './lab/faults/partition.ts';
export { pause } from './lab/faults/pause.ts';
export { portCut } from './lab/faults/port-cut.ts';
export { powerOff } from './lab/faults/power-off.ts';
export { reboot } from './lab/faults/reboot.ts';
export { reset } from './lab/faults/reset.ts';
export { slowDisk } from './lab/faults/slow-disk.ts';
export { delayed, lossy, throttled } from './lab/faults/slow-link.ts';
export { stopService } from './lab/faults/stop-service.ts';

export { stackOf } from './provisioners/model/stack-of.ts';
export { phase } from './lab/stack/phase-marker.ts';
export { numberSetting, textSetting } from './lab/stack/settings.ts';
export { variantOf } from './lab/stack/variant.ts';
export { heartbeatEtchApache } from './provisioners/heartbeat-etch-apache.ts';
export { heartbeatEtchIscsi } from './provisioners/heartbeat-etch-iscsi.ts';
export { heartbeatLennyVm } from './provisioners/heartbeat-lenny-vm.ts';
export { heartbeatSarge } from './provisioners/heartbeat-sarge.ts';
export { pacemakerCentos7 } from './provisioners/pacemaker-centos7.ts';
export { pacemakerNfs } from './provisioners/pacemaker-nfs.ts';
