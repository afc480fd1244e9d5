import type { RunSummary } from './run-summary.ts';

type Settings = RunSummary['settings'];

/** A setting with one of these values is not stored, so that new runs stay comparable with runs from before the setting existed. */
export const impliedSettings: Settings = {
  system: 'debian-12',
  recommended: false,
  'heartbeat.dopd': false,
  'heartbeat.ipfail': false,
};

/**
 * Implied settings for one stack only, because other stacks have always stored these settings. Each key is a setting that is unique to the
 * stack, which identifies the stack and its variants.
 */
const impliedByStack: Readonly<Record<string, Settings>> = {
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
  const own = Object.entries(impliedByStack).find(([name]) => name in settings)?.[1];
  return { ...impliedSettings, ...own };
}

/** Returns true if the files of a twin give a setting several values, and each file keeps its own. `settings` then has one of these values. */
export function keepsFileValues(settings: Settings, name: string): boolean {
  return `; ${String(settings['asWritten'])}; `.includes(`; ${name}=${String(settings[name])}; `);
}

/** Adds the settings that were left out. */
export function withImplied(settings: Settings): Settings {
  return { ...impliedFor(settings), ...settings };
}

/** Removes the implied settings. A setting that overrides a recommended value is kept; otherwise a rerun would use the recommendation. */
export function withoutImplied(settings: Settings, advised: Settings = {}): Settings {
  const implied = impliedFor(settings);
  return Object.fromEntries(
    Object.entries(settings).filter(
      ([name, value]) => implied[name] !== value || (advised[name] ?? value) !== value,
    ),
  );
}
