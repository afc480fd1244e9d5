import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { clients } from '../cluster/machines.ts';
import { run, wait } from '../guest/steps.ts';
import type { NfsTimes } from '../../../lab/software/nfs/timers.ts';

export function nfsMountOptions(version: string, options: string): string {
  return [options, `vers=${version}`].filter((word) => word !== '').join(',');
}

/** Mounts the export on the clients with `command`, and waits until it responds. */
export function mountSteps(
  { clientMountPoint: folder, recordsFolder }: { clientMountPoint: string; recordsFolder: string },
  command: string,
  remark: { why?: string } = {},
): PlanStep[] {
  return [
    run(clients, 'Mount the export', [command], { ...remark, timeoutMs: 180_000 }),
    wait(
      clients,
      'the mount to respond',
      `ls -d ${folder}/${recordsFolder} && grep ' ${folder} nfs' /proc/mounts`,
    ),
  ];
}

export const defaultNfsTimes: NfsTimes = { leaseSeconds: 90, graceSeconds: 90 };

export function nfsTimes(settings: Settings): NfsTimes {
  return {
    leaseSeconds: numberSetting(settings, 'nfs.leaseTime'),
    graceSeconds: numberSetting(settings, 'nfs.graceTime'),
  };
}

/** Returns the lease and grace times, or undefined for NFSv3, which is stateless. */
export function nfs4TimesOf(settings: Settings): NfsTimes | undefined {
  return settings['nfs.version'] === '3' ? undefined : nfsTimes(settings);
}
