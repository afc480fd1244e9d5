import { inSeconds } from '../../results/figures.ts';
import { isClientPhase, phaseFacts } from '../../results/phases.ts';
import type { Cause, DividedStall } from '../divide-stall.ts';
import { othersWrite } from '../evidence/attempts.ts';
import { begunMsOf, between, faultOrCommand, longWaitMs, managerActivity } from '../evidence/events.ts';
import { quotesOf } from '../evidence/quotes.ts';
import { clockErrorMs, type Stall } from '../evidence/stall.ts';
import { lengthOf, servingAt, type Span } from '../evidence/states.ts';
import { tellingLines } from '../evidence/telling-lines.ts';
import { mysteryOfSpan, mysteryOfSymptom } from '../likeliest-evidence.ts';
import { isTrouble, type StoryLine } from './story-line.ts';

/** A cause that owns less time than this gets no line. */
const shortestMs = 1000;
/** A normal step names its setting if it takes this long. */
const notableStepMs = 3000;

/**
 * Tells an outage: what happened around it, with each cause on the line of its event or on a line of its own.
 * @param happenings the lines of the run that belong to this outage
 * @param endText says how the stall ended
 * @param repairMs when lab stepped in; Infinity if it did not
 */
export function storyOf(
  divided: DividedStall,
  happenings: readonly StoryLine[],
  endText: string,
  repairMs: number,
): StoryLine[] {
  const { stall, origin } = divided;
  const last = divided.parts.at(-1);
  const clientTimer =
    last?.claim !== undefined && isClientPhase(last.claim.phase ?? '') && lengthOf(last) >= notableStepMs
      ? last.claim.setting
      : undefined;
  const end: StoryLine = { atMs: stall.endMs, text: endText, category: 'step', setting: clientTimer };
  const withOrigin = origin === undefined ? [...happenings] : withCause([...happenings], origin, stall);
  const told = notableCauses(divided).reduce(
    (lines, cause) => withCause(lines, withTellingLines(cause, stall, repairMs), stall),
    withOrigin,
  );
  const unexplained = unexplainedSpans(divided, repairMs).map((span) => unexplainedLine(span, stall));
  return withNeededSteps([...told, ...unexplained, end].sort((a, b) => a.atMs - b.atMs));
}

/**
 * Returns the times of a stall that nothing explains, and that are too long to ignore. They end where lab
 * stepped in, like the outage itself.
 */
export function unexplainedSpans({ parts }: DividedStall, repairMs: number): Span[] {
  return parts
    .filter((part) => part.claim === undefined && lengthOf(part) >= longWaitMs && part.fromMs < repairMs)
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, repairMs) }));
}

function notableCauses({ parts }: DividedStall): Cause[] {
  const causes = [...new Set(parts.flatMap(({ claim }) => claim ?? []))];
  return causes.filter((cause) => {
    const ownedMs = parts.reduce((ms, part) => (part.claim === cause ? ms + lengthOf(part) : ms), 0);
    if (cause.strength !== 'step') return ownedMs >= shortestMs || cause.id === 'failed-action';
    return ownedMs >= notableStepMs && !isClientPhase(cause.phase ?? '') && cause.id === 'takeover-step';
  });
}

/** For a symptom, the problems that are new come first. */
function withTellingLines(cause: Cause, stall: Stall, repairMs: number): Cause {
  if (cause.strength !== 'symptom') return cause;
  const telling = tellingLines(stall, mysteryOfSymptom(cause, stall, repairMs));
  const others = (cause.quotes ?? []).filter(({ text }) => telling.every((each) => each.text !== text));
  return { ...cause, quotes: [...telling, ...others] };
}

function withCause(lines: StoryLine[], cause: Cause, stall: Stall): StoryLine[] {
  const { event, because, setting, quotes = [], resource, isRoutine = false } = cause;
  const told = lines.find((line) => event !== undefined && line.event === event);
  const category = isRoutine ? 'step' : 'trouble';
  if (told !== undefined) {
    const isBarelyTold = told.category === 'detail' && cause.isOrigin === true;
    const merged: StoryLine = {
      ...told,
      text: isBarelyTold ? (because ?? told.text) : told.text,
      category: isTrouble(told) ? told.category : category,
      setting: setting ?? told.setting,
      quotes: quotes.length > 0 ? quotes : (told.quotes ?? []),
    };
    return lines.with(lines.indexOf(told), merged);
  }
  if (because !== undefined)
    return [
      ...lines,
      {
        atMs: cause.isOrigin === true ? cause.fromMs : Math.max(cause.fromMs, stall.startMs),
        event,
        text: because,
        category,
        setting,
        quotes,
        resource,
      },
    ];
  const { endsWhen = `${cause.phase} ends` } = phaseFacts(cause.phase ?? '') ?? {};
  const isToldNearby = lines.some(({ atMs }) => Math.abs(atMs - cause.toMs) < 3 * clockErrorMs);
  return lengthOf(cause) < longWaitMs || isToldNearby
    ? lines
    : [...lines, { atMs: cause.toMs, text: endsWhen, category: 'step', setting }];
}

/** Says that lab does not know, and quotes what the servers logged meanwhile. */
function unexplainedLine(span: Span, stall: Stall): StoryLine {
  const { fromMs, toMs } = span;
  // A command or a fault just before the wait may have logged something.
  const [trigger] = between(stall, fromMs - 2 * longWaitMs, fromMs + 1, faultOrCommand);
  const logged = { fromMs: trigger === undefined ? fromMs : begunMsOf(stall, trigger), toMs };
  const problems = tellingLines(stall, mysteryOfSpan(span, stall));
  const isIdle = between(stall, fromMs + longWaitMs, toMs - 1000, managerActivity).length === 0;
  const quotes =
    problems.length === 0 && isIdle && trigger !== undefined
      ? quotesOf(stall, logged, { resource: 'any' })
      : problems;
  const [server, other] = servingAt(stall, toMs - 1000);
  const keepsService =
    isIdle &&
    server !== undefined &&
    other === undefined &&
    servingAt(stall, fromMs + longWaitMs).includes(server);
  const what = othersWrite(stall, toMs - 1000)
    ? `serves other clients, but not ${stall.client}`
    : 'keeps the service';
  const text = `lab cannot explain the next ${inSeconds(toMs - fromMs)}${keepsService ? `, in which ${server} ${what}` : ''}`;
  return { atMs: fromMs, text, category: 'trouble', quotes };
}

/**
 * Marks the steps without which a later problem on the same server makes no sense, such as its boot before a
 * promotion.
 */
export function withNeededSteps(lines: readonly StoryLine[]): StoryLine[] {
  return lines.map((line, n) => {
    const isNeeded =
      line.prepares !== undefined &&
      lines.slice(n + 1).some((later) => isTrouble(later) && later.event?.node === line.prepares);
    return isNeeded ? { ...line, isNeeded } : line;
  });
}
