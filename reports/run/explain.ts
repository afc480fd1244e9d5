import { longestLockWait } from '../../lab/results/clients/lock-wait.ts';
import type { RunRecord, Window } from '../../lab/results/record.ts';
import { confirmedFindings, type ConfirmedFinding } from '../../lab/advice/confirmed-findings.ts';
import { includesRepairSentence } from './repair-sentences.ts';
import { rowsOf, storiesOf, type Story } from './story.ts';
import { outagesOf } from '../../lab/explain/outages.ts';
import { inspectionViewsOf, type InspectionView } from './differences.ts';
import { headingOf } from './heading.ts';
import { remediesOf } from '../../lab/advice/remedies.ts';
import { phasesWithoutAdvice, type PhasesWithoutAdvice, savingsOf } from '../../lab/advice/savings.ts';
import { budgetSentences } from './explain/budget.ts';
import { networkSentences, clientSentences, errorSentences, hostSentences } from './explain/meanwhile.ts';
import { lockPartsOf, partsOf, type ExplainedPart } from './explain/parts.ts';
import { isSurprising, predictionSentences } from './explain/prediction.ts';
import { throughoutSentences } from './explain/throughout.ts';
import { exactSeconds, moment, capitalised } from '../shared/figures.ts';
import { unavoidableStallSentence, checksNotPassed, shownVerdict, verdictSentence } from './verdict.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { measurementCaveats } from './measurement.ts';
import { testedOnSentence, gainInWords } from './advice-words.ts';
import { isStallUnfinished } from '../../lab/results/clients/window-stall.ts';
import { splitBrainAdvice } from '../../lab/advice/split-brain.ts';
import type { Saving } from '../../lab/advice/saving.ts';
import type { Advice } from '../../lab/results/advice.ts';
import { ineffectiveSettings, type IneffectiveSetting } from '../../lab/advice/ineffective-settings.ts';
import { suspectedFindings, type SuspectedFinding } from '../../lab/advice/suspected-findings.ts';

/**
 * A run in sentences, for `lab explain --json`. It contains unescaped text from guests, so escape it
 * before showing it.
 */
export interface Explanation extends Pick<RunRecord, 'startedAt' | 'stack' | 'scenario' | 'verdict'> {
  run: string;
  /** For a twin: where the user's files are. */
  path?: string;
  /** Names the run for readers. */
  heading: string;
  /** What happened, in a few short sentences. */
  summary: string;
  /** Caveats for the figures, the modelled hardware, and the checks that did not pass. */
  conditions: string[];
  /** Observations over the whole run, such as who held the service or a lock. */
  throughout: string[];
  /** The story (timeline of events) of each outage that was not a clean takeover. */
  outages: Story[];
  /** What differed from the healthy cluster when an outage had come to rest. */
  inspections: InspectionView[];
  /** What to do about the main causes. */
  remedies: Advice[];
  /** The audit findings that the run has confirmed. */
  findings: ConfirmedFinding[];
  /** The audit findings about the part that failed, if the run has confirmed none. */
  suspects: SuspectedFinding[];
  windows: ExplainedWindow[];
  /** The longest time in which no client could lock a file; null if every request was answered promptly. */
  locking: { seconds: number; open: boolean; parts: ExplainedPart[] } | null;
  /** What could be changed to shorten the stalls, most effective first. */
  savings: Saving[];
  ungoverned: PhasesWithoutAdvice; // The phases for which there is no advice.
  /**
   * How to prevent two active servers, or a takeover with old data; undefined if neither happened, or if no
   * further advice applies.
   */
  prevention: Advice | undefined;
  ineffective: IneffectiveSetting[];
}

export interface ExplainedWindow extends Pick<Window, 'name' | 'title' | 'stallSeconds'> {
  /** Seconds from the start of the window to the start of the stall. */
  beganAfterSeconds: number | null;
  /** The longest stall, and the client that had it. */
  lead: string;
  parts: ExplainedPart[];
  /** What the scenario did during the stall and what went wrong; empty for a clean takeover. */
  faults: { afterSeconds: number; text: string }[];
  /**
   * A sentence on how long no server could have served safely during the stall; empty if that was less than a
   * second.
   */
  blameless: string;
  isUnexpected: boolean;
  /** These are lists of sentences, which may be empty. */
  budget: string[];
  prediction: string[];
  clients: string[];
  errors: string[];
  network: string[];
  host: string[];
  advice: string[];
}

export function explain(record: RunRecord): Explanation {
  const wait = longestLockWait(record);
  return {
    run: record.id,
    startedAt: record.startedAt,
    stack: record.stack,
    ...(record.twin === undefined ? {} : { path: record.twin.path }),
    scenario: record.scenario,
    verdict: shownVerdict(record),
    heading: headingOf(record),
    summary: verdictSentence(record),
    conditions: conditionsOf(record),
    throughout: throughoutSentences(record),
    outages: storiesOf(record),
    inspections: inspectionViewsOf(record),
    remedies: remediesOf(record),
    findings: confirmedFindings(record),
    suspects: suspectedFindings(record),
    windows: record.windows.map((window) => explainWindow(window, record)),
    locking: wait === undefined ? null : { seconds: wait.seconds, open: wait.open, parts: lockPartsOf(wait) },
    savings: savingsOf(record),
    ungoverned: phasesWithoutAdvice(record),
    prevention: splitBrainAdvice(record),
    ineffective: ineffectiveSettings(record),
  };
}

export function conditionsOf(record: RunRecord): string[] {
  return [
    ...cautionsOf(record),
    ...hardwareOf(record),
    ...checksNotPassed(record).map(
      ({ name, verdict, message, isInSummary }) =>
        `Check ${name}: ${verdict}${isInSummary ? '' : `, ${message}`}.`,
    ),
  ];
}

export function explainWindow(window: Window, record: RunRecord): ExplainedWindow {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  const outage = outagesOf(record).find(({ windows, isClean }) => !isClean && windows.includes(window));
  return {
    name: window.name,
    title: window.title,
    stallSeconds: window.stallSeconds,
    beganAfterSeconds:
      stall === undefined ? null : Math.max(0, Math.round(stall.startMs - window.startMs)) / 1000,
    lead: `${longestStallSentence(window, stall)} ${includesRepairSentence(window, record)}`.trim(),
    parts: partsOf(window, record),
    faults: rowsOf(outage?.story ?? [], outage?.startMs ?? 0).map(({ at, event }) => ({
      afterSeconds: at,
      text: event,
    })),
    blameless: unavoidableStallSentence(window, record),
    isUnexpected: isSurprising(window),
    budget: budgetSentences(window),
    prediction: predictionSentences(window),
    clients: clientSentences(window, record.clients),
    errors: errorSentences(window, record.clients),
    network: networkSentences(window, record),
    host: hostSentences(window, record),
    advice: adviceSentences(window, record),
  };
}

function longestStallSentence(window: Window, stall: Window['stalls'][number] | undefined): string {
  if (window.stallSeconds === null || stall === undefined) return 'No write was acknowledged in this window.';
  const scope = window.stalls.some(({ seconds }) => seconds > stall.seconds) ? ' on the main service' : '';
  if (window.stallSeconds === 0) return `No write stalled${scope}.`;
  const length = exactSeconds(window.stallSeconds);
  return isStallUnfinished(window)
    ? `${stall.client} stalled longest${scope}: at least ${length}, from ${moment(stall.startMs)} to the end of the window.`
    : `${stall.client} stalled longest${scope}: ${length}, from ${moment(stall.startMs)} to ${moment(stall.endMs)}.`;
}

/** Describes the hardware that was modelled, for a run in virtual time. */
function hardwareOf({ accelerator, host }: RunRecord): string[] {
  if (accelerator !== 'virtual' || host['mips'] === undefined) return [];
  return [
    `In virtual time, the CPU executed ${host['mips']} million instructions per second, and a disk flush took ${host['flushMs']} ms.`,
  ];
}

/** Returns caveats for the figures: emulation, late heartbeats, and faults that may not have taken effect. */
export function cautionsOf(record: RunRecord): string[] {
  const { accelerator, faults } = record;
  const emulated =
    'This host has no hardware virtualisation: start-up steps take longer than on real servers, timers do not.';
  return [
    ...(accelerator === 'tcg' ? [emulated] : []),
    // In a real cluster, lab does not know when something was broken.
    ...(record.kind === 'built' ? lateHeartbeats(record) : measurementCaveats(record)),
    ...faults
      .filter(({ provenAt }) => provenAt === null)
      .map(({ name, node }) => `Nothing shows that ${name} on ${node} took effect.`),
  ];
}

function adviceSentences(window: Window, record: RunRecord): string[] {
  return savingsOf({ ...record, windows: [window], locks: null }).map(({ phase, advice, range }) => {
    const { change, risk = '', source = '' } = advice;
    const saves = range === undefined ? '' : ` saves ${gainInWords(range)}`;
    return `${capitalised(phase)}: ${change}${saves}. Risk: ${risk} (${source}). ${testedOnSentence(advice)}`;
  });
}

/**
 * Reports heartbeats that were late while nothing was broken. They suggest that a shorter timer would cause
 * false failovers.
 */
export function lateHeartbeats({ events, faults }: Pick<RunRecord, 'events' | 'faults'>): string[] {
  // Stop counting at the first operator command (`order`), fencing or crash: a server may then be down
  // without an injected fault.
  const untilMs = events.find(({ kind }) =>
    /^(?:order|fenced|reset-itself|halted-itself|kernel-crashed)$/.test(kind),
  )?.atMs;
  // Ignore a heartbeat if a fault overlaps any part of its delay (`ms`). It is logged on arrival, possibly
  // after the healing.
  const late = events.filter(
    ({ kind, atMs, ms = 0 }) =>
      kind === 'peer-late' &&
      atMs < (untilMs ?? Infinity) &&
      !faults.some(
        ({ injectedMs, healedMs }) =>
          injectedMs !== null && atMs >= injectedMs && atMs - ms <= (healedMs ?? Infinity),
      ),
  );
  const first = late[0];
  if (first === undefined) return [];
  return [
    `${counted(late.length, 'heartbeat')} came late while nothing was broken (“${first.text}”), so a shorter timer may declare a live server dead.`,
  ];
}
