import { isOwnClient } from '../../../lab/results/clients/own-client.ts';
import type { RunRecord, Window, ClientResult } from '../../../lab/results/record.ts';
import { eventsDuring, type TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { listed, moment, percent, times } from '../../shared/figures.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';

/** What each client sent while it waited, and what its kernel logged. */
export function networkSentences(window: Window, { events }: RunRecord): string[] {
  return window.stalls.flatMap((stall) => {
    const during = eventsDuring(events, stall);
    const { client } = stall;
    const before = (event: TimelineEvent): string =>
      `${shortSeconds((stall.endMs - event.atMs) / 1000)} before ${stall.open ? 'the window ended' : 'it wrote again'}`;
    const sentences: Record<string, (seen: Occurrences) => string> = {
      retransmission: ({ all, last }) =>
        `${client} retransmitted data ${times(all.length)}, the last time ${before(last)}; the longest pause was ${shortSeconds(longestGapMs(all, stall.startMs) / 1000)}.`,
      'request-unanswered': ({ all, last }) =>
        `${client} sent a request that got no answer ${times(all.length)}, the last time ${before(last)}: ${last.text}.`,
      'connection-attempt': ({ all, last }) =>
        `${client} tried to connect ${times(all.length)}, the last time ${before(last)}.`,
      'connection-refused': ({ all, first }) =>
        `The server reset connections of ${client} ${times(all.length)}, first at ${moment(first.atMs)}: the address was up, but the old connection was gone, or the port was closed.`,
      'connection-reset': ({ all }) => `${client} reset its connection ${times(all.length)}.`,
      'address-asked': ({ all, last }) =>
        `${client} sent an ARP request for the service address ${times(all.length)}, the last time ${before(last)}.`,
      'client-tries': ({ last }) => `${last.text}.`,
      'server-silent': ({ all, first }) =>
        `The kernel of ${client} reported ${times(all.length)} that the server was not responding, starting ${shortSeconds((first.atMs - stall.startMs) / 1000)} into the stall: “${first.text}”.`,
    };
    return Object.entries(sentences).flatMap(([kind, sentence]) => {
      const all = during.filter((each) => each.kind === kind && [each.node, each.subject].includes(client));
      const first = all[0];
      const last = all.at(-1);
      return first === undefined || last === undefined ? [] : sentence({ all, first, last });
    });
  });
}

interface Occurrences {
  all: readonly TimelineEvent[];
  first: TimelineEvent;
  last: TimelineEvent;
}

function longestGapMs(events: readonly TimelineEvent[], startMs: number): number {
  return events.reduce((most, { atMs }, n) => Math.max(most, atMs - (events[n - 1]?.atMs ?? startMs)), 0);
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
    // `worst` is a client of the first service. A client of another service can stall for longer.
    if (lessMs < -intervalMs) return `${length}.`;
    if (lessMs <= intervalMs) return `${length}, as long as ${worst.client}.`;
    return `${length}, ${shortSeconds(lessMs / 1000)} less than ${worst.client}: its stall began ${earlierOrLater(stall.startMs - worst.startMs)} and ended ${earlierOrLater(stall.endMs - worst.endMs)}.`;
  });
}

function earlierOrLater(ms: number): string {
  if (Math.round(ms) === 0) return 'at the same time';
  return `${shortSeconds(Math.abs(ms) / 1000)} ${ms < 0 ? 'earlier' : 'later'}`;
}

/**
 * Reports the writes that failed instead of blocking, because an application reacts differently to an error.
 */
export function errorSentences(window: Window, clients: readonly ClientResult[]): string[] {
  const failures = clients.flatMap(({ name, samples }) =>
    samples.error.flatMap((error, n) => {
      const endMs = samples.endMs[n] ?? 0;
      return error !== null && endMs >= window.startMs && endMs <= window.endMs ? { name, error, endMs } : [];
    }),
  );
  failures.sort((a, b) => a.endMs - b.endMs);
  return [...Map.groupBy(failures, ({ error }) => error)].map(([error, own]) => {
    const who = listed([...new Set(own.map(({ name }) => name))].sort());
    const [from, to] = [own[0], own.at(-1)].map((each) => moment(each?.endMs ?? 0));
    const operation = own.every(({ name }) => isOwnClient(name)) ? 'call' : 'write';
    return `${counted(own.length, operation)} of ${who} failed with ${error}, ${from === to ? 'at' : `from ${from} to`} ${to}.`;
  });
}

/** A smaller share of lost CPU time is normal on a shared host, and is not reported. */
const notableShare = 0.05;

/**
 * Reports the processes that got no CPU time during a stall, because the cluster did not cause that delay.
 */
export function hostSentences(window: Window, { load }: RunRecord): string[] {
  const stall = window.stalls.find((each) => each.client === window.worst);
  if (load === null || stall === undefined) return [];
  const { startMs, endMs } = stall;
  const late = load.late.filter((wake) => wake.atMs > startMs && wake.atMs - wake.lateMs < endMs);
  const sentences = [...Map.groupBy(late, (wake) => wake.of)].map(([of, own]) => {
    const longest = own.reduce((most, wake) => Math.max(most, wake.lateMs), 0);
    return `${of} got no CPU time ${times(own.length)}, for up to ${shortSeconds(longest / 1000)}.`;
  });
  const peakShare = (stretches: readonly { fromMs: number; toMs: number; share: number }[]): number =>
    stretches
      .filter((stretch) => stretch.toMs > startMs && stretch.fromMs < endMs)
      .reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const steal = peakShare(load.steal);
  if (steal > notableShare)
    sentences.push(
      `The hypervisor withheld up to ${percent(steal)} of this host's CPU time for some seconds.`,
    );
  const others = peakShare((load.others ?? []).filter(({ idle }) => idle < notableShare));
  if (others > notableShare)
    sentences.push(
      `Other programs used up to ${percent(others)} of this host's CPU time for some seconds, and the CPUs were hardly ever idle.`,
    );
  return sentences;
}
