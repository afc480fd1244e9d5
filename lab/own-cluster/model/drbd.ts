import type { Line, Source, Option, Place } from '../source.ts';

export interface DrbdFiles {
  /** All files as one text, in the order in which DRBD reads them. */
  lines: Line[];
  /** The files, keyed by their path on a server. */
  files: Map<string, Source>;
  /** The included files that are not among the sources. */
  missing: Line[];
}

export interface Drbd extends DrbdFiles {
  /** The versions that accept the files. */
  versions: ('8.4' | '9')[];
  /** The first error message of version 8.4, if any, and the line that it is about. */
  refusedBy84?: Line;
  /**
   * Set if the files use a feature that only DRBD 9 has: the error that 8.4 reports even after translation to
   * its syntax.
   */
  needs9?: Line;
  common: Option[];
  resources: DrbdResource[];
}

export interface DrbdResource {
  name: string;
  /** The options and handlers of `common`, followed by those of all sections of this resource. */
  options: Option[];
  hosts: { name: string; address: string; port: number; volumes: Volume[]; at: Place }[];
  at: Place;
}

export type Host = DrbdResource['hosts'][number];

export interface Volume {
  number: number;
  minor: number;
  /** The backing device; `none` on a diskless host. */
  disk: string;
  /** A device with an optional [index], or `internal`. */
  metaDisk: string;
}
