import type { Cib, Parent } from './formats/cib/read.ts';
import type { Corosync } from './formats/corosync/read.ts';
import type { Drbd } from './formats/drbd/read.ts';
import type { ResourceLine } from './formats/heartbeat/read.ts';
import type { Export } from './formats/nfs/read.ts';
import type { Collected } from './input/collect.ts';
import type { Line, Option, Place, Source, UnreadableError } from './source.ts';
import type { Keepalived } from './formats/keepalived/read.ts';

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
  unchecked: Collected['unchecked'];
  /** The given files that are not cluster configuration, e.g. logs. */
  others: Collected['others'];
  reactorFiles: Collected['reactorFiles'];
  sightings: Collected['sightings'];
  secrets?: Collected['secrets'];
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
}

/** A Pacemaker primitive, an entry in haresources, or a command in a keepalived script. */
export interface Resource {
  id: string;
  /** Such as ocf:heartbeat:IPaddr2, systemd:nfs-server, or heartbeat:drbddisk for haresources. */
  agent: string;
  /** The last component of `agent`, e.g. IPaddr2. */
  type: string;
  params: Option[];
  meta: Option[];
  operations: Option[][];
  /** The group and the clone that contain it, the innermost first. */
  parents: Parent[];
  at: Place;
  /** What the user's own script, agent or unit does at a start. Absent if it is not among the files. */
  ownScript?: {
    file: string;
    /** What it promotes and mounts, as resources of the agents that would do the same. */
    storage: Resource[];
    /** Where lab cannot tell that. */
    unchecked: (Line & { remedy: string })[];
  };
}
