import type { Advice } from '../../results/advice.ts';

/** An edit of the user's files that no setting of the twin can express. */
export type Recipe =
  /** Keeps a port of this address resource closed while the service moves, and then wakes the clients. */
  | { kind: 'portblock'; address: string; port: number }
  /** Starts this address resource after the rest of its service. */
  | { kind: 'address-last'; address: string }
  /** Lets DRBD mark the replica of a lost peer as outdated, through heartbeat's other links. */
  | { kind: 'dopd' }
  /** Turns fencing on, for a trial. */
  | { kind: 'fence-device' };

/** Advice that `lab` can write into the user's files: its `set`, and its `recipe`. */
export interface FileChange extends Advice {
  recipe?: Recipe;
  /** The finding of the audit that the change removes. */
  finding?: string;
}

/** Splits `name=value`. */
export function assignmentOf(text: string): [name: string, value: string] {
  const [name = '', ...rest] = text.split('=');
  return [name, rest.join('=')];
}
