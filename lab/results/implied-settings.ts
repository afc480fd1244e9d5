import type { RunSummary } from './run-summary.ts';

type Settings = RunSummary['settings'];

/** Values with which a setting is left out: runs that are older than the setting do not have it either, and are of the same kind. */
export const impliedSettings: Settings = {
  system: 'debian-12',
  recommended: false,
  'heartbeat.dopd': false,
  'heartbeat.ipfail': false,
};

/**
 * The same for settings that other stacks have always had. The key is a setting that only this stack has, so that its variants are
 * recognised, too.
 */
const impliedBeside: Readonly<Record<string, Settings>> = {
  nfsserver: {
    'fencing.delay': 0,
    'corosync.bootDelay': false,
    'corosync.stopsWithPacemaker': false,
    portblock: false,
    nfsdcld: false,
    'nfs.version': '3',
  },
  'iscsi.ha': { 'heartbeat.media': 'eth' },
  'vm.autostart': { 'heartbeat.media': 'eth' },
};

function impliedFor(settings: Settings): Settings {
  const own = Object.entries(impliedBeside).find(([name]) => name in settings)?.[1];
  return { ...impliedSettings, ...own };
}

/** Adds the settings that were left out. */
export function withImplied(settings: Settings): Settings {
  return { ...impliedFor(settings), ...settings };
}

/** A value that overrules the advice stays, or a repeated run would follow the advice. */
export function withoutImplied(settings: Settings, advised: Settings = {}): Settings {
  const implied = impliedFor(settings);
  return Object.fromEntries(
    Object.entries(settings).filter(
      ([name, value]) => implied[name] !== value || (advised[name] ?? value) !== value,
    ),
  );
}
