// Drop-ins for clusters with fencing: one delays Corosync at boot, the other stops it together with
// Pacemaker.
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { servers } from '../cluster/machines.ts';
import { onOffSetting } from '../../../lab/stack/setting-values.ts';
import { file, run } from '../guest/steps.ts';
import { detectionMs } from '../../../lab/software/corosync/timers.ts';

export const corosyncUnitSettings = (isOn: boolean): Setting[] => [
  onOffSetting(
    'corosync.bootDelay',
    'Whether Corosync waits after a boot until the other server has noticed the loss. If a fenced server is back sooner, ' +
      'Pacemaker can exit there and stay down.',
    isOn,
  ),
  onOffSetting(
    'corosync.stopsWithPacemaker',
    "Whether stopping Pacemaker also stops Corosync. Otherwise DRBD's fence-peer handler can delay the handover by 90 s.",
    isOn,
  ),
];

/** Returns how long a server must have been up before Corosync starts; 0 if corosync.bootDelay is off. */
export function bootDelaySeconds(values: Settings): number {
  return values['corosync.bootDelay'] === true ? Math.ceil(detectionMs(values) / 1000) + 1 : 0;
}

/**
 * Delays Corosync until the system has been up for `seconds`. This adds no delay to a slow boot or to a later
 * restart of Corosync.
 */
export function bootDelaySteps(seconds: number): PlanStep[] {
  if (seconds === 0) return [];
  const dropIn = `[Service]
ExecStartPre=/bin/sh -c 'IFS=. read up rest </proc/uptime; [ $$up -ge ${seconds} ] || sleep $$((${seconds} - up))'
TimeoutStartSec=${seconds + 90}
`;
  return [
    file(servers, '/etc/systemd/system/corosync.service.d/boot-delay.conf', dropIn, {
      why: 'A server that is back before token and consensus have passed hears of its own fencing. Pacemaker can then exit and stay down (Red Hat solution 5644441).',
    }),
    run(servers, 'Reload systemd', ['systemctl daemon-reload']),
  ];
}

/**
 * Stops Corosync whenever Pacemaker is stopped, as `pcs cluster stop` does. A restart of Pacemaker leaves it
 * running.
 */
export function stopTogetherSteps(values: Settings): PlanStep[] {
  if (values['corosync.stopsWithPacemaker'] !== true) return [];
  return [
    file(servers, '/etc/systemd/system/corosync.service.d/stop.conf', '[Unit]\nStopWhenUnneeded=yes\n', {
      why: 'If a server runs Corosync without Pacemaker, crm-fence-peer.sh on its peer waits 90 s for it to be fenced, and so do the clients.',
    }),
    run(servers, 'Let only Pacemaker start Corosync', ['systemctl disable corosync.service']),
  ];
}
