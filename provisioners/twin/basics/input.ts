import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { placeText, type Place } from '../../../lab/own-cluster/source.ts';
import type { TwinOptions } from '../../../lab/own-cluster/twin-options.ts';
import type { Reliance } from '../../../lab/results/cluster/twin-facts.ts';
import { UsageError } from '../../../lab/util/errors.ts';
import type { KnownService } from './known-service.ts';
import type { ChangedSetting } from '../../../lab/own-cluster/patch/edits/setting-edits.ts';

/** `routine` marks what all twins share. A reliance says when the stand-in can decide a verdict. */
export type Weight = 'routine' | Reliance;

export interface Input {
  /** The configuration of the first server, with the changed settings. */
  configuration: Configuration;
  changed: readonly ChangedSetting[];
  options: TwinOptions;
  /** The table `twinServices`. It is passed in, because its functions depend on the layout. */
  knownServices: readonly KnownService[];
  /** The file and line to cite in messages that concern no particular line. */
  mainFile: Place;
  /** Reports a stand-in: a place where the twin differs from the user's cluster. */
  addCaveat: (at: Place, text: string, ...weights: Weight[]) => void;
}

/** The files can be read, but no twin can be built from them. */
export class NoTwinError extends UsageError {
  readonly at: Place;
  readonly reason: string;

  constructor(at: Place, reason: string, hint: string) {
    super(`${placeText(at)}: cannot build a twin: ${reason}`, hint);
    this.at = at;
    this.reason = reason;
  }
}

/**
 * Returns a name or path from the user's files, or throws if it is missing or would need quoting in a shell
 * or a configuration file.
 */
export function plainWord(value: string | undefined, what: string, at: Place): string {
  if (value !== undefined && /^[\w/][\w./:@+-]*$/.test(value)) return value;
  throw new NoTwinError(
    at,
    value === undefined ? `${what} is missing` : `${what} '${value}' has unusual characters`,
    'write it with letters, digits and . / : @ + - _',
  );
}
