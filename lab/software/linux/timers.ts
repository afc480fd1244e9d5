/**
 * Linux writes dirty pages back after 30 s, and looks for them every 5 s (vm.dirty_expire_centisecs,
 * dirty_writeback_centisecs).
 */
export const cachedMs = 35_000;

/**
 * Linux asks the old MAC address three times, a second apart, before it broadcasts a request (ucast_solicit
 * in arp(7)).
 */
export const probesMs = 4000;
export const unicastProbes = 3;
