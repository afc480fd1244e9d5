/**
 * How long a Primary waits for a silent peer: the default ping-int of 10 s plus ping-timeout of 0.5 s
 * (drbd.conf-8.4(5)).
 */
export const drbdSilenceMs = 10_500;
/** Default rate of a resync, in MiB/s (250 KiB/s in DRBD 8.3 and 8.4, drbd.conf(5)). */
export const drbdDefaultResyncMib = 0.25;
