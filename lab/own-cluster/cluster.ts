import type { Cib } from './model/cib.ts';
import type { Corosync } from './model/corosync.ts';
import type { Drbd } from './model/drbd.ts';
import type { ResourceLine } from './model/resource.ts';
import type { Export } from './model/nfs.ts';
import type { Line, Option, Source, UnreadableError, Place } from './source.ts';
import type { Keepalived } from './model/keepalived.ts';
import type { BootSetting, ServiceFile } from './model/service-file.ts';
import type { Sighting } from './other-software.ts';

/** A user's cluster, as far as the files describe it. Every value records its file and line. */
export interface OwnCluster {
  /** One for each server that has files of its own. */
  configurations: [Configuration, ...Configuration[]];
  /**
   * Template fields that the user did not fill in, such as `{{ address }}` or CHANGEME. In `sources`, made-up
   * values replace them.
   */
  placeholders: Line[];
  /** Files, lines and commands that were left out because they cannot be read. */
  unread: UnreadableError[];
  /** What `lab` ignored because it cannot change the result of the audit, with the reason. */
  skipped: Line[];
  /** What `lab` could not check, although it may change the result of the audit. */
  unchecked: (Line & { remedy?: string })[];
  /** The files that are not cluster configuration. `content` is e.g. 'a log', or empty if it is unknown. */
  others: { file: string; content: string }[];
  /** The files with which drbd-reactor manages a service. */
  reactorFiles: string[];
  /** The signs of other software and of data, in all files. */
  sightings: Sighting[];
  bootSettings: BootSetting[];
  /** True for a report, or a copy of all of /etc. It has the files of every installed package, used or not. */
  isWholeSystem: boolean;
  secrets?: ComparedSecret[] | undefined;
}

/**
 * The configuration of one server. A field whose file was not given is undefined (`sbd`, `exports`,
 * `nfsConf`: empty).
 */
export interface Configuration {
  /** The server's folder, archive or keepalived file; empty if all servers have the same files. */
  folder: string;
  sources: Source[];
  haCf: Option[] | undefined;
  haresources: ResourceLine[] | undefined;
  corosync: Corosync | undefined;
  cib: Cib | undefined;
  /** The variables of SBD, and the timeouts stored on the SBD disk. */
  sbd: Option[];
  keepalived: Keepalived | undefined;
  drbd: Drbd | undefined;
  exports: Export[];
  nfsConf: Option[];
  /** The files that may configure its services. No twin gets them. */
  serviceFiles: ServiceFile[];
}

/** Where the servers set one secret, and whether they agree. It does not contain the secret itself. */
export interface ComparedSecret {
  name: string;
  places: { server: string; at: Place }[];
  differs: boolean;
  notFoundOn: string[];
}
