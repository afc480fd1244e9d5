import type { Settings } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { Timer } from '../delay.ts';

/**
 * After the token timeout, Corosync waits for `consensus`, which defaults to this multiple of `token`
 * (corosync.conf(5)).
 */
export const consensusPerToken = 1.2;
/**
 * Corosync resends the token every `token` / 4.2, where 4.2 is token_retransmits_before_loss_const + 0.2
 * (exec/totemconfig.c).
 */
export const sendsPerToken = 4.2;

export const consensusMs = (tokenMs: number): number => Math.round(consensusPerToken * tokenMs);
export const tokenRetransmitMs = (tokenMs: number): number => Math.floor(tokenMs / sendsPerToken);

/** The default token timeout since Corosync 3.1. */
export const defaultTokenMs = 3000;

/** Each node after the second adds this to the token timeout (corosync.conf(5)). */
const defaultTokenCoefficientMs = 650;

/** Returns the time that Corosync adds to the token timeout in a cluster of this size. */
export function furtherTokenMsOf(nodeCount: number, settings: Settings): number {
  return Math.max(0, nodeCount - 2) * Number(settings['token_coefficient'] ?? defaultTokenCoefficientMs);
}

/** knet_ping_interval, knet_ping_timeout and knet_pong_count of a link, if corosync.conf sets them. */
export interface LinkOptions {
  intervalMs?: number | undefined;
  timeoutMs?: number | undefined;
  pongCount?: number | undefined;
}

/** Returns the pings of a link after a fresh start (exec/totemconfig.c, calc_knet_ping_timers). */
export function pingsOf(
  tokenMs: number,
  { intervalMs, timeoutMs, pongCount = 2 }: LinkOptions,
): Record<keyof LinkOptions, number> {
  return {
    intervalMs: intervalMs ?? Math.floor(tokenMs / (2 * pongCount)),
    timeoutMs: timeoutMs ?? Math.floor(tokenMs / pongCount),
    pongCount,
  };
}

/** What the detection of a lost server depends on, in addition to the settings. */
export interface MembershipOptions {
  /**
   * The time that Corosync adds to the token timeout in clusters of more than two nodes (token_coefficient).
   */
  furtherTokenMs?: number;
  /** What each link sets for knet's pings (default: nothing). */
  links?: readonly LinkOptions[];
  /** How long a quorum device may take to vote after a change. */
  voteMs?: number;
}
/**
 * Returns how long Corosync needs to declare a silent server lost: the token timeout plus the consensus time.
 */
export function detectionMs(settings: Settings, { furtherTokenMs = 0 }: MembershipOptions = {}): number {
  const token = numberSetting(settings, 'token') + furtherTokenMs;
  return token + Number(settings['consensus'] ?? consensusMs(token));
}

/** The reverse of `detectionMs`: returns the time that Corosync adds to the token timeout. */
export function furtherTokenMsWithin(settings: Settings, untilLostMs: number): number {
  const { consensus } = settings;
  const tokenMs =
    consensus === undefined ? untilLostMs / (1 + consensusPerToken) : untilLostMs - Number(consensus);
  return Math.max(0, Math.round(tokenMs) - numberSetting(settings, 'token'));
}

/** The threads of libknet look at their timers this often (KNET_THREADS_TIMERES). */
const knetTickMs = 200;
/** The default of `join`, the time between two attempts to form a membership. */
const defaultJoinMs = 50;

/**
 * Returns the longest pause of a server that does not get it declared lost.
 *
 * The peer waits for token and consensus, counted from the last token, which may be a whole round old. By then
 * the servers must have exchanged a join message, which needs a link that is up on both sides:
 *
 * - Each side takes its links down when an answer to its pings is overdue; the paused one does so as it wakes
 *   (libknet, _handle_check_each).
 * - A link is up again after `knet_pong_count` + 1 answers, and each ping waits for a tick.
 * - If the pause has interrupted the discovery of its MTU, that takes one more tick (threads_pmtud.c).
 */
export function survivedPauseMs(settings: Settings, options: MembershipOptions = {}): number {
  const { furtherTokenMs = 0, links = [{}] } = options;
  const tokenMs = numberSetting(settings, 'token') + furtherTokenMs;
  const linksUpMs = links
    .map((link) => pingsOf(tokenMs, link))
    .map(({ intervalMs, pongCount }) => (pongCount + 1) * (intervalMs + knetTickMs) + knetTickMs);
  const joinMs = Number(settings['join'] ?? defaultJoinMs);
  return detectionMs(settings, options) - roundMsOf(settings, tokenMs) - Math.max(...linksUpMs) - joinMs;
}

/** Returns the longest time between two tokens. */
function roundMsOf(settings: Settings, tokenMs: number): number {
  const sends = Number(settings['token_retransmits_before_loss_const'] ?? 4) + 0.2;
  const retransmitMs = Number(settings['token_retransmit'] ?? Math.floor(tokenMs / sends));
  return Math.max(retransmitMs, Number(settings['hold'] ?? 0));
}

export function detectionTimer(settings: Settings, options: MembershipOptions): Timer {
  const token = numberSetting(settings, 'token');
  const ms = detectionMs(settings, options);
  const roundSeconds = tokenRetransmitMs(token) / 1000;
  const silence = `token=${token}: Corosync forms a new membership after this silence`;
  const consensus = `${'consensus' in settings ? 'consensus' : '1.2 times the token'}: Corosync waits this long for the lost server to join (corosync.conf(5))`;
  return {
    name: 'token and consensus',
    phase: 'detect',
    leastSeconds: ms / 1000 - roundSeconds,
    mostSeconds: ms / 1000,
    from: `token=${token} counts from the last token, which was sent up to ${roundSeconds.toFixed(1)} s before the fault; ${'consensus' in settings ? `consensus=${String(settings['consensus'])} follows` : 'the consensus time is 1.2 times as long'}`,
    allowed: [
      { name: 'token', seconds: token / 1000, from: silence },
      { name: 'consensus', seconds: (ms - token) / 1000, from: consensus },
    ],
  };
}

export function voteTimer(voteMs: number): Timer {
  return {
    name: 'quorum device',
    phase: 'detect',
    leastSeconds: 0,
    mostSeconds: voteMs / 1000,
    from: 'sync_timeout: Corosync waits for the quorum device, which must also notice that the server is gone',
  };
}

/** The defaults of corosync-qdevice(8). */
export const quorumDeviceDefaults = { timeout: 10_000, sync_timeout: 30_000 };
