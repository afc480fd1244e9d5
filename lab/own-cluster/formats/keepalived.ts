import { isIPv4 } from 'node:net';
import { basename, dirname, join, relative } from 'node:path/posix';
import type { Resource } from '../cluster.ts';
import {
  optionOf,
  statementsOf,
  valueOf,
  linesOf,
  type Line,
  type Option,
  type Place,
  type Source,
} from '../source.ts';
import { groupBy } from '../../util/group-by.ts';
import type { ResourceLine } from './heartbeat.ts';
import {
  blocksOf,
  entriesOf,
  optionsOf,
  sectionsOf,
  subjectOf,
  type Block,
  type Section,
} from './keepalived-blocks.ts';
import { expandInText, scriptReader } from '../input/shell-variables.ts';
import { reachableStatementsOf } from '../shell/reachable.ts';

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
  /** The scripts that keepalived calls, with their paths on the servers. `source` is undefined if a script is not among the files. */
  scripts: (Line & { source: Source | undefined })[];
  /** The commands of all checks and notify scripts. */
  commands: Line[];
  /** The virtual_server blocks. */
  virtualServers: Section[];
  /** What lab cannot evaluate. */
  unchecked: (Line & { remedy: string })[];
}

/** A vrrp_instance. `resources` lists its addresses and whatever its scripts promote, mount or start. `node` is always empty. */
export interface Instance extends ResourceLine {
  name: string;
  /** The options of its sync group, followed by its own. */
  options: Option[];
  /** Its own block. */
  section: Section;
  /** The vrrp_sync_group that lists it. */
  group: Section | undefined;
}

/** Matches the paths of system programs, as opposed to the user's scripts. */
const systemProgramPath = /^\/(?:usr\/)?s?bin\/|^\/etc\/init\.d\//;

const interpreter = /^(?:(?:\S*\/)?(?:sudo|env|(?:ba|da)?sh|perl|python[\d.]*)(?: -[eux]+)* )+/;
/** Matches the path of a helper script, which another script calls or sources. */
const helperPath = /[^\s"'`=;&|()]*\/[\w.-]+\.sh(?![\w.])|\/(?:etc\/keepalived|usr\/local\/s?bin)\/[\w./-]+/g;

type Text = Pick<Source, 'file' | 'text'>;

export const include = /^\s*include[rmwba]?\s+"?([^"\s]+)/;

/** Returns the lines of keepalived.conf with its includes expanded. An include that matches no file is left in place. */
export function joinKeepalived(root: Text, among: readonly Text[], chain: readonly Text[] = [root]): Line[] {
  return linesOf(chain.at(-1) ?? root).flatMap((line) => {
    const [, pattern] = include.exec(line.text) ?? [];
    if (pattern === undefined) return line;
    const path = pattern.startsWith('/')
      ? join(dirname(root.file), relative('/etc/keepalived', pattern))
      : join(dirname(line.at.file), pattern);
    const wanted = new RegExp(
      `^${path.replace(/[^\w/-]/g, (character) => ({ '*': '[^/]*', '?': '[^/]' })[character] ?? `\\${character}`)}$`,
    );
    const found = among.filter(({ file }) => wanted.test(file) && !chain.some((each) => each.file === file));
    return found.length === 0 ? line : found.flatMap((each) => joinKeepalived(root, among, [...chain, each]));
  });
}

/** @param copied the user's scripts, and the files that keepalived.conf may include */
export function readKeepalived(source: Source, copied: readonly Source[], fstab?: Source): Keepalived {
  const lines = joinKeepalived(source, copied);
  const blocks = blocksOf(lines);
  const { scripts, commandsOf, unchecked } = readScripts(blocks, copied);
  for (const { at } of lines.filter(({ text }) => /^\s*[$@~]/.test(text)).slice(0, 1))
    unchecked.push({
      text: 'This file has variables ($), conditions (@) or loops (~), which lab does not evaluate',
      at,
      remedy: 'Write them out, in a copy of the file for each server.',
    });
  const groups = sectionsOf(blocks, 'vrrp_sync_group');
  const instances = sectionsOf(blocks, 'vrrp_instance').map((section): Instance => {
    const { name, at } = section;
    const group = groups.find((each) => membersOf(each).includes(name));
    const options = [...(group?.options ?? []), ...section.options];
    const commands = options
      .filter((each) => each.name === 'notify_master' || each.name === 'notify')
      .flatMap(({ value }) => commandsOf.get(value) ?? []);
    const addresses = options
      .filter((each) => each.name === 'virtual_ipaddress')
      .flatMap((each) => addressOf(each, options));
    const resources = [...addresses, ...resourcesIn(commands, fstab, unchecked)];
    return { name, node: '', at, options, section, group, resources };
  });
  const checks = sectionsOf(blocks, 'vrrp_script');
  const processes = sectionsOf(blocks, 'vrrp_track_process');
  const globals = sectionsOf(blocks, 'global_defs').flatMap(({ options }) => options);
  const commands = [...commandsOf.values()].flat();
  const virtualServers = sectionsOf(blocks, 'virtual_server');
  return {
    source,
    lines,
    instances,
    checks,
    processes,
    globals,
    scripts,
    commands,
    virtualServers,
    unchecked,
  };
}

function membersOf(group: Section): string[] {
  return entriesOf(group.options, 'group').flatMap(({ value }) => value.split(' '));
}

/**
 * Returns the address of each server that an instance with unicast names, for the instance that names the
 * most.
 */
export function unicastServers(keepalived: Keepalived | undefined): Option[] {
  const lists = (keepalived?.instances ?? []).map(({ options }) => {
    const named = [...entriesOf(options, 'unicast_src_ip'), ...entriesOf(options, 'unicast_peer')];
    return [...groupBy(named, subjectOf)].map(([value, [first]]) => ({ ...first, value }));
  });
  return lists.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

/** Finds the scripts that keepalived.conf calls. `commandsOf` maps each of its command lines to the commands that it runs. */
function readScripts(blocks: readonly Block[], copied: readonly Source[]) {
  const scripts: Keepalived['scripts'] = [];
  const unchecked: Keepalived['unchecked'] = [];
  const sourceOf = (path: string) => copied.find(({ file }) => basename(file) === basename(path));
  // Returns a command, followed by those of its helper scripts. A helper without a full path is assumed to be in `folder`.
  const withHelpers = (line: Line, folder: string, seen: Set<Source>): Line[] => [
    line,
    ...(line.text.match(helperPath) ?? []).flatMap((written) => {
      const path = /^\/[\w./-]+\/[\w.-]+$/.test(written) ? written : join(folder, basename(written));
      const helper = sourceOf(path);
      if (helper === undefined && path.endsWith('.sh') && !scripts.some(({ text }) => text === path))
        unchecked.push({ text: `The script ${path} is not among the files`, at: line.at, remedy: 'Add it.' });
      if (helper === undefined || seen.has(helper)) return [];
      seen.add(helper);
      scripts.push({ text: path, at: line.at, source: helper });
      return statementsOf(helper).flatMap((each) => withHelpers(each, dirname(path), seen));
    }),
  ];
  const commandsOf = new Map<string, Line[]>();
  for (const { name, value, at } of optionsOf(blocks.flatMap(({ children }) => children))) {
    if (!/^(?:notify\w*|(?:startup_|shutdown_)?script)$/.test(name)) continue;
    const [path = ''] = value.replace(interpreter, '').split(' ');
    const script = sourceOf(path);
    const isScript = path.startsWith('/') && (script !== undefined || !systemProgramPath.test(path));
    if (isScript) scripts.push({ text: path, at, source: script });
    const commands = isScript && script ? reachableStatementsOf(script, copied) : [{ text: value, at }];
    const seen = new Set(script && [script]);
    const allCommands = commands.flatMap((each) => withHelpers(each, dirname(path), seen));
    commandsOf.set(value, allCommands);
  }
  return { scripts, commandsOf, unchecked };
}

/**
 * Returns the checks that an instance tracks with a non-zero weight. `text` is the command, followed by the script that it calls.
 * `isMissing` is true if that script is not among the user's files.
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

function resource(type: string, named: Readonly<Record<string, string | undefined>>, at: Place): Resource {
  const params = Object.entries(named).flatMap(([name, value]) =>
    value === undefined ? [] : [{ name, value, at }],
  );
  const id = params[0]?.value ?? type;
  return { id, agent: `script:${type}`, type, params, meta: [], operations: [], parents: [], at };
}

function addressOf({ value, at }: Option, options: readonly Option[]): Resource[] {
  const [ip = '', mask] = value.replace(/ .*/, '').split('/');
  const nic = /\bdev (\S+)/.exec(value)?.[1] ?? valueOf(options, 'interface');
  return isIPv4(ip) || ip.includes(':') ? [resource('IPaddr2', { ip, cidr_netmask: mask, nic }, at)] : [];
}

/** Returns what a command mounts. If it names only the device or the folder, the rest is looked up in fstab. */
function mountOf(command: string, fstab: Source | undefined): Record<string, string | undefined> | undefined {
  const [, words = ''] =
    /^(?!.*(?:\b(?:echo|logger|printf|remount)\b|[: ]\/\/|:\/)).*(?<![\w-])mount( .*)/.exec(command) ?? [];
  const [first, second] = words.replace(/\d?>.*/, '').match(/(?<= )(?:\/|UUID=|LABEL=)\S*/g) ?? [];
  if (first === undefined || (second !== undefined && /^\/(?!dev\/)/.test(first))) return undefined;
  const trimmed = (path: string): string => path.replace(/(?<=.)\/$/, '');
  const entries = (fstab ? statementsOf(fstab) : []).map(({ text }) => text.split(/\s+/).map(trimmed));
  const [device, directory = first, fstype, options] =
    entries.find((each) => each[1] === trimmed(first)) ??
    entries.find((each) => each[0] === trimmed(first)) ??
    [];
  // With both a device and a folder, mount(8) ignores the options in fstab.
  return second === undefined
    ? { directory, device, fstype, options }
    : {
        directory: second,
        device: first,
        fstype: /-t +(\w+)/.exec(words)?.[1] ?? (fstype === 'auto' ? undefined : fstype),
      };
}

/** Returns the resources that commands promote, mount or start. A command that may or may not run counts too. */
function resourcesIn(commands: Line[], fstab: Source | undefined, unchecked: Keepalived['unchecked']) {
  const { read } = scriptReader();
  const loops = new Map<string, string>();
  const found = commands.flatMap(({ text: written, at }) => {
    const text = read(written).join(';').replace(/["']/g, '');
    return text.split(/[;&|]+/).flatMap((command) => {
      const [, loopVariable, items = ''] = /\bfor (\w+) in (.*)/.exec(command) ?? [];
      if (loopVariable !== undefined) loops.set(loopVariable, items);
      const program = /^[\s{(]*(?:(?:if|then|else|do|until|while|sudo|!|\S+\)) +)*(?:\S*\/)?(\S*)/.exec(
        command,
      )?.[1];
      if (['echo', 'printf', 'logger'].includes(program ?? '') && !/`|\$\(/.test(command)) return [];
      const resolved = expandInText(command.replace(/ \d?>.*/, ''), loops);
      // An unknown variable may name any resource, so treat it as `all`, and report that it was not checked.
      const given = /\bdrbdadm\b.* primary (.*)/.exec(resolved)?.[1] ?? '';
      const operands = /^[\w. -]+/.exec(given.replace(/(?<!\S)(?:[\w.-]*\$|`).*/, 'all'))?.[0];
      // After any other program, further words may be part of a message: die "drbdadm primary r0 failed".
      const promoted =
        operands?.match(/(?<!\S)\w\S*/g)?.slice(0, program === 'drbdadm' ? undefined : 1) ?? [];
      if (/[$`]/.test(given) && promoted.includes('all'))
        unchecked.push({ text: 'It is not known which resource this promotes', at, remedy: 'Name it.' });
      const mount = mountOf(command, fstab);
      const units =
        /\bsystemctl (?:-\S+ +)*(?:(?:re)?start|(?<=--now )enable|enable(?=.* --now)) ([\w@. -]+)/.exec(
          command,
        )?.[1] ?? /(?:\bservice |\/etc\/init\.d\/)([\w.-]+) (?:re)?start\b/.exec(command)?.[1];
      const force = /--force|--overwrite-data-of-peer/.test(command) ? 'true' : undefined;
      return [
        ...promoted.map((name) => resource('drbddisk', { drbd_resource: name, force }, at)),
        ...(mount === undefined ? [] : [resource('Filesystem', mount, at)]),
        ...(units?.match(/(?<!\S)[a-z][\w@.-]*/gi) ?? []).map((unit) =>
          resource(unit.replace(/\.service$/, ''), {}, at),
        ),
      ];
    });
  });
  // A script may try a plain promotion first, and then force it. The forced one is the risk, so keep that.
  return [...groupBy(found, ({ id }) => id).values()].map(
    (same) => same.find(({ params }) => valueOf(params, 'force')) ?? same[0],
  );
}
