/** What provisioning does, as data. `lab plan` prints it, `lab up` applies the very same value. */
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
  /** The article's own section, as "8 Installation und Konfiguration von heartbeat"; absent where it has none. */
  articleSection?: string;
  /** Prose for the runbook. */
  text?: string;
  steps: readonly PlanStep[];
}

interface StepBase {
  /** What the step does, in the imperative: "Write /etc/ha.d/ha.cf". */
  title: string;
  /** Names of the nodes it runs on, at once. */
  nodes: readonly string[];
  /** Why, where the reader would wonder. */
  why?: string;
  /**
   * Commands to run instead on a machine that replaces another one in a standalone cluster. By default it does the step, unless that
   * is a command or a wait for only one of the servers: those create the cluster and its data.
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
  /** What is awaited, as "DRBD to be Connected". */
  awaited: string;
  /** Shell command that ends with status 0 when it is there; what it prints is the state seen. */
  until: string;
  timeoutMs: number;
  /** Printed plans only have the time limit. */
  hopeless?: Hopeless;
}

/** After each look in vain, returns the reason if waiting is of no use any more. */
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
  /** Where: the article's section. */
  section: string;
  says: string;
  right: string;
  why: string;
  /** What each edition does: the period edition mends only what cannot run as printed. */
  handling: string;
}
