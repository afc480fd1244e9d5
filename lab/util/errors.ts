/** Exit codes of the command line (docs/reference/command-line.md). */
export const exitCode = {
  pass: 0,
  fail: 1,
  unknown: 2,
  usage: 64,
  unavailable: 69,
  bug: 70,
  interrupted: 130,
} as const;

export type ExitCode = (typeof exitCode)[keyof typeof exitCode];

/**
 * An error that the user can act on: `message` says what happened, with the values, and `hint` what to do.
 * The command line reports every other error as a bug in lab.
 */
export class LabError extends Error {
  readonly hint: string | undefined;
  readonly exitCode: ExitCode;

  constructor(message: string, options: { hint?: string | undefined; exitCode: ExitCode; cause?: unknown }) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = new.target.name;
    this.hint = options.hint;
    this.exitCode = options.exitCode;
  }
}

/** Wrong input: an option, a name, a value, a file. */
export class UsageError extends LabError {
  constructor(message: string, hint?: string) {
    super(message, { exitCode: exitCode.usage, hint });
  }
}

/** The host lacks something: a program, memory, disk space, a free port or a lock. */
export class HostError extends LabError {
  constructor(message: string, hint?: string, cause?: unknown) {
    super(message, { exitCode: exitCode.unavailable, cause, hint });
  }
}

/**
 * A machine, the virtual network or a connection failed. This is a failure of the test setup, unless it is a
 * `NotRecoveredError`.
 */
export class InfrastructureError extends LabError {
  constructor(message: string, hint?: string, cause?: unknown) {
    super(message, { exitCode: exitCode.unknown, cause, hint });
  }
}

export class CommandError extends InfrastructureError {
  readonly node: string;
  readonly status: number | null;

  constructor(node: string, command: string, status: number | null, stderr: string) {
    const tail = stderr.trimEnd().split('\n').slice(-20).join('\n');
    super(
      `${node}: ${JSON.stringify(command)} ended with ${status === null ? 'a signal' : `status ${status}`}` +
        (tail === '' ? '' : `:\n${tail}`),
    );
    this.node = node;
    this.status = status;
  }
}

export class TimeoutError extends InfrastructureError {
  constructor(awaited: string, timeoutMs: number, lastState: string) {
    super(
      `waited ${(timeoutMs / 1000).toFixed(1)} s for ${awaited}; last seen: ${lastState === '' ? 'nothing' : lastState}`,
    );
  }
}

/** The cluster could not be provisioned or started. */
export class StartError extends InfrastructureError {
  /** The output of the last command. It may be long, e.g. the full cluster status. */
  readonly output: string;
  /** The resource that the cluster manager could not start. */
  readonly resource: string | undefined;

  constructor(message: string, output = '', resource?: string) {
    super(message);
    this.output = output;
    this.resource = resource;
  }
}

/**
 * The cluster did not recover in time: its clients stay blocked, or the service does not come back. When a
 * scenario throws this, the scenario ends, but the checks still judge the run. Any other
 * `InfrastructureError` marks the run as broken, except that a failed command does not hide proven harm.
 */
export class NotRecoveredError extends InfrastructureError {}

/** The clients did not write again in time. */
export class ClientsBlockedError extends NotRecoveredError {}

/** An event that the scenario waited for did not occur. */
export class EventMissedError extends NotRecoveredError {}

export class InterruptedError extends LabError {
  constructor() {
    super('interrupted', { exitCode: exitCode.interrupted });
  }
}

/** Quotes a name or value for a message. Control characters, which could change the terminal, are escaped. */
export function inQuotes(text: string): string {
  return `'${text.replaceAll(/\p{Cc}/gu, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`)}'`;
}

/** Returns the error that came first, if the clean-up of a `using` declaration has failed after it. */
export function firstError(error: unknown): unknown {
  return error instanceof SuppressedError ? firstError(error.suppressed) : error;
}

export function messageOf(error: unknown): string {
  const first = firstError(error);
  return first instanceof Error ? first.message : String(first);
}

/** Returns the result of synchronous work, or undefined if it throws. */
export function unlessThrows<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Returns a handler for `catch` that turns errors of one class into null, and rethrows all others. */
export function ignoring(Expected: new (...args: never[]) => Error): (error: unknown) => null {
  return (error) => {
    if (error instanceof Expected) return null;
    throw error;
  };
}

/** Returns a HostError whose message is `failure`, followed by the message of its cause. */
export function hostFailure(failure: string, cause: unknown, hint?: string): HostError {
  return new HostError(`${failure}: ${messageOf(cause)}`, hint, cause);
}

/**
 * Turns a failed system call into a HostError whose message begins with `failure`. Other errors are rethrown
 * unchanged.
 */
export function explainSystemError<T>(failure: string, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw hostFailure(failure, error);
  });
}
