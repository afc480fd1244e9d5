import type { Fault } from '../../../../lab/fault.ts';
import type { RunningWriter } from '../../../../lab/probe.ts';
import { startJournal, type Journal } from '../../../../lab/run/observe/journal.ts';
import { openStage, type BuiltStage } from '../../../../lab/run/stage/stage.ts';
import type { Lab } from '../../../../lab/provider.ts';
import type { Stack } from '../../../../lab/stack.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack, fakeWriters, heardProgress } from '../../../fakes/stack.ts';
import { mainWorkload } from '../../../../lab/stack/lookups.ts';

export interface Rig extends BuiltStage {
  controller: AbortController;
  journal: Journal;
  watched: string[];
  notes: string[];
  kinds: () => string[];
  /** Who told events of this kind. */
  sources: (kind: string) => string[];
  texts: (kind: string) => string[];
  events: (kind: string) => TimelineEvent[];
  nowMs: () => number;
}

const cleanups: (() => void)[] = [];

export function removeRigs(): void {
  for (const clean of cleanups.splice(0)) clean();
}

export async function rig(
  stack: Partial<Stack> = {},
  writer: Partial<RunningWriter> = {},
  { lab }: { lab: Lab } = fakeLab(),
): Promise<Rig> {
  const { spec, remove } = fakeSpec(lab, fakeStack(stack));
  cleanups.push(remove);
  const controller = new AbortController();
  cleanups.push(() => {
    controller.abort();
  });
  const journal = startJournal();
  const watched: string[] = [];
  const observers = {
    leave: (node: string) => watched.push(`leave ${node}`),
    rejoin: (node: string) => Promise.resolve(void watched.push(`rejoin ${node}`)),
    stop: () => Promise.resolve(),
  };
  const progress = heardProgress();
  const writers = [await fakeWriters(writer).startWriter(lab, 'sv01', mainWorkload(spec.stack, {}), 0)];
  const opened = openStage({ spec, lab, journal, observers, writers, progress, signal: controller.signal });
  return {
    ...opened,
    controller,
    journal,
    watched,
    notes: progress.notes,
    kinds: () => journal.events.map((event) => event.kind),
    texts: (kind) => journal.events.filter((event) => event.kind === kind).map(({ text }) => text),
    events: (kind) => journal.events.filter((event) => event.kind === kind),
    nowMs: () => journal.nowMs(),
    sources: (kind) => journal.events.filter((event) => event.kind === kind).map(({ source }) => source),
  };
}

/** A fault that tells what is done with it. */
export function toldFault(name: string, told: string[], changes: Partial<Fault> = {}): Fault {
  const tell = (what: string) => (): Promise<void> => {
    told.push(`${what} ${name}`);
    return Promise.resolve();
  };
  return {
    name,
    title: name,
    needs: [],
    inject: tell('inject'),
    proven: () => Promise.resolve({ proof: ['seen'], lostMs: 1 }),
    heal: tell('heal'),
    healed: tell('healed'),
    ...changes,
  };
}
