import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mean, sum } from 'simple-statistics';
import { z } from 'zod';
import { longestLockWait } from '../../lab/results/clients/lock-wait.ts';
import { migratePhase } from '../../lab/store/migrations/older-details.ts';
import { ClientResult, RunRecord } from '../../lab/results/record.ts';
import type { Trial } from '../../lab/advice/trials.ts';

/** What advice needs of a record. */
const SmallRecord = z.object({
  ...RunRecord.pick({ id: true, blow: true, settings: true, windows: true, locks: true, events: true }).shape,
  clients: z.array(z.object({ errors: ClientResult.shape.errors })),
});
export type SmallRecord = z.infer<typeof SmallRecord>;

/** The runs on one side of a trial. */
export type Series = Pick<Trial, 'stack' | 'scenario' | 'set'>;

export function fileOf({ stack, scenario, set }: Series): string {
  const name = [stack, scenario, ...set].join('_').replace(/[^\w.-]/g, '-');
  return join(import.meta.dirname, '../../test/fixtures/advice', `${name}.jsonl`);
}

export function writeSeries(series: Series, records: readonly RunRecord[]): void {
  const lines = records.map((record) => {
    const events = record.events
      .filter(({ kind }) =>
        /^(?:retransmission|request-unanswered|connection-(?:attempt|refused))$/.test(kind),
      )
      .map((event) => ({ ...event, text: '' }));
    const windows = record.windows.map((window) => ({
      ...window,
      phases: window.phases.map((phase) => ({ ...phase, evidence: '' })),
      budget: { ...window.budget, terms: [] },
      prediction: null,
    }));
    return `${JSON.stringify(SmallRecord.parse({ ...record, events, windows }))}\n`;
  });
  writeFileSync(fileOf(series), lines.join(''));
}

export function readSeries(series: Series): SmallRecord[] {
  const lines = readFileSync(fileOf(series), 'utf8').trim().split('\n');
  return lines.map((line) => {
    const record = SmallRecord.parse(JSON.parse(line));
    return {
      ...record,
      windows: record.windows.map((each) => ({ ...each, phases: each.phases.map(migratePhase) })),
    };
  });
}

export const measures: Record<Trial['measure'], (record: SmallRecord) => number> = {
  stall: ({ windows }) => windows.at(-1)?.stallSeconds ?? NaN,
  'lock wait': (record) => longestLockWait(record)?.seconds ?? 0,
  'EACCES errors': ({ clients }) => sum(clients.map(({ errors }) => errors['EACCES'] ?? 0)),
};

export function meanOf(records: readonly SmallRecord[], measure: Trial['measure']): number {
  return mean(records.map(measures[measure]));
}
