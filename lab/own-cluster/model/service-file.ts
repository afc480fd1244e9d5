import type { Line, Option, Place } from '../source.ts';

/** The services whose configuration lab reads, named like their kinds of resources. */
export type ReadService = 'mariadb' | 'postgresql' | 'samba';

/**
 * A supplied file that may configure a service. It keeps only names, paths and the options that lab knows,
 * because the text may have secrets.
 */
export interface ServiceFile {
  /** For a here-document, this is the script. */
  file: string;
  /** Its first line that is no comment. */
  at: Place;
  /** The folder that stands for the server's root. For a loose file, it is the folder of that file. */
  root: string;
  /** The path below `root`, with a leading slash. */
  path: string;
  /** True if the place of the file does not show its path on the server. */
  isLoose: boolean;
  /** `launcher` is a unit, a drop-in or a file of variables, with which a service is started. */
  role: 'settings' | 'launcher' | 'script';
  /** The name of the software that it belongs to, if lab recognises that. */
  software: string | undefined;
  /** The absolute paths that it names outside of comments. */
  paths: Line[];
  /** The lines that seem to set an option of a service that lab reads, whatever their syntax is. */
  mentions: Mention[];
  /** What such a service would read from it. */
  setup: Setup | undefined;
}

export interface Mention extends Option {
  service: ReadService;
}

/** A configuration file with everything that it includes. */
export interface Setup {
  service: ReadService;
  /** In the order in which the service reads them. */
  options: Option[];
  /** The file itself, and those that it includes. */
  files: string[];
  /** The includes that are not among the supplied files, or that lab does not follow. */
  missing: Line[];
}

/** What the servers do at boot, as far as setup scripts and systemd's links show it. */
export interface BootSetting extends Line {
  /** With `unit`, `text` is the name of a service. With `mount`, it is a line that a script adds to fstab. */
  kind: 'unit' | 'mount';
}
