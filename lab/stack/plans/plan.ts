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
  /** The reason for the step, if it is not obvious. */
  why?: string;
  /**
   * Commands that a replacement machine in a standalone cluster runs instead of the step. By default it runs the step itself, but
   * skips commands and waits for only one server, because those create the cluster and its data.
   */
  onReplacement?: readonly string[];
  /** Only measurements need it, so a standalone cluster leaves it out. */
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
  /** Its content is shown as dots in runbooks. */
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
  /** A shell command that exits with status 0 when the wait is over. Its output is reported as the current state. */
  until: string;
  timeoutMs: number;
  /** Ends the wait early if it cannot succeed. Printed plans only use the time limit. */
  hopeless?: Hopeless;
}

/** Is called after each unsuccessful check. Returns a reason if the wait can no longer succeed. */
export type Hopeless = (look: {
  /** What `until` has printed, and for how long it has been the same. */
  seen: string;
  sameForMs: number;
  /** Returns the output of a command, if it succeeds. Use it only at a sign of trouble: it changes all later times of a cluster. */
  ask: (command: string) => Promise<string | undefined>;
}) => Promise<{ reason: string; resource?: string } | undefined>;

export type PlanStep = PackagesStep | FileStep | RunStep | WaitStep;

/** A mistake of an article, and what the stack does about it. */
export interface Erratum {
  /** The section of the article. */
  section: string;
  says: string;
  right: string;
  why: string;
  /** How each edition handles the mistake. The period edition only fixes what cannot run as printed. */
  handling: string;
}
