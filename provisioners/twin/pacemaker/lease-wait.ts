import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf } from '../../../lab/own-cluster/resources.ts';
import { isOn, placeText, secondsOf } from '../../../lab/own-cluster/source.ts';
import type { Ending } from '../../../lab/results/phases.ts';
import type { Budget, PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Layout } from '../layout/layout.ts';
import { fences } from './fence-devices.ts';
import { operationName } from '../../../lab/own-cluster/formats/cib/options.ts';

const settingOf = ({ id }: Resource): string => `${id}.wait_for_leasetime_on_stop`;

function waitingExports({ group }: Layout, settings: Settings): Resource[] {
  return group.filter((resource) => isOn(String(settings[settingOf(resource)])));
}

const stopOf = ({ id }: Resource): Ending[] => [
  ['resource-stopped', id],
  ['resource-failed', id],
];

/** On stop, the exportfs agent sleeps for the lease time plus this margin (ocf_heartbeat_exportfs). */
const beyondLeaseSeconds = 2;

/**
 * Returns the name of the setting with the resource's stop timeout, if the wait for the lease reaches that
 * timeout.
 */
function exceededTimeout({ id }: Resource, settings: Settings): string | undefined {
  const own = `${operationName(id, 'stop')}.timeout`;
  const name = own in settings ? own : 'op_defaults.timeout';
  const waitSeconds = numberSetting(settings, 'nfs.leaseTime') + beyondLeaseSeconds;
  return secondsOf(String(settings[name])) <= waitSeconds ? name : undefined;
}

/**
 * Returns the phases of an export with wait_for_leasetime_on_stop: first the wait for the NFSv4 lease, and
 * then the unmount, or fencing if the stop times out. If several exports would time out, the one listed last
 * is blamed, because a group stops it first.
 */
export function leasePhases(layout: Layout, { from, to }: Takeover, settings: Settings): PhaseMarker[] {
  const all = waitingExports(layout, settings);
  const waiting = all.findLast((each) => exceededTimeout(each, settings) !== undefined) ?? all[0];
  if (waiting === undefined) return [];
  const withValue = (name: string): string => `${name}=${String(settings[name] ?? '')}`;
  const setting = settingOf(waiting);
  const timeout = exceededTimeout(waiting, settings);
  const unexport = phase('unexport', {
    on: from,
    ends: stopOf(waiting),
    setting,
    governedBy: `${withValue(setting)}${timeout === undefined ? '' : `; the stop times out first, at ${withValue(timeout)}`}`,
    shorten: [
      {
        change: `${setting}=false: the export stops at once`,
        risk: 'if the NFS server keeps running, open files can keep the file system from being unmounted',
        source: 'ocf_heartbeat_exportfs(7)',
      },
    ],
  });
  if (timeout !== undefined)
    return fences(settings)
      ? [unexport, phase('fence', { on: to, about: from, governedBy: `the failed stop of ${waiting.id}` })]
      : [unexport];
  const files = layout.group.find((resource) => kindOf(resource) === 'filesystem');
  if (files === undefined) return [unexport];
  return [
    unexport,
    phase('unmount', { on: from, ends: stopOf(files), governedBy: `${files.type} (${placeText(files.at)})` }),
  ];
}

export function leaseTerms(layout: Layout, settings: Settings): Budget['terms'] {
  return waitingExports(layout, settings).map((resource) => ({
    name: 'lease',
    seconds: numberSetting(settings, 'nfs.leaseTime') + beyondLeaseSeconds,
    from: settingOf(resource),
    phases: ['unexport', 'unmount', 'fence'],
  }));
}
