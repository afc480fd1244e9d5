import type { RunRecord } from '../../results/record.ts';
import { messageOf } from '../../util/errors.ts';
import { withExpectations, type RunMaterial } from './build-record.ts';
import { droppedEventResults, judgeAfterFailedCommand, judgeRun } from './judge-run.ts';

interface Judged {
  record: RunRecord;
  /** A bug in the analysis. The record then has the facts alone. */
  fatal?: { error: unknown };
}

/** Explains and judges a run that has just ended. */
export function judgeFacts(
  facts: RunRecord,
  material: RunMaterial,
  failedCommand: string | undefined,
): Judged {
  const extraResults = droppedEventResults(material.journal);
  try {
    const record = withExpectations(facts, material);
    const { checks } = material.scenario;
    if (failedCommand === undefined) return { record: judgeRun(record, checks, extraResults) };
    return { record: judgeAfterFailedCommand(record, checks, extraResults, failedCommand) };
  } catch (error) {
    const broken = material.broken ?? `its analysis failed: ${messageOf(error)}`;
    return { record: { ...facts, broken }, fatal: { error } };
  }
}
