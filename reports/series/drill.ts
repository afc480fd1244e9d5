import { recoveryPointOf, recoveryTimeOf, type Attainment } from '../../lab/results/clients/objectives.ts';
import { sum } from '../../lab/results/figures.ts';
import { lossOf, type RunRecord, type Verdict } from '../../lab/results/record.ts';
import { isTakeoverUnconfirmed } from '../run/measurement.ts';
import { shownVerdict } from '../run/verdict.ts';

/** What the page of a series shows of one measurement. It is small, because a record may not be. */
export interface Drill {
  id: string;
  startedAt: string;
  name: string | null;
  note: string | null;
  targets: string[];
  /** The command that caused the fault; undefined if that was done by hand. */
  command: string | undefined;
  verdict: Verdict;
  /** The checks that did not pass. */
  problems: string[];
  isTakeoverUnconfirmed: boolean;
  time: Attainment;
  point: Attainment;
  lostWrites: number;
  /** The path of its report, relative to the page. */
  page: string;
}

export function drillOf(record: RunRecord, page: string): Drill {
  const { id, startedAt, measurement, checks, clients } = record;
  return {
    id,
    startedAt,
    name: measurement?.name ?? null,
    note: measurement?.note ?? null,
    targets: measurement?.targets.map(({ target }) => target) ?? [],
    command: measurement?.command?.text,
    verdict: shownVerdict(record),
    problems: checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name),
    isTakeoverUnconfirmed: isTakeoverUnconfirmed(record),
    time: recoveryTimeOf(record),
    point: recoveryPointOf(record),
    lostWrites: sum(clients.map(lossOf)),
    page,
  };
}
