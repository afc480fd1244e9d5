import type { RunRecord, Window, ClientResult } from '../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../lab/results/timeline.ts';
import { moment, shortSeconds, percent } from '../../shared/figures.ts';
import { times, listed } from './words.ts';
import { counted } from '../../../lab/util/counted.ts';

/** What each client sent while it waited, and what its kernel logged. */
export function networkSentences(window: Window, { events }: RunRecord): string[] {
  return window.stalls.flatMap((stall) => {
    const during = events.filter((event) => event.atMs >= stall.startMs && event.atMs <= stall.endMs);
    const of = (kind: string): TimelineEvent[] =>
      during.filter(
        (event) => event.kind === kind && (event.node === stall.client || event.subject === stall.client),
      );
    const before = (event: TimelineEvent): string =>
      `${shortSeconds((stall.endMs - event.atMs) / 1000)} before ${stall.open ? 'the window ended' : 'it wrote again'}`;
    return [
      ...told(of('retransmission'), (sent, last) => {
        const longest = longestGapMs(sent, stall.startMs);
        return `${stall.client} retransmitted data ${times(sent.length)}, last ${before(last)}; the longest pause was ${shortSeconds(longest / 1000)}.`;
      }),
      ...told(of('request-unanswered'), (sent, last) => {
        return `${stall.client} sent a request that got no answer ${times(sent.length)}, last ${before(last)}: ${last.text}.`;
      }),
      ...told(
        of('connection-attempt'),
        (attempts, last) =>
          `${stall.client} tried to connect ${times(attempts.length)}, last ${before(last)}.`,
      ),
      ...told(
        of('connection-refused'),
        (refused, _last, first) =>
          `The server reset connections of ${stall.client} ${times(refused.length)}, first at ${moment(first.atMs)}: the address was up, but the old connection was gone.`,
      ),
      ...told(
        of('connection-reset'),
        (resets) => `${stall.client} reset its connection ${times(resets.length)}.`,
      ),
      ...told(
        of('address-asked'),
        (asked, last) =>
          `${stall.client} sent an ARP request for the service address ${times(asked.length)}, last ${before(last)}.`,
      ),
      ...told(of('client-tries'), (_all, last) => `${last.text}.`),
      ...told(
        of('server-silent'),
        (silent, _last, first) =>
          `The kernel of ${stall.client} reported ${times(silent.length)} that the server does not respond, first ${shortSeconds((first.atMs - stall.startMs) / 1000)} into the stall: “${first.text}”.`,
      ),
    ];
  });
}

function told(
  events: readonly TimelineEvent[],
  sentence: (all: readonly TimelineEvent[], last: TimelineEvent, first: TimelineEvent) => string,
): string[] {
  const first = events[0];
  const last = events.at(-1);
  return first === undefined || last === undefined ? [] : [sentence(events, last, first)];
}

function longestGapMs(events: readonly TimelineEvent[], startMs: number): number {
  return events.reduce(
    ({ longest, fromMs }, { atMs }) => ({ longest: Math.max(longest, atMs - fromMs), fromMs: atMs }),
    { longest: 0, fromMs: startMs },
  ).longest;
}

/** Compares the other clients with the one that stalled longest. */
export function clientSentences(window: Window, clients: readonly ClientResult[]): string[] {
  const worst = window.stalls.find((stall) => stall.client === window.worst);
  if (worst === undefined) return [];
  const others = clients.filter((client) => client.name !== worst.client);
  return others.map((client) => {
    const stall = window.stalls.find((each) => each.client === client.name);
    if (stall === undefined) return `${client.name}: no write was acknowledged in this window.`;
    const length = `${client.name} stalled for ${stall.open ? 'at least ' : ''}${shortSeconds(stall.seconds)}`;
    const lessMs = (worst.seconds - stall.seconds) * 1000;
    const { intervalMs } = client.samples;
    if (lessMs <= intervalMs) return `${length}, as long as ${worst.client}.`;
    return `${length}, ${shortSeconds(lessMs / 1000)} less than ${worst.client}: its stall began ${apart(stall.startMs - worst.startMs)} and ended ${apart(stall.endMs - worst.endMs)}.`;
  });
}

function apart(ms: number): string {
  if (Math.round(ms) === 0) return 'at the same time';
  return `${shortSeconds(Math.abs(ms) / 1000)} ${ms < 0 ? 'earlier' : 'later'}`;
}

/** Says when writes failed instead of hanging, because an application reacts differently to an error. */
export function errorSentences(window: Window, clients: readonly ClientResult[]): string[] {
  const failures = clients.flatMap(({ name, samples }) =>
    samples.error.flatMap((error, n) => {
      const endMs = samples.endMs[n] ?? 0;
      return error !== null && endMs >= window.startMs && endMs <= window.endMs ? { name, error, endMs } : [];
    }),
  );
  failures.sort((a, b) => a.endMs - b.endMs);
  return [...new Set(failures.map(({ error }) => error))].map((error) => {
    const own = failures.filter((each) => each.error === error);
    const who = listed([...new Set(own.map(({ name }) => name))].sort());
    const [from, to] = [own[0], own.at(-1)].map((each) => moment(each?.endMs ?? 0));
    return `${counted(own.length, 'write')} of ${who} failed with ${error}, ${from === to ? 'at' : `from ${from} to`} ${to}.`;
  });
}

/** Shares below this are usual on a shared host. */
const notableShare = 0.05;

/** Who got no CPU time while clients waited: the cluster is not to blame for that time. */
export function hostSentences(window: Window, { load }: RunRecord): string[] {
  const stall = window.stalls.find((each) => each.client === window.worst);
  if (load === null || stall === undefined) return [];
  const { startMs, endMs } = stall;
  const late = load.late.filter((wake) => wake.atMs > startMs && wake.atMs - wake.lateMs < endMs);
  const sentences = [...new Set(late.map((wake) => wake.of))].map((of) => {
    const own = late.filter((wake) => wake.of === of);
    const longest = own.reduce((most, wake) => Math.max(most, wake.lateMs), 0);
    return `${of} got no CPU time ${times(own.length)}, for up to ${shortSeconds(longest / 1000)}.`;
  });
  const most = (stretches: readonly { fromMs: number; toMs: number; share: number }[]): number =>
    stretches
      .filter((stretch) => stretch.toMs > startMs && stretch.fromMs < endMs)
      .reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const steal = most(load.steal);
  if (steal > notableShare)
    sentences.push(
      `The hypervisor withheld up to ${percent(steal)} of this host's CPU time for some seconds.`,
    );
  const others = most((load.others ?? []).filter(({ idle }) => idle < notableShare));
  if (others > notableShare)
    sentences.push(
      `Other programs used up to ${percent(others)} of this host's CPU time for some seconds, and no CPU was idle.`,
    );
  return sentences;
}
