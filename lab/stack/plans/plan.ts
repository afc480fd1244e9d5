/** The steps that provision a cluster. `lab plan` prints them, and `lab up` applies them. */
export interface Plan {
  stack: string;
  edition: Edition;
  title: string;
  /** What the reader should know before the first step. */
  introduction: readonly string[];
  nodes: readonly { name: string; role: 'client' | 'server' | 'helper'; addresses: readonly string[] }[];
  settings: Readonly<Record<string, SettingValue>>;
  sections: readonly PlanSection[];
  errata: readonly Erratum[];
}

/** `period` is a stack as its how-to article described it; `current` runs on today's Debian. */
export type Edition = 'period' | 'current';
export type SettingValue = string | number | boolean;

export interface PlanSection {
  title: string;
  /** The matching section of the article, if any, e.g. "8 Installation und Konfiguration von heartbeat". */
  articleSection?: string;
  /** Prose for the runbook. */
  text?: string;
  steps: readonly PlanStep[];
}

interface StepBase {
  /** What the step does, in the imperative: "Write /etc/ha.d/ha.cf". */
  title: string;
  /** The nodes on which the step runs, in parallel. */
  nodes: readonly string[];
  why?: string;
  /**
   * Commands that a replacement machine in a standalone cluster runs instead of this step. If unset, it runs
   * the step. The exception is a `run` or `wait` step meant for only one server: such steps create the
   * cluster and its data, so they are skipped.
   */
  onReplacement?: readonly string[];
  /** True if only measurements need the step. A standalone cluster leaves it out. */
  forMeasuring?: true;
}

export interface PackagesStep extends StepBase {
  kind: 'packages';
  packages: readonly string[];
}

export interface FileStep extends StepBase {
  kind: 'file';
  path: string;
  /** Octal permission bits, e.g. 0o600. */
  mode: number;
  content: string;
  /** If true, runbooks show dots instead of the content. */
  secret?: boolean;
}

export interface RunStep extends StepBase {
  kind: 'run';
  /** Shell commands, run in order by one `sh -e`. */
  commands: readonly string[];
  timeoutMs: number;
}

export interface WaitStep extends StepBase {
  kind: 'wait';
  /** What is awaited, e.g. "DRBD to be Connected". */
  awaited: string;
  /**
   * A shell command that exits with status 0 when the wait is over. Its output is reported as the current
   * state.
   */
  until: string;
  timeoutMs: number;
  /** Ends the wait early if it cannot succeed. Printed plans only use the time limit. */
  hopeless?: Hopeless;
  /**
   * A longer wait than this is a sign of trouble, so lab begins to look for a loop in the servers' logs.
   * Default: 30 s.
   */
  usualMs?: number;
}

/** Called after each unsuccessful poll of a wait step. Returns a reason if the wait can no longer succeed. */
export type Hopeless = (poll: {
  /** The output of the step's `until` command, and how long that output has been unchanged. */
  seen: string;
  sameForMs: number;
  /**
   * Runs a command, and returns its output if it succeeds. Call it only if there is a sign of trouble,
   * because in virtual time an additional command shifts the timing of everything after it.
   */
  ask: (command: string) => Promise<string | undefined>;
}) => Promise<{ reason: string; resource?: string } | undefined>;

export type PlanStep = PackagesStep | FileStep | RunStep | WaitStep;

/** A mistake in an article, and what the stack does about it. */
export interface Erratum {
  section: string;
  says: string;
  right: string;
  why: string;
  /** How each edition handles the mistake. The period edition only fixes what cannot run as printed. */
  handling: string;
}
