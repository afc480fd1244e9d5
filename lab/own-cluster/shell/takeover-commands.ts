// Finds what the commands of a script promote, mount and start, and what they give up.
import { basename } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import { textsOf, type Text, type PlacedCommand } from '../model/shell-command.ts';
import { statementsOf, type Source, type Unchecked } from '../source.ts';
import type { Started } from '../model/resource.ts';

/** What one command does. */
interface Effect {
  started: Omit<Started, 'at'>[];
  /** Says which of its operands the script does not show, if any. */
  gap?: string;
}

const noEffect: Effect = { started: [] };
const printers = ['echo', 'printf', 'logger', ':'];
/** The programs that run the command which follows their own arguments. */
const runners = ['timeout', 'flock', 'nice', 'ionice', 'setsid', 'stdbuf', 'time', 'systemd-run', 'xargs'];

/**
 * Returns what commands promote, mount or start on this server. A command that may or may not run counts too.
 */
export function startedBy(
  commands: readonly PlacedCommand[],
  fstab: Source | undefined,
): { started: Started[]; unchecked: Unchecked[] } {
  const local = commands.filter(
    ({ runs, isRemote, program }) => runs !== 'never' && !isRemote && !printers.includes(program),
  );
  const effects = local.map((command) => ({ command, ...effectOf(toolCallOf(command), fstab) }));
  const certain = effects.flatMap(({ started }) => started);
  const isNew = (one: Effect['started'][number]): boolean =>
    !certain.some((each) => isDeepStrictEqual(each, one));
  const unchecked = effects.flatMap(({ command, started, gap }): Unchecked | [] => {
    const { at, program } = command;
    if (gap !== undefined) return { text: gap, at, remedy: 'Name it.' };
    if (started.length > 0) return [];
    const [mentioned] = effectOf(mentionedCallOf(command), fstab).started;
    if (mentioned === undefined || !isNew(mentioned)) return [];
    const text = `lab cannot tell whether ${program} promotes, mounts or starts what this line names`;
    return { text, at, remedy: 'Call drbdadm, mount or systemctl directly.' };
  });
  const placed = effects.flatMap(({ command, started }) =>
    started.map((each) => ({ ...each, at: command.at })),
  );
  return { started: placed, unchecked };
}

/** Something that a script stops, unmounts or demotes. */
export interface Released {
  kind: 'service' | 'mount' | 'drbd';
  /** Undefined if it concerns all of its kind, or the script does not show which. */
  name: string | undefined;
  /** True if the command surely runs, on this server, and nothing starts the service again. */
  isCertain: boolean;
}

/** Returns what commands stop, unmount or demote. */
export function releasedBy(commands: readonly PlacedCommand[]): Released[] {
  const reached = commands.filter(({ runs, program }) => runs !== 'never' && !printers.includes(program));
  const restarted = startedBy(reached, undefined).started.map(({ type }) => type);
  return reached.flatMap((command) => {
    const isSure = command.runs === 'always' && !command.isRemote;
    const direct = releasesOf(toolCallOf(command));
    if (direct.length === 0)
      return releasesOf(mentionedCallOf(command)).map((each) => ({ ...each, isCertain: false }));
    return direct.map((each) => ({ ...each, isCertain: isSure && !restarted.includes(each.name ?? '') }));
  });
}

function releasesOf([tool, ...given]: readonly Text[]): Omit<Released, 'isCertain'>[] {
  const program = basename(tool?.text ?? '');
  const operands = operandsAmong(given);
  const [first, second] = textsOf(operands);
  const released = (kind: Released['kind'], words: readonly (Text | undefined)[]) =>
    (words.length === 0 ? [undefined] : words).map((word) => ({
      kind,
      name:
        word?.isKnown === true && word.text !== 'all'
          ? word.text.replace(/\.service$|(?<=.)\/$/, '')
          : undefined,
    }));
  if (program === 'umount') return released('mount', operands);
  if (/^drbd(?:adm|setup)$/.test(program)) {
    const verb = operands.findIndex(({ text, isKnown }) => !isKnown || /^(?:secondary|down)$/.test(text));
    if (verb < 0) return [];
    return released('drbd', program === 'drbdadm' ? operands.slice(verb + 1) : []);
  }
  if (tool !== undefined && isInitScript(tool.text))
    return first === 'stop' ? released('service', [{ ...tool, text: program }]) : [];
  if (program === 'service') return second === 'stop' ? released('service', operands.slice(0, 1)) : [];
  const stops = first === 'stop' || (first === 'disable' && textsOf(given).includes('--now'));
  return program === 'systemctl' && stops ? released('service', operands.slice(1)) : [];
}

const isInitScript = (path: string): boolean => /^\/etc\/(?:rc\.d\/)?init\.d\/[^/]+$/.test(path);

function fromFirstTool(words: readonly Text[]): readonly Text[] {
  const tools = ['drbdadm', 'mount', 'umount', 'systemctl', 'service'];
  const first = words.findIndex(({ text }) => tools.includes(basename(text)) || isInitScript(text));
  return first < 0 ? [] : words.slice(first);
}

function toolCallOf({ program, words }: PlacedCommand): readonly Text[] {
  return runners.includes(program) ? fromFirstTool(words) : words;
}

/**
 * Returns what looks like the call of a tool in a command that lab does not know, such as `$MOUNT /srv` or
 * `retry "mount /srv"`. It may as well be a message.
 */
function mentionedCallOf({ words }: PlacedCommand): readonly Text[] {
  const split = words.flatMap((word, n) => {
    if (n === 0 && !word.isKnown)
      return { ...word, text: /(\w*)\W*$/.exec(word.text.toLowerCase())?.[1] ?? '' };
    return word.text.split(/\s+/).map((text) => ({ ...word, text }));
  });
  return fromFirstTool(split);
}

function effectOf([tool, ...given]: readonly Text[], fstab: Source | undefined): Effect {
  if (tool === undefined) return noEffect;
  const name = basename(tool.text);
  if (isInitScript(tool.text)) return serviceEffect([{ ...tool, text: name }, ...given]);
  if (name === 'service') return serviceEffect(given);
  if (name === 'systemctl') return systemctlEffect(given);
  if (name === 'drbdadm') return drbdadmEffect(given);
  return name === 'mount' ? mountEffect(given, fstab) : noEffect;
}

const operandsAmong = (words: readonly Text[]): Text[] => words.filter(({ text }) => !text.startsWith('-'));

function drbdadmEffect(given: readonly Text[]): Effect {
  const texts = textsOf(given);
  const verb = texts.indexOf('primary');
  if (verb < 0) return noEffect;
  const isForced = texts.some((each) => ['--force', '--overwrite-data-of-peer'].includes(each));
  const promotion = (name: string) => ({
    type: 'drbddisk',
    params: { drbd_resource: name, force: isForced ? 'true' : undefined },
  });
  const operands = operandsAmong(given.slice(verb + 1));
  // An unknown operand may name any resource, so it counts as `all`.
  if (operands.length === 0 || operands.some(({ isKnown, text }) => !isKnown || text === ''))
    return { started: [promotion('all')], gap: 'It is not known which resource this promotes' };
  // `r0/1` is a volume of the resource r0.
  return { started: operands.map(({ text }) => promotion(text.replace(/\/\d+$/, ''))) };
}

const startVerbs = ['start', 'restart', 'reload-or-restart'];

function systemctlEffect(given: readonly Text[]): Effect {
  const [verb, ...units] = operandsAmong(given);
  const enablesNow = verb?.text === 'enable' && textsOf(given).includes('--now');
  return enablesNow || startVerbs.includes(verb?.text ?? '') ? startOf(units) : noEffect;
}

function serviceEffect([unit, verb]: readonly Text[]): Effect {
  return unit !== undefined && startVerbs.includes(verb?.text ?? '') ? startOf([unit]) : noEffect;
}

function startOf(units: readonly Text[]): Effect {
  const known = units.filter(({ isKnown, text }) => isKnown && /^\w[\w@.-]*$/.test(text));
  const started = known.map(({ text }) => ({ type: text.replace(/\.service$/, ''), params: {} }));
  const isComplete = units.length > 0 && known.length === units.length;
  return isComplete ? { started } : { started, gap: 'It is not known which service this starts' };
}

/** The options of mount(8) that take a value, each with its short form. */
const mountOptions = new Map([
  ['--types', '-t'],
  ['--options', '-o'],
  ['--label', '-L'],
  ['--uuid', '-U'],
]);

function mountArgumentsOf(given: readonly Text[]): { operands: Text[]; options: Map<string, Text> } {
  const operands: Text[] = [];
  const options = new Map<string, Text>();
  const rest = [...given];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const option = mountOptions.get(word.text) ?? word.text;
    const value = [...mountOptions.values()].includes(option) ? rest.shift() : word;
    if (value === undefined) break;
    if (option === '-L') operands.unshift({ ...value, text: `LABEL=${value.text}` });
    else if (option === '-U') operands.unshift({ ...value, text: `UUID=${value.text}` });
    else if (option.startsWith('-')) options.set(option, value);
    else operands.push(word);
  }
  return { operands, options };
}

/** Only the mount of a disk counts, not a remount, a bind mount, or a file system of another host. */
function mountEffect(given: readonly Text[], fstab: Source | undefined): Effect {
  const { operands, options } = mountArgumentsOf(given);
  if (options.get('-o')?.text.split(',').includes('remount') === true) return noEffect;
  const mountsAll = options.has('-a') || options.has('--all');
  if (mountsAll || operands.some(({ isKnown }) => !isKnown))
    return { started: [], gap: 'It is not known what this mounts' };
  const [first = '', second] = textsOf(operands);
  const isDevice = /^(?:\/dev\/|UUID=|LABEL=)/.test(first);
  if (!isDevice && (second !== undefined || !first.startsWith('/'))) return noEffect;
  const [device, directory = first, fstype, fstabOptions] = fstabEntryOf(first, fstab);
  if (second === undefined)
    return {
      started: [{ type: 'Filesystem', params: { directory, device, fstype, options: fstabOptions } }],
    };
  // With both a device and a folder, mount(8) ignores the options in fstab.
  const type = options.get('-t');
  const typeInFstab = fstype === 'auto' ? undefined : fstype;
  const params = {
    directory: second,
    device: first,
    fstype: type?.isKnown === true ? type.text : typeInFstab,
  };
  return { started: [{ type: 'Filesystem', params }] };
}

/** Returns the fields of the entry for a folder or a device; nothing if there is none. */
function fstabEntryOf(path: string, fstab: Source | undefined): string[] {
  const trimmed = (field: string): string => field.replace(/(?<=.)\/$/, '');
  const entries = (fstab ? statementsOf(fstab) : []).map(({ text }) => text.split(/\s+/).map(trimmed));
  const byFolder = entries.find(([, folder]) => folder === trimmed(path));
  return byFolder ?? entries.find(([device]) => device === trimmed(path)) ?? [];
}
