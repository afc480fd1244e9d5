import type { Budget, Takeover, Settings } from '../../stack.ts';
import { sum } from '../delay.ts';

/** The mount options that decide how long an NFS client waits for an unresponsive server (nfs(5)). */
export interface NfsTimeouts {
  /** How long the client waits for an answer before it retries. */
  timeoSeconds: number;
  /** How often the client retries before it considers the server unreachable. */
  retrans: number;
  /**
   * timeo × (retrans + 1): a soft mount then fails the operation, and TCP gives the connection up
   * (TCP_USER_TIMEOUT).
   */
  givesUpSeconds: number;
  soft: boolean;
}

/** Defaults over TCP (nfs(5)). */
const tcpDefaults = { timeo: 600, retrans: 2 };
/** Linux silently caps timeo at this value (NFS_MAX_TCP_TIMEOUT). */
export const maxTimeo = 6000;
/**
 * Reads the timeouts from mount options. If an option is given twice, the last value wins, as in mount(8).
 */
export function nfsTimeouts(mountOptions: string): NfsTimeouts {
  const options = parseOptions(mountOptions);
  const timeoSeconds = Number(options.get('timeo') ?? tcpDefaults.timeo) / 10;
  const retrans = Number(options.get('retrans') ?? tcpDefaults.retrans);
  return {
    timeoSeconds,
    retrans,
    givesUpSeconds: timeoSeconds * (retrans + 1),
    soft: options.has('soft') || options.has('softerr'),
  };
}

/** Returns `timeo` of the clients in tenths of a second; undefined if the settings have no NFS mount. */
export function timeoOf(settings: Settings): number | undefined {
  return 'nfs.mountOptions' in settings ? effectiveTimeoOf(settings) : undefined;
}

/** Like `timeoOf`, but with the default if the settings do not show the mount. */
export function effectiveTimeoOf(settings: Settings): number {
  const options = parseOptions(String(settings['nfs.mountOptions'] ?? ''));
  return Number(options.get('timeo') ?? tcpDefaults.timeo);
}

/** Returns the value of each option by name; '' for an option without one. */
export function parseOptions(mountOptions: string): Map<string, string> {
  const pairs = mountOptions.split(',').map((word) => word.split('='));
  return new Map(pairs.map(([name = '', value = '']) => [name, value]));
}

/**
 * First delay of the kernel's RPC client after a connection was refused (net/sunrpc/xprtsock.c,
 * XS_TCP_INIT_REEST_TO).
 */
export const refusedSeconds = 3;
/** TCP's maximum retransmission timeout (TCP_RTO_MAX). */
const maxRtoSeconds = 120;
/**
 * TCP's initial retransmission timeout: 0.2 s (TCP_RTO_MIN) plus the round-trip time. No run has shown more
 * than 0.23 s.
 */
const initialRtoSeconds = { least: 0.2, most: 0.235 };
/**
 * Time allowed for reconnecting after a planned stop closes the connections. Clients retry every 3 s; runs
 * took up to 6 s.
 */
const afterCloseSeconds = 10;
/**
 * Longest time between two attempts of a client during a grace period (fs/nfs/nfs4proc.c,
 * NFS4_POLL_RETRY_MAX).
 */
export const graceRetrySeconds = 15;

/** How long an NFSv4 server keeps the state of its clients: the lease time and the grace period. */
export interface NfsTimes {
  leaseSeconds: number;
  graceSeconds: number;
}

export interface NfsMount {
  options: string;
  /** The server's lease and grace times; absent for NFSv3. */
  nfs4Times?: NfsTimes | undefined;
  /**
   * Set if the new active server resets the clients' connections (portblock), so that they reconnect at once.
   */
  resetsTcp?: boolean;
  /**
   * Set if the new active server has the list of clients (nfsdcld), and so ends its grace period when all
   * have reconnected.
   */
  graceEndsEarly?: boolean;
}

/**
 * Returns the longest time that NFS clients add to a stall after the service was unavailable for
 * `downtimeSeconds`.
 */
export function nfsClientTerms(
  downtimeSeconds: number,
  mount: NfsMount,
  cause: Takeover['cause'],
): Budget['terms'] {
  // The grace period starts with nfsd and overlaps with reconnecting, so for NFSv4 each budget term covers
  // all three phases.
  const phases = mount.nfs4Times === undefined ? ['reconnect'] : ['reconnect', 'grace', 'resume'];
  const reconnect = [cause === 'planned' ? afterClose : retransmission(downtimeSeconds, mount), refused];
  return [
    ...reconnect,
    ...(mount.nfs4Times === undefined ? [] : graceTerms(mount.nfs4Times, sum(reconnect))),
  ].map((term) => ({ ...term, phases }));
}

/** Returns the longest delay that clients are expected to add to a stall. */
export function expectedNfsSeconds(
  downtimeSeconds: number,
  mount: NfsMount,
  cause: Takeover['cause'],
): number {
  const { resetsTcp = false, graceEndsEarly = false, nfs4Times } = mount;
  const terms = nfsClientTerms(downtimeSeconds, mount, cause);
  if (nfs4Times !== undefined && !graceEndsEarly) return sum(terms);
  return resetsTcp ? refusedSeconds : sum(terms.filter(({ name }) => name !== 'grace'));
}

const afterClose = {
  name: 'retries of the clients',
  seconds: afterCloseSeconds,
  from: 'allowance: the server closes its connections before it stops, and the clients try again every 3 s',
};

const refused = {
  name: 'refused connections',
  seconds: refusedSeconds,
  from: 'the client waits this long after a refused connection, because the address is up before the NFS server',
};

/**
 * Returns the longer of two waits: for the answer to a lost request, and for the next retransmission of TCP.
 */
function retransmission(downtimeSeconds: number, { options, nfs4Times }: NfsMount): Budget['terms'][number] {
  const { timeoSeconds, retrans, givesUpSeconds } = nfsTimeouts(options);
  const renewalSeconds = nfs4Times === undefined ? Infinity : (2 / 3) * nfs4Times.leaseSeconds;
  const replyTimeoutSeconds = Math.min(timeoSeconds, renewalSeconds);
  const reconnects = givesUpSeconds < downtimeSeconds;
  const backoffSeconds = Math.min(
    reconnects ? downtimeSeconds - givesUpSeconds : downtimeSeconds,
    maxRtoSeconds,
    latestRetrySeconds(downtimeSeconds) - downtimeSeconds,
  );
  if (replyTimeoutSeconds - downtimeSeconds > backoffSeconds)
    return {
      name: 'timeout of the clients',
      seconds: replyTimeoutSeconds - downtimeSeconds,
      from:
        nfs4Times === undefined
          ? `timeo: if the failed server had already received a request, the client repeats it only after ${timeoSeconds} s`
          : `the client does not repeat a request that the failed server had received (RFC 8881, 2.9.2); it notices the failure when it renews its lease, after two thirds of nfs.leaseTime=${nfs4Times.leaseSeconds}, or by TCP keep-alive, after timeo (${timeoSeconds} s)`,
    };
  return {
    name: 'back-off of the clients',
    seconds: backoffSeconds,
    from:
      'TCP doubles the time between retries, so the next one can take as long as the outage so far, but at most 120 s (TCP_RTO_MAX)' +
      (reconnects
        ? `; the client opens a new connection after timeo × (retrans + 1) = ${timeoSeconds} s × ${retrans + 1}`
        : ''),
  };
}

/**
 * Returns the latest time of a client's next TCP retransmission, counted from the start of the outage. The
 * timeout doubles each time.
 */
function latestRetrySeconds(downtimeSeconds: number): number {
  let rtoMultiple = 1;
  while (rtoMultiple * initialRtoSeconds.least < downtimeSeconds) rtoMultiple = 2 * rtoMultiple + 1;
  return rtoMultiple * initialRtoSeconds.most;
}

function graceTerms({ graceSeconds }: NfsTimes, reconnectSeconds: number): Budget['terms'] {
  return [
    {
      name: 'grace',
      seconds: Math.max(0, graceSeconds - reconnectSeconds),
      from: `nfs.graceTime=${graceSeconds}, minus the time that the clients take to reconnect; the grace period ends when all of them have reclaimed their state`,
    },
    {
      name: 'another try',
      seconds: graceRetrySeconds,
      from: 'a client that was refused during the grace period retries at growing intervals of at most 15 s',
    },
  ];
}

/**
 * Descriptions of the timers that can make an NFS client retry. Reports show one next to the `reconnect`
 * phase.
 */
export const clientTimers = {
  backOff: 'TCP backoff',
  retransmission: 'TCP backoff; see docs/guides/portblock.md',
  despitePortblock: 'TCP backoff; portblock did not reset this connection',
  connecting: 'TCP backoff for a new connection',
  refused: 'a fixed pause of 3 s after a refused connection',
  resentAfterTimeo: (timeo: string) => `timeo=${timeo}: the request arrived, but got no answer`,
  reconnectedAfterTimeo: (timeo: string) => `timeo=${timeo} and retrans: the client opened a new connection`,
} as const;

/** What ends the phase `reconnect` when portblock is used. */
export const resetByServer = 'the new server, which resets the TCP connections of the clients';
