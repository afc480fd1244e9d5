import { highest, sum } from '../figures.ts';
import { hasLoss, lossOf, maxStallIn, writesData, type ClientResult, type RunRecord } from '../record.ts';
import { drillStallsOf } from './drill-stalls.ts';
import { independentReads, unreadReplicas, whyUnchecked } from './missing-writes.ts';

/** A recovery time or a recovery point. */
export interface Figure {
  seconds: number;
  /** The true figure may be higher. */
  isLowerBound: boolean;
}

/** A figure of a drill, against its objective. */
export interface Attainment {
  /** Undefined if it was not measured. */
  figure: Figure | undefined;
  /** Undefined if none was set. */
  objectiveSeconds: number | undefined;
  /** Undefined without an objective, or if the figure does not settle it. */
  isMet: boolean | undefined;
}

function attainmentOf(figure: Figure | undefined, objectiveSeconds: number | undefined): Attainment {
  if (figure === undefined || objectiveSeconds === undefined)
    return { figure, objectiveSeconds, isMet: undefined };
  if (figure.seconds > objectiveSeconds) return { figure, objectiveSeconds, isMet: false };
  return { figure, objectiveSeconds, isMet: figure.isLowerBound ? undefined : true };
}

/** A drill without a failover must not count as one with perfect figures. */
const hasNoFailover = ({ checks }: RunRecord): boolean =>
  checks.some(({ name, verdict }) => name === 'failover-seen' && verdict === 'unknown');

const lostClientsOf = ({ measurement }: RunRecord) =>
  measurement?.targets.filter(({ whyLost }) => whyLost !== undefined) ?? [];

const isCutShort = ({ measurement }: RunRecord): boolean => measurement?.cutShortBy !== undefined;

/** Returns the recovery time of a judged measurement: the longest stall of any client. */
export function recoveryTimeOf(record: RunRecord): Attainment {
  const stalls = drillStallsOf(record);
  const longest = highest(stalls, ({ seconds }) => seconds);
  const isLowerBound =
    stalls.some(({ open }) => open) || lostClientsOf(record).length > 0 || isCutShort(record);
  const time = attainmentOf(longest && { seconds: longest.seconds, isLowerBound }, maxStallIn(record));
  return hasNoFailover(record) && time.isMet !== false
    ? attainmentOf(undefined, time.objectiveSeconds)
    : time;
}

/** Returns the recovery point of a judged measurement. It has no figure if no client writes data. */
export function recoveryPointOf(record: RunRecord): Attainment {
  const lost = hasNoFailover(record) && !hasLoss(record.clients) ? undefined : lostTimeOf(record);
  const figure = lost && { ...lost, isLowerBound: lost.isLowerBound || isCutShort(record) };
  const point = attainmentOf(figure, record.measurement?.rpoSeconds);
  return point.objectiveSeconds !== undefined && hasDamage(record) ? { ...point, isMet: false } : point;
}

/** No objective allows damaged data. */
export const hasDamage = ({ clients }: RunRecord): boolean =>
  clients.some(({ damaged }) => (damaged ?? 0) > 0);

/** Returns the seconds of acknowledged writes that the worst client has lost; undefined if that is not known. */
export function lostTimeOf(record: RunRecord): Figure | undefined {
  const writers = record.clients.filter((client) => writesData(client, record));
  const isComplete =
    writers.every((client) => whyUnchecked(client) === undefined) &&
    unreadReplicas(record).length === 0 &&
    lostClientsOf(record).every(({ mount, table }) => mount === undefined && table === undefined);
  if (!hasLoss(writers))
    return writers.length > 0 && isComplete ? { seconds: 0, isLowerBound: false } : undefined;
  return {
    seconds: Math.max(...writers.map(lostSecondsOf)),
    isLowerBound: !isComplete || writers.some(hasLostFirstWrite) || writers.some(hasLostLastWrite),
  };
}

function missingRangesOf(client: ClientResult): [first: number, last: number][] {
  const reads = independentReads(client).length > 0 ? independentReads(client) : client.readBacks;
  return highest(reads, lossOf)?.missing ?? [];
}

/** A series of lost writes counts from its first to its last acknowledgement, plus one interval. */
function lostSecondsOf(client: ClientResult): number {
  const { endMs, intervalMs } = client.samples;
  const lengthsMs = missingRangesOf(client).map(
    ([first, last]) => (endMs[last] ?? 0) - (endMs[first] ?? 0) + intervalMs,
  );
  return Math.round(sum(lengthsMs)) / 1000;
}

/** The loss may then reach back to any time before the measurement. */
export function hasLostFirstWrite(client: ClientResult): boolean {
  return missingRangesOf(client)[0]?.[0] === client.samples.error.indexOf(null);
}

/** The client may then have gone on losing writes, e.g. on a connection to a former primary. */
export function hasLostLastWrite(client: ClientResult): boolean {
  return missingRangesOf(client).at(-1)?.[1] === client.samples.error.lastIndexOf(null);
}
