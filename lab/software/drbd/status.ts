/** What /proc/drbd of DRBD 8.4 shows in the situations for which scenarios wait. */
export const drbdShows = {
  anyState: /cs:/,
  /** On a standby that has found the active server. */
  activePeer: /ro:Secondary\/Primary/,
  peerWithoutDisk: /ds:UpToDate\/(Diskless|Failed)/,
  refusedPeer: /cs:StandAlone/,
};
