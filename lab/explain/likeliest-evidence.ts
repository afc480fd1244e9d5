// Where lab knows no cause, it still shows what differs most from the healthy cluster. That is never a "because".
import { highest } from '../results/figures.ts';
import type { Quote } from '../software/log-lines.ts';
import type { Cause } from './divide-stall.ts';
import { inspectionsDuring } from './evidence/inspections.ts';
import { obstaclesIn } from './evidence/obstacles.ts';
import type { Stall } from './evidence/stall.ts';
import { lengthOf, servingAt, type Span } from './evidence/states.ts';
import { tellingLines, type Mystery } from './evidence/telling-lines.ts';
import { repeatsOthers } from '../software/trouble.ts';

export interface Evidence {
  /** A difference that stands in the way of the service, as a clause. */
  obstacle?: string | undefined;
  line?: Quote | undefined;
}

/** @param repairMs what is logged once lab has stepped in does not count */
export function mysteryOfSymptom(cause: Cause, stall: Stall, repairMs: number): Mystery {
  const { fromMs, toMs, server, resource, setting = '' } = cause;
  const paths = setting.match(/(?<=^|[ "])\/[\w./-]+/g) ?? [];
  const names = [...(resource === undefined ? [] : [resource]), ...paths];
  return { fromMs, toMs: Math.min(toMs - 100, stall.endMs, repairMs), server, names };
}

export function mysteryOfSpan(span: Span, stall: Stall): Mystery {
  const [server, other] = servingAt(stall, span.toMs - 1000);
  return { ...span, server: other === undefined ? server : undefined };
}

interface Explained {
  stall: Stall;
  /** The main causes of the outage. */
  causes: readonly Cause[];
  unexplained: readonly Span[];
  repairMs: number;
}

export function likeliestEvidence({ stall, causes, unexplained, repairMs }: Explained): Evidence {
  const endMs = Math.min(stall.endMs, repairMs);
  // A client that cannot close its connection is in trouble itself, whatever the servers log.
  const symptoms = causes.filter(
    ({ strength, id }) => strength === 'symptom' && id !== 'unclosed-connection',
  );
  const mainSpans = unexplained.filter((span) => lengthOf(span) > (endMs - stall.startMs) / 4);
  const mysteries = [
    ...symptoms.map((each) => mysteryOfSymptom(each, stall, repairMs)),
    ...mainSpans.map((span) => mysteryOfSpan(span, stall)),
  ];
  const mystery = highest(mysteries, lengthOf);
  // The software's own words for a failure do not always name what is in its way.
  const failure = causes.find(({ id }) => id === 'failed-action' || id === 'restart-loop');
  const place = mystery ?? (failure && { server: failure.server, fromMs: failure.fromMs, toMs: endMs });
  const isNamed = causes.some(({ strength }) => strength === 'differs');
  return {
    obstacle: place && !isNamed ? obstacleIn(place, stall) : undefined,
    line: mystery && lineOn(mystery, stall),
  };
}

function obstacleIn({ server, fromMs, toMs }: Mystery, stall: Stall): string | undefined {
  const [inspection] = inspectionsDuring({ ...stall, startMs: fromMs, endMs: toMs });
  return server === undefined || inspection === undefined
    ? undefined
    : obstaclesIn({ stall, inspection, server })[0];
}

/** The lines of another server, or of a program that repeats others, are too likely to be mere consequences. */
function lineOn(mystery: Mystery, stall: Stall): Quote | undefined {
  return tellingLines(stall, mystery).find(
    ({ node, program }) => node === (mystery.server ?? node) && !repeatsOthers(program),
  );
}
