/** The options of DRBD 8.4 that lab can add to a resource, by section. */
export const drbdSections = {
  net: [
    'protocol',
    'timeout',
    'ko-count',
    'ping-int',
    'ping-timeout',
    'after-sb-0pri',
    'after-sb-1pri',
    'after-sb-2pri',
  ],
  disk: ['fencing', 'on-io-error', 'disk-timeout', 'resync-rate', 'c-min-rate', 'c-max-rate'],
  handlers: ['fence-peer', 'unfence-peer'],
  startup: ['wfc-timeout', 'degr-wfc-timeout'],
};
