import type { RunHost } from '../run/run-once.ts';
import type { KnownLab, OwnStack } from '../run/lab-folder.ts';
import type { Pool } from '../workers/pool.ts';
import type { KnownParts } from './matrix.ts';

/** What a night needs of the command line that starts it. */
export interface NightHost extends RunHost, Pick<KnownParts, 'stacks' | 'scenarios'> {
  /** Stacks that the user wrote, by name. */
  ownStacks?: ReadonlyMap<string, OwnStack>;
  /** Folder of the labs. */
  home: string;
  /** Folder of images and of what is remembered about this host. */
  cache: string;
  /** Results folder. */
  out: string;
  /** Runs at a time, if the user asked for a number. */
  jobs?: number | undefined;
  openWorkers: () => Promise<Pool>;
  listLabs: () => Promise<KnownLab[]>;
  /** Prints a line. */
  note: (text: string) => void;
}
