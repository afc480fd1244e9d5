import type { Advice, RunRecord } from './record.ts';

type Settings = RunRecord['settings'];

/** A better value of a setting, and what it puts at risk. */
export interface Tuning extends Pick<Advice, 'risk' | 'source'> {
  setting: string;
  from: string;
  to: string;
  /** Why clients waited with the present value. */
  reason: string;
  /** For `lab scenario`: the setting, and others that have to change with it, as `deadtime=5`. */
  set: readonly string[];
}

/** A change that makes the cluster declare a silent server dead sooner. */
export interface Detection extends Tuning {
  /** The shortest and longest detection time with the new value. The time varies with how recent the last heartbeat was. */
  leastSeconds: number;
  mostSeconds: number;
  /** The longest detection time with the present value. */
  presentSeconds: number;
}

/** Below this, heartbeat often declares a busy server dead. */
const leastDeadtime = 4;
/** In our runs, heartbeat declared a server dead up to this long after deadtime. */
const noticedSeconds = 1;
/** The default of Corosync before release 3.1. */
const leastTokenMs = 1000;
/** After the token timeout, Corosync waits for `consensus`, which defaults to this multiple of `token` (corosync.conf(5)). */
const consensusPerToken = 1.2;
const detectionPerToken = 1 + consensusPerToken;
/** Token transmissions per token timeout: token_retransmits_before_loss_const (4) plus 0.2 (exec/totemconfig.c). */
const sendsPerToken = 4.2;

export const consensusMs = (tokenMs: number): number => Math.round(consensusPerToken * tokenMs);
export const tokenRetransmitMs = (tokenMs: number): number => Math.floor(tokenMs / sendsPerToken);

const undetected = 'nobody took over until the lost server was declared dead';

/** Returns the shorter detection times that the settings allow, least risky first; empty if detection is already fast. */
export function shorterDetections(settings: Settings): Detection[] {
  const { deadtime, token } = settings;
  // The settings of a twin do not show whether its fencing works.
  const mayFence = Object.keys(settings).some((name) => /^(?:fence|sbd)\./.test(name));
  const guard =
    settings['fencing'] === 'host'
      ? 'it is then switched off and on'
      : mayFence
        ? 'it is then fenced, if your cluster fences, or else both servers can be active'
        : 'without fencing, both servers are then active';
  const risk = (seconds: number): string =>
    `a server that is too busy to send a heartbeat for ${seconds} s is declared dead; ${guard}`;
  if (typeof deadtime === 'number') {
    const keepalive = numberOf(settings['keepalive']);
    const warntime = numberOf(settings['warntime']);
    return [
      { to: Math.ceil(deadtime / 2), every: keepalive },
      { to: leastDeadtime, every: Math.min(keepalive, 1) },
    ]
      .filter(({ to, every }) => to >= leastDeadtime && to < deadtime && to > 2 * every)
      .map(({ to, every }) => ({
        setting: 'deadtime',
        from: String(deadtime),
        to: String(to),
        set: [
          `deadtime=${to}`,
          ...(every === keepalive ? [] : [`keepalive=${every}`]),
          // 0 means half of deadtime.
          ...(warntime >= to ? ['warntime=0'] : []),
        ],
        leastSeconds: to - every + noticedSeconds,
        mostSeconds: to + noticedSeconds,
        presentSeconds: deadtime + noticedSeconds,
        risk: risk(to),
        reason: undetected,
        source: 'the sample ha.cf of heartbeat, deadtime',
      }));
  }
  if (typeof token !== 'number') return [];
  return [Math.round(token / 2), leastTokenMs]
    .filter((to) => to >= leastTokenMs && to < token)
    .map((to) => ({
      setting: 'token',
      from: String(token),
      to: String(to),
      set: [`token=${to}`, ...('consensus' in settings ? [`consensus=${consensusMs(to)}`] : [])],
      leastSeconds: ((detectionPerToken - 1 / sendsPerToken) * to) / 1000,
      mostSeconds: (detectionPerToken * to) / 1000,
      presentSeconds: Math.max(detectionPerToken * token, token + numberOf(settings['consensus'])) / 1000,
      risk: risk(to / 1000),
      reason: undetected,
      source: 'corosync.conf(5), token and consensus',
    }));
}

/** Returns how to avoid a failback; undefined if the service stays where it is. */
export function noFailback(settings: Settings): Tuning | undefined {
  if (settings['autoFailback'] !== true) return undefined;
  return {
    setting: 'autoFailback',
    from: 'on',
    to: 'off',
    set: ['autoFailback=off'],
    reason: 'the service moved back when its first server returned',
    risk: 'the service stays on the second server until you move it',
    source: 'ha.cf of heartbeat, auto_failback',
  };
}

/** Clients need some time to return and reclaim their locks. */
const shortGraceSeconds = 30;

/** Returns a shorter grace period of the NFS server; undefined if it is short already. */
export function shorterGrace(settings: Settings): Tuning | undefined {
  const graceSeconds = settings['nfs.graceTime'];
  if (typeof graceSeconds !== 'number' || graceSeconds <= shortGraceSeconds) return undefined;
  // The grace period may not be shorter than the lease.
  const lease = numberOf(settings['nfs.leaseTime']) > shortGraceSeconds;
  return {
    setting: 'nfs.graceTime',
    from: String(graceSeconds),
    to: String(shortGraceSeconds),
    set: [`nfs.graceTime=${shortGraceSeconds}`, ...(lease ? [`nfs.leaseTime=${shortGraceSeconds}`] : [])],
    reason: 'the NFS server gave no new locks after each start',
    risk: `a client that returns later than ${shortGraceSeconds} s after the failover loses its locks`,
    source: 'RFC 8881, 8.4.2',
  };
}

/** Returns the version of NFS whose grace period ends early; undefined if the clients use NFSv4 or the stack has no such choice. */
export function newerNfs(settings: Settings): Tuning | undefined {
  if (settings['nfs.version'] !== '3') return undefined;
  return {
    setting: 'nfs.version',
    from: '3',
    to: '4.2',
    set: ['nfs.version=4.2'],
    reason: 'an NFSv3 server cannot tell when all clients have reclaimed their locks',
    risk: 'if one client does not return, the others cannot open files until the grace period is over',
    source: 'RFC 8881, 8.4.2.1',
  };
}

/** Advises starting the address after the export; undefined if clients already cannot reach a server that lacks the export. */
export function addressLast(settings: Settings): Tuning | undefined {
  if (settings['order'] !== 'article' || settings['nfsserver'] === 'cloned' || settings['portblock'] === true)
    return undefined;
  return {
    setting: 'order',
    from: 'article',
    to: 'export-before-address',
    set: ['order=export-before-address'],
    reason: 'writes failed with EACCES, because the address starts before the export and stops after it',
    risk: 'the stall is longer, because clients wait for the back-off of TCP, and a soft mount may give up',
    source: 'SUSE, Highly Available NFS Storage with DRBD and Pacemaker',
  };
}

/** Returns `timeo` of the clients in tenths of a second; undefined if they do not mount NFS. */
export function timeoOf(settings: Settings): number | undefined {
  const options = settings['nfs.mountOptions'];
  return typeof options === 'string' ? Number(/(?:^|,)timeo=(\d+)/.exec(options)?.[1] ?? 600) : undefined;
}

const shortTimeoSeconds = 10;

/** Advises a shorter `timeo`, and lists the times at which an NFS client would then retransmit a request. */
export function soonerRepeated(
  settings: Settings,
): (Tuning & { timeoSeconds: number; repeatedAfterSeconds: number[] }) | undefined {
  const timeo = timeoOf(settings) ?? 0;
  if (timeo <= 10 * shortTimeoSeconds) return undefined;
  const options = String(settings['nfs.mountOptions']);
  const others = options.split(',').filter((option) => option !== '' && !option.startsWith('timeo='));
  const to = String(10 * shortTimeoSeconds);
  return {
    setting: 'timeo',
    from: String(timeo),
    to,
    set: [`nfs.mountOptions=${[...others, `timeo=${to}`].join(',')}`],
    timeoSeconds: timeo / 10,
    repeatedAfterSeconds: repetitions(others, timeo / 10 / shortTimeoSeconds).map(
      (times) => times * shortTimeoSeconds,
    ),
    reason: 'the client did not repeat its request sooner',
    risk: 'a slow server gets requests twice, and a soft mount fails sooner',
    source: 'nfs(5), timeo',
  };
}

/**
 * Returns the times at which a client retransmits a request, in multiples of timeo, up to `most`. Each pause is one timeo longer than the
 * last, until (retrans + 1) × timeo has passed. Then a hard mount starts over and a soft mount gives up (net/sunrpc/xprt.c).
 */
function repetitions(options: readonly string[], most: number): number[] {
  const retrans = Number(options.findLast((option) => option.startsWith('retrans='))?.split('=')[1] ?? 2);
  const isSoft = options.findLast((option) => /^(?:hard|soft|softerr)$/.test(option))?.startsWith('soft');
  const times: number[] = [];
  for (let at = 1, pause = 1, begun = 0; at <= most; at += pause) {
    const isMajor = at - begun > retrans;
    if (isMajor && isSoft === true) break;
    times.push(at);
    [pause, begun] = isMajor ? [1, at] : [pause + 1, begun];
  }
  return times;
}

function numberOf(value: Settings[string] | undefined): number {
  return typeof value === 'number' ? value : 0;
}
