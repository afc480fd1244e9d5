import type { ResourceLine, Started } from './resource.ts';
import {
  optionOf,
  valueOf,
  type Line,
  type Option,
  type Place,
  type Source,
  type Unchecked,
} from '../source.ts';
import type { PlacedCommand } from './shell-command.ts';

export interface Keepalived {
  source: Source;
  /** The lines of keepalived.conf, with its includes expanded. */
  lines: Line[];
  instances: Instance[];
  /** The vrrp_script blocks. */
  checks: Section[];
  /** The vrrp_track_process blocks. */
  processes: Section[];
  /** The options of global_defs. */
  globals: Option[];
  /**
   * The scripts that keepalived calls, with their paths on the servers. `source` is undefined if a script is
   * not among the files.
   */
  scripts: CalledScript[];
  /** The commands of all checks and notify scripts. */
  commands: Line[];
  /** The virtual_server blocks. */
  virtualServers: Section[];
  /** What lab cannot evaluate. */
  unchecked: Unchecked[];
  /** What each check and notify script runs. */
  calls: Call[];
  /** What keepalived says about the file; undefined if it was not asked. */
  configTest?: ConfigTest | undefined;
}

/**
 * A vrrp_instance. `resources` lists its addresses and whatever its scripts promote, mount or start. `node`
 * is always empty.
 */
export interface Instance extends ResourceLine {
  name: string;
  /** The options of its sync group, followed by its own. */
  options: Option[];
  /** Its own block. */
  section: Section;
  /** The vrrp_sync_group that lists it. */
  group: Section | undefined;
  /** Its notify scripts, and those of its sync group. */
  calls: Call[];
}

/** A message of `keepalived --config-test`. */
export interface Complaint {
  text: string;
  /** The line that it is about, if keepalived names one. */
  line: Line | undefined;
  /** The option on that line, preceded by the blocks that contain it. Empty for a line such as `}`. */
  path: Block[];
}

export interface ConfigTest {
  complaints: Complaint[];
  /** True if keepalived crashed during the test. */
  hasCrashed: boolean;
  /** The options that were not tested, because a later release has introduced them. */
  newer: { name: string; since: string; at: Place }[];
}

/** A named block at the top level of keepalived.conf. */
export interface Section {
  name: string;
  /** The block's options, including the entries of nested blocks such as unicast_peer. */
  options: Option[];
  /**
   * How many blocks precede it. keepalived reads the file once, so a block can only refer to earlier checks.
   */
  position: number;
  at: Place;
}

export interface Block extends Option {
  /** The value with its quotes. */
  written: string;
  children: Block[];
  /** The place of its closing brace, if it has braces. */
  end?: Place;
}

/** A script with its path on the servers. `source` is undefined if it is not among the files. */
export type CalledScript = Line & { source: Source | undefined };

/** What an option such as `notify_master` or `script` runs. */
export interface Call {
  option: Block;
  /** Its script, followed by the files that this script names. */
  scripts: CalledScript[];
  /** The lines of all these scripts, without those that never run. */
  statements: Line[];
  /** What it promotes, mounts or starts when the server becomes master. */
  started: Started[];
  unchecked: Unchecked[];
  /** The commands that it runs when the server enters each of these states. */
  commandsIn: Record<State, PlacedCommand[]>;
  /** False if it runs a script that is missing, or that lab cannot follow. */
  isFollowed: boolean;
}

export type State = 'MASTER' | 'BACKUP' | 'FAULT';

/** Returns the lines of a list such as unicast_peer. */
export function entriesOf(options: readonly Option[], list: string): Option[] {
  return options.filter(({ name, value }) => name === list && value !== '');
}

/** Returns the address or name with which a line of a list begins, without a prefix length. */
export function subjectOf({ value }: Option): string {
  return value.replace(/[ /].*/, '');
}

/**
 * Returns the address of each server that an instance with unicast names, for the instance that names the
 * most.
 */
export function unicastServers(keepalived: Keepalived | undefined): Option[] {
  const lists = (keepalived?.instances ?? []).map(({ options }) => {
    const named = [...entriesOf(options, 'unicast_src_ip'), ...entriesOf(options, 'unicast_peer')];
    return [...Map.groupBy(named, subjectOf)].map(([value, [first]]) => ({ ...first, value }));
  });
  return lists.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

/**
 * Returns the checks that an instance tracks with a non-zero weight. `text` is the command, followed by the
 * script that it calls. `isMissing` is true if that script is not among the user's files.
 */
export function weightedChecks(
  keepalived: Keepalived | undefined,
  instanceOptions: readonly Option[] = [],
): (Line & { name: string; weight: number; isMissing: boolean })[] {
  return instanceOptions
    .filter(({ name }) => name.startsWith('track_'))
    .flatMap(({ value, at }) => {
      const [name = '', , instanceWeight] = value.split(' ');
      const check = keepalived?.checks.find((each) => each.name === name)?.options;
      const command = optionOf(check, 'script');
      const script = keepalived?.scripts.find((each) => each.at === command?.at);
      const weight = Number(instanceWeight ?? valueOf(check, 'weight') ?? 0);
      const text = `${command?.value ?? ''}\n${script?.source?.text ?? ''}`;
      return weight === 0
        ? []
        : { name, weight, text, at, isMissing: script !== undefined && script.source === undefined };
    });
}
