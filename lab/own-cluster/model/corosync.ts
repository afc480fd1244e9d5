import type { Line, Option, Place } from '../source.ts';

export interface Corosync {
  /** All options, each named by its full path, e.g. totem.token. */
  options: Option[];
  /** All sections. Their options are named without the path, e.g. token. */
  sections: Section[];
  /** Lines that are not options. Corosync 1 and 2 skip them; Corosync 3 does not start. */
  invalidLines: Line[];
}

export interface Section {
  path: string;
  options: Option[];
  at: Place;
}

export function sectionsOf(corosync: Corosync | undefined, path: string): Section[] {
  return (corosync?.sections ?? []).filter((section) => section.path === path);
}
