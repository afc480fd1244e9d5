import { combineJudgements, type Check, type Judgement } from '../check.ts';
import { isOwnClient, machineOf } from '../results/clients/own-client.ts';
import type { ClientResult, RunRecord, Load } from '../results/record.ts';
import { inSeconds, sum } from '../results/figures.ts';

/** The largest acceptable uncertainty of a clock, given that phases are reported in tenths of a second. */
const clockLimitMs = 50;
/**
 * A real cluster may be far away. That only blurs the phases, because a client times its stall by its own
 * clock.
 */
const remoteClockLimitMs = 250;
/**
 * The fraction of the writes before the first fault that may start more than one write interval late. Some
 * always do on an emulated machine, where a typical write takes nearly a whole interval.
 */
const lateShareLimit = 0.25;
/** No write may start later than this, because the delay would then be measured as a stall. */
const latenessLimitMs = 1000;
const minWrites = 10;
/**
 * The longest a machine may go without CPU time, in a stall or before the first fault. More would be blamed
 * on the cluster.
 */
const standstillLimitMs = 1000;
/**
 * No machine may wait for CPU time for more than this share of a stall. A wait below `standstillLimitMs` is
 * always allowed.
 */
const starvedShareLimit = 0.1;
/**
 * The limit for steal time (CPU time that a hypervisor withholds from this host) in any few seconds of a
 * stall, from 0 to 1.
 */
const stealInStallLimit = 0.25;
/**
 * The share of CPU time that other programs may use during a stall, unless the host's idle share is at least
 * `idleEnough`.
 */
const othersInStallLimit = 0.25;
const idleEnough = 0.05;
/** Share of CPU time that a hypervisor may withhold from this host in the whole run, in percent. */
const stealLimitPercent = 10;

/**
 * Returns `unknown` if the host was overloaded, a clock was inaccurate, or a writer fell behind before the
 * first fault.
 */
export const measurementSound: Check = {
  name: 'measurement-sound',
  judge(record) {
    if (record.clients.length === 0) return { verdict: 'unknown', message: 'no client wrote anything' };
    const firstFaultMs = firstDisturbance(record);
    // Ignore writes that were due while the writers were starting up, i.e. before `schedule-kept`.
    const started = record.events.find(({ source, kind }) => source === 'lab' && kind === 'schedule-kept');
    return combineJudgements([
      ...(record.kind === 'real' ? [] : [judgeHost(record)]),
      ...judgeLoad(record, firstFaultMs),
      judgeClocks(record),
      ...record.clients
        .filter(({ name }) => !isOwnClient(name))
        .map((client) =>
          judgeSchedule(
            record.kind === 'built' ? client : withSkippedWrites(client),
            started?.atMs ?? 0,
            firstFaultMs,
          ),
        ),
    ]);
  },
};

function judgeHost({ host }: RunRecord): Judgement {
  const steal = Number.parseFloat(host['steal'] ?? '0');
  if (Number.isNaN(steal)) return { verdict: 'pass', message: "the host's load was not measured" };
  return steal > stealLimitPercent
    ? {
        verdict: 'unknown',
        message: `the hypervisor withheld ${steal.toFixed(1)} % of this host's CPU time (limit: ${stealLimitPercent} %)`,
      }
    : { verdict: 'pass', message: 'the host had enough CPU time' };
}

/** Checks that the machines got enough CPU time before the first fault and during the stalls. */
function judgeLoad({ load, windows }: RunRecord, firstFaultMs: number): Judgement[] {
  if (load === null) return [];
  // Check the main service's slowest client (`worst`), and all clients of other services, whose stalls have a
  // `budget` field.
  const stalls = windows.flatMap(({ name, worst, stalls: all }) =>
    all
      .filter(({ client, budget }) => client === worst || budget !== undefined)
      .map(({ startMs, endMs }) => ({ when: `during ${name}`, fromMs: startMs, toMs: endMs })),
  );
  const measured = [{ when: 'before the first fault', fromMs: 0, toMs: firstFaultMs }, ...stalls];
  const problems = [
    ...measured.flatMap((period) => standstills(load, period)),
    ...stalls.flatMap((period) => [...starvation(load, period), ...busyHost(load, period)]),
  ];
  if (problems.length > 0) return [...new Set(problems)].map((message) => ({ verdict: 'unknown', message }));
  const worst = load.watchdogs.reduce((most, each) => Math.max(most, each.worstLateMs), 0);
  const watched = load.watchdogs.filter((each) => each.wakes > 0).map((each) => each.of);
  if (watched.length + load.steal.length === 0)
    return [
      { verdict: 'unknown', message: 'CPU time was monitored neither in the machines nor on the host' },
    ];
  const message =
    watched.length === 0
      ? 'CPU time was not monitored'
      : `${watched.join(', ')} waited for CPU time for at most ${worst.toFixed(0)} ms`;
  return [{ verdict: 'pass', message }];
}

interface Period {
  when: string;
  fromMs: number;
  toMs: number;
}

/**
 * Returns how much of a delay falls within a period. A watchdog process reports the delay when it wakes up
 * late, at `atMs`.
 */
function delayWithin({ atMs, lateMs }: Load['late'][number], { fromMs, toMs }: Period): number {
  return Math.max(0, Math.min(atMs, toMs) - Math.max(atMs - lateMs, fromMs));
}

function standstills({ late }: Load, period: Period): string[] {
  return late
    .filter((wake) => delayWithin(wake, period) > standstillLimitMs)
    .map(
      ({ of: machine, atMs, lateMs }) =>
        `${machine} got no CPU time for ${inSeconds(lateMs)}, ending at ${inSeconds(atMs)} (${period.when})`,
    );
}

function starvation({ late }: Load, period: Period): string[] {
  const length = period.toMs - period.fromMs;
  return [...Map.groupBy(late, (wake) => wake.of)].flatMap(([machine, wakes]) => {
    const lost = sum(wakes.map((wake) => delayWithin(wake, period)));
    return lost > standstillLimitMs && lost > starvedShareLimit * length
      ? [`${machine} waited for CPU time for ${inSeconds(lost)} of ${inSeconds(length)} (${period.when})`]
      : [];
  });
}

function busyHost({ steal, others }: Load, { when, fromMs, toMs }: Period): string[] {
  const worstShare = (all: Load['steal']): number =>
    Math.max(0, ...all.filter((each) => each.toMs > fromMs && each.fromMs < toMs).map(({ share }) => share));
  const inWords = (share: number): string =>
    `${(share * 100).toFixed(0)} % of this host's CPU time for some seconds ${when}`;
  const withheld = worstShare(steal);
  const used = worstShare((others ?? []).filter(({ idle }) => idle < idleEnough));
  const messages: string[] = [];
  if (withheld > stealInStallLimit)
    messages.push(`the hypervisor withheld ${inWords(withheld)} (limit: ${stealInStallLimit * 100} %)`);
  if (used > othersInStallLimit)
    messages.push(`other programs used ${inWords(used)}, and the CPUs were hardly ever idle`);
  return messages;
}

function judgeClocks({ clocks, clients, kind }: RunRecord): Judgement {
  const limitMs = kind === 'built' ? clockLimitMs : remoteClockLimitMs;
  const unread = clients.find(
    ({ name }) => !clocks.some((clock) => clock.node === machineOf(name) && clock.readings > 0),
  );
  if (unread !== undefined)
    return { verdict: 'unknown', message: `the clock of ${unread.name} was never read` };
  const worst = clocks.reduce((a, b) => (b.uncertaintyMs > a.uncertaintyMs ? b : a));
  return worst.uncertaintyMs > limitMs
    ? {
        verdict: 'unknown',
        message: `the clock of ${worst.node} is only known to ±${worst.uncertaintyMs.toFixed(1)} ms (limit: ${limitMs} ms)`,
      }
    : { verdict: 'pass', message: `all clocks are known to ±${worst.uncertaintyMs.toFixed(1)} ms or better` };
}

/**
 * A writer on a real cluster skips the writes that it has missed, so it never falls behind. It is too slow if
 * a write starts more than an interval after the one before.
 */
function withSkippedWrites(client: ClientResult): ClientResult {
  const { samples } = client;
  const dueMs = samples.dueMs.map((due, n) =>
    Math.min(due, (samples.startMs[n - 1] ?? due) + samples.intervalMs),
  );
  return { ...client, samples: { ...samples, dueMs } };
}

function judgeSchedule({ name, samples }: ClientResult, fromMs: number, toMs: number): Judgement {
  const { dueMs, startMs, intervalMs } = samples;
  // Ignore writes that were due before the fault but started after it: the fault may have delayed them.
  const lateness = dueMs.flatMap((due, i) => {
    const start = startMs[i] ?? due;
    return due >= fromMs && due < toMs && start < toMs ? [start - due] : [];
  });
  if (lateness.length < minWrites)
    return {
      verdict: 'unknown',
      message: `${name} made too few writes before the first fault to judge its schedule (${lateness.length}, at least ${minWrites} needed)`,
    };
  const share = lateness.filter((late) => late > intervalMs).length / lateness.length;
  const worst = lateness.reduce((a, b) => Math.max(a, b));
  const found = `${(share * 100).toFixed(1)} % of its writes more than ${intervalMs} ms late, the worst by ${worst.toFixed(0)} ms`;
  return share > lateShareLimit || worst > latenessLimitMs
    ? {
        verdict: 'unknown',
        message: `${name} was behind schedule before the first fault (${found}): the host or the storage is too slow for this write interval`,
      }
    : { verdict: 'pass', message: `${name} was on schedule (${found})` };
}

function firstDisturbance({ faults, windows }: RunRecord): number {
  const injected = faults.flatMap((fault) => fault.injectedMs ?? []);
  return Math.min(...injected, ...windows.map((window) => window.startMs));
}
