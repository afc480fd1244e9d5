/**
 * Marks the steps that build or wait for a cluster, so that time estimates can tell them apart from the run
 * itself.
 */
export type StepId = 'provision' | 'wait-for-lab';

/** Receives progress reports, so that the code that does the work never prints anything itself. */
export interface Progress {
  /** Runs the work as a step that is shown with its duration. Steps nest. */
  step<T>(title: string, work: (progress: Progress) => Promise<T>, id?: StepId): Promise<T>;
  /** Prints one line inside the current step. */
  note: (text: string) => void;
}

export const silent: Progress = {
  step: (_title, work) => work(silent),
  note: () => undefined,
};
