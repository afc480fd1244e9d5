import type { Advice, RunRecord } from '../record.ts';

type Settings = RunRecord['settings'];

/** A suggested value for a setting, and the risk of using it. */
export interface Tuning extends Pick<Advice, 'risk' | 'source'> {
  setting: string;
  from: string;
  to: string;
  /** Why clients waited with the present value. */
  reason: string;
  /** The `--set` arguments for this setting and any that must change with it, e.g. `deadtime=5`. */
  set: readonly string[];
}

/** A change that makes the cluster declare a silent server dead sooner. */
export interface Detection extends Tuning {
  /**
   * The shortest and longest detection time with the new value. The time varies with how recent the last
   * heartbeat was.
   */
  leastSeconds: number;
  mostSeconds: number;
  /** The longest detection time with the present value. */
  currentMostSeconds: number;
}

/** Describes a new value for a setting. `others` are the assignments that must go with it. */
function change(setting: string, from: string | number, to: string | number, others: string[] = []) {
  return { setting, from: String(from), to: String(to), set: [`${setting}=${to}`, ...others] };
}

/** Below this, heartbeat often declares a busy server dead. */
const minDeadtime = 4;
/** In our runs, heartbeat declared a server dead about this long after deadtime had expired. */
const detectionLagSeconds = 1;
/** The default of Corosync before release 3.1. */
const minTokenMs = 1000;
/**
 * After the token timeout, Corosync waits for `consensus`, which defaults to this multiple of `token`
 * (corosync.conf(5)).
 */
const consensusPerToken = 1.2;
const detectionPerToken = 1 + consensusPerToken;
/**
 * Corosync resends the token every `token` / 4.2, where 4.2 is token_retransmits_before_loss_const + 0.2
 * (exec/totemconfig.c).
 */
const sendsPerToken = 4.2;

export const consensusMs = (tokenMs: number): number => Math.round(consensusPerToken * tokenMs);
export const tokenRetransmitMs = (tokenMs: number): number => Math.floor(tokenMs / sendsPerToken);

const detectionReason = 'no server took over until the lost server was declared dead';

/**
 * Returns the shorter detection times that the settings allow, least risky first; empty if detection is
 * already fast.
 */
export function shorterDetections(settings: Settings): Detection[] {
  const { deadtime, token } = settings;
  // A twin's settings show that it has a fence device, but not whether fencing works. So the warning for a
  // twin names both outcomes.
  const mayFence = Object.keys(settings).some((name) => /^(?:fence|sbd)\./.test(name));
  const consequence =
    settings['fencing'] === 'host'
      ? 'it is then switched off and on'
      : mayFence
        ? 'it is then fenced, if your cluster fences, or else both servers can be active'
        : 'without fencing, both servers are then active';
  const risk = (seconds: number): string =>
    `a server that is too busy to send a heartbeat for ${seconds} s is declared dead; ${consequence}`;
  if (typeof deadtime === 'number') {
    const keepalive = numberOf(settings['keepalive']);
    const warntime = numberOf(settings['warntime']);
    const halved = { to: Math.ceil(deadtime / 2), newKeepalive: keepalive };
    const shortest = { to: minDeadtime, newKeepalive: Math.min(keepalive, 1) };
    // The new deadtime must span more than two heartbeats, so that one lost heartbeat does no harm.
    return (halved.to === shortest.to && keepalive <= 1 ? [halved] : [halved, shortest])
      .filter(({ to, newKeepalive }) => to >= minDeadtime && to < deadtime && to > 2 * newKeepalive)
      .map(({ to, newKeepalive }) => ({
        ...change('deadtime', deadtime, to, [
          ...(newKeepalive === keepalive ? [] : [`keepalive=${newKeepalive}`]),
          // Keep warntime below the new deadtime. The setting warntime=0 stands for half of deadtime.
          ...(warntime >= to ? ['warntime=0'] : []),
        ]),
        leastSeconds: to - newKeepalive + detectionLagSeconds,
        mostSeconds: to + detectionLagSeconds,
        currentMostSeconds: deadtime + detectionLagSeconds,
        risk: risk(to),
        reason: detectionReason,
        source: 'the sample ha.cf of heartbeat, deadtime',
      }));
  }
  if (typeof token !== 'number') return [];
  return [...new Set([Math.round(token / 2), minTokenMs])]
    .filter((to) => to >= minTokenMs && to < token)
    .map((to) => ({
      ...change('token', token, to, 'consensus' in settings ? [`consensus=${consensusMs(to)}`] : []),
      leastSeconds: ((detectionPerToken - 1 / sendsPerToken) * to) / 1000,
      mostSeconds: (detectionPerToken * to) / 1000,
      currentMostSeconds: Math.max(detectionPerToken * token, token + numberOf(settings['consensus'])) / 1000,
      risk: risk(to / 1000),
      reason: detectionReason,
      source: 'corosync.conf(5), token and consensus',
    }));
}

/** Advises turning off automatic failback; undefined if it is not on. */
export function noFailback(settings: Settings): Tuning | undefined {
  if (settings['autoFailback'] !== true) return undefined;
  return {
    ...change('autoFailback', 'on', 'off'),
    reason: 'the service moved back when its first server returned',
    risk: 'the service stays on the second server until you move it',
    source: 'ha.cf of heartbeat, auto_failback',
  };
}

/** The suggested grace period. It still leaves clients time to reconnect and reclaim their locks. */
const shortGraceSeconds = 30;

/** Returns a shorter grace period of the NFS server; undefined if it is short already. */
export function shorterGrace(settings: Settings): Tuning | undefined {
  const graceSeconds = settings['nfs.graceTime'];
  if (typeof graceSeconds !== 'number' || graceSeconds <= shortGraceSeconds) return undefined;
  // Shorten the lease too if necessary, because it must not exceed the grace period.
  const lease = numberOf(settings['nfs.leaseTime']) > shortGraceSeconds;
  const others = lease ? [`nfs.leaseTime=${shortGraceSeconds}`] : [];
  return {
    ...change('nfs.graceTime', graceSeconds, shortGraceSeconds, others),
    reason: 'the NFS server granted no new locks during its grace period',
    risk: `a client that returns later than ${shortGraceSeconds} s after the failover loses its locks`,
    source: 'RFC 8881, 8.4.2',
  };
}

/** Advises NFS 4.2, whose grace period can end early; undefined unless `nfs.version` is 3. */
export function newerNfs(settings: Settings): Tuning | undefined {
  if (settings['nfs.version'] !== '3') return undefined;
  return {
    ...change('nfs.version', '3', '4.2'),
    reason: 'an NFSv3 server cannot tell when all clients have reclaimed their locks',
    risk: 'if one client does not return, the others cannot open files until the grace period is over',
    source: 'RFC 8881, 8.4.2.1',
  };
}

/**
 * Advises starting the address after the export; undefined if the export is already there by the time clients
 * can connect.
 */
export function addressLast(settings: Settings): Tuning | undefined {
  if (settings['order'] !== 'article' || settings['nfsserver'] === 'cloned' || settings['portblock'] === true)
    return undefined;
  return {
    ...change('order', 'article', 'export-before-address'),
    reason: 'writes failed with EACCES, because the address starts before the export and stops after it',
    risk: 'the stall is longer, because clients wait for the back-off of TCP, and a soft mount may give up',
    source: 'SUSE, Highly Available NFS Storage with DRBD and Pacemaker',
  };
}

/** Returns `timeo` of the clients in tenths of a second; undefined if they do not mount NFS. */
export function timeoOf(settings: Settings): number | undefined {
  const options = settings['nfs.mountOptions'];
  return typeof options === 'string' ? Number(/^(?:.*,)?timeo=(\d+)/.exec(options)?.[1] ?? 600) : undefined;
}

const shortTimeoSeconds = 10;

/** Advises a shorter `timeo`, and lists the times at which an NFS client would then retransmit a request. */
export function timeoTuning(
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
    repeatedAfterSeconds: retransmissionTimes(others, shortTimeoSeconds, timeo / 10),
    reason: 'the client waited for timeo before resending its request',
    risk: 'a slow server gets requests twice, and a soft mount fails sooner',
    source: 'nfs(5), timeo',
  };
}

/**
 * Returns after how many seconds a client retransmits a request, up to `untilSeconds`. Each pause is one
 * timeo longer than the last, until the major timeout after (retrans + 1) × timeo. Then a hard mount starts
 * over and a soft mount gives up (net/sunrpc/xprt.c).
 */
function retransmissionTimes(
  options: readonly string[],
  timeoSeconds: number,
  untilSeconds: number,
): number[] {
  const retrans = Number(options.findLast((option) => option.startsWith('retrans='))?.split('=')[1] ?? 2);
  const isSoft = options.findLast((option) => /^(?:hard|soft|softerr)$/.test(option))?.startsWith('soft');
  const times: number[] = [];
  // `at` and `pause` are in units of timeo.
  for (let at = 1, pause = 1; at * timeoSeconds <= untilSeconds; at += pause) {
    const sinceMajorTimeout = at % (retrans + 1);
    if (sinceMajorTimeout === 0 && isSoft === true) break;
    times.push(at * timeoSeconds);
    pause = sinceMajorTimeout === 0 ? 1 : Math.min(pause + 1, retrans + 1 - sinceMajorTimeout);
  }
  return times;
}

function numberOf(value: Settings[string] | undefined): number {
  return typeof value === 'number' ? value : 0;
}
