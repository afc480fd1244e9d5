import type { Settings } from '../../stack.ts';

/** The defaults of drbd.conf(5). `timeout` and `ping-timeout` count tenths of a second. */
export const drbdDefaults = { 'ko-count': 7, timeout: 60, 'ping-int': 10, 'ping-timeout': 5 };
export type DrbdTimer = keyof typeof drbdDefaults;

export const drbdTimerOf = (settings: Settings, name: DrbdTimer): number =>
  Number(settings[`drbd.${name}`] ?? drbdDefaults[name]);

/** Returns how long a primary waits for a silent peer. */
export const silenceMsOf = (settings: Settings): number =>
  1000 * drbdTimerOf(settings, 'ping-int') + 100 * drbdTimerOf(settings, 'ping-timeout');

/** How long a primary waits for a silent peer by default. */
export const drbdSilenceMs = silenceMsOf({});

export const requestTimeoutMsOf = (settings: Settings): number => 100 * drbdTimerOf(settings, 'timeout');

/**
 * Returns how long a primary waits for a peer that does not complete a write. DRBD checks its requests once
 * per `timeout`, so it may wait for one more than `ko-count`.
 */
export const slowPeerMsOf = (settings: Settings): number =>
  requestTimeoutMsOf(settings) * (drbdTimerOf(settings, 'ko-count') + 1);

/** Default rate of a resync, in MiB/s (250 KiB/s in DRBD 8.3 and 8.4, drbd.conf(5)). */
export const drbdDefaultResyncMib = 0.25;
