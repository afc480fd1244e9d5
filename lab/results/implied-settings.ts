import type { RunSummary } from './run-summary.ts';

type Settings = RunSummary['settings'];

/**
 * A setting with one of these values is not stored, so that new runs stay comparable with runs from before
 * the setting existed.
 */
export const impliedSettings: Settings = {
  system: 'debian-12',
  recommended: false,
  'heartbeat.dopd': false,
  'heartbeat.ipfail': false,
};

/**
 * Like `impliedSettings`, but each entry applies to only one stack and its variants. The stack is recognised
 * by the entry's key, which is a setting that no other stack has.
 */
const impliedByStack: Readonly<Record<string, Settings>> = {
  // pacemaker-centos7
  nfsserver: {
    'fencing.delay': 0,
    'corosync.bootDelay': false,
    'corosync.stopsWithPacemaker': false,
    portblock: false,
    nfsdcld: false,
    'nfs.version': '3',
  },
  'iscsi.ha': { 'heartbeat.media': 'eth' }, // heartbeat-etch-iscsi
  'vm.autostart': { 'heartbeat.media': 'eth' }, // heartbeat-lenny-vm
};

function impliedFor(settings: Settings): Settings {
  const stackSpecific = Object.entries(impliedByStack).find(([name]) => name in settings)?.[1];
  return { ...impliedSettings, ...stackSpecific };
}

export function withImplied(settings: Settings): Settings {
  return { ...impliedFor(settings), ...settings };
}

/**
 * Removes the settings that have their implied value. Keeps those that override recommended=on, e.g.
 * heartbeat.dopd=false, because a rerun would otherwise switch dopd on.
 */
export function withoutImplied(settings: Settings, recommended: Settings = {}): Settings {
  const implied = impliedFor(settings);
  return Object.fromEntries(
    Object.entries(settings).filter(
      ([name, value]) => implied[name] !== value || (recommended[name] ?? value) !== value,
    ),
  );
}
