import { expandInText, scriptReader } from '../input/shell-variables.ts';
import { statementsOf, type Line, type Place, type Source } from '../source.ts';

/** Something that a script starts, under the name of the agent or unit that would do the same. */
export interface Started {
  type: string;
  params: Readonly<Record<string, string | undefined>>;
  at: Place;
}

type Unchecked = (Line & { remedy: string })[];

/**
 * Returns what the commands of keepalived's scripts promote, mount or start. A command that may or may not
 * run counts too.
 */
export function startedBy(commands: Line[], fstab: Source | undefined, unchecked: Unchecked): Started[] {
  const { read } = scriptReader();
  const loops = new Map<string, string>();
  return commands.flatMap(({ text: written, at }) => {
    const text = read(written).join(';').replace(/["']/g, '');
    return text.split(/[;&|]+/).flatMap((command) => {
      const [, loopVariable, items = ''] = /\bfor (\w+) in (.*)/.exec(command) ?? [];
      if (loopVariable !== undefined) loops.set(loopVariable, items);
      if (onlyPrints(command)) return [];
      const mount = mountOf(command, fstab);
      return [
        ...promotedBy({ text: command, at }, loops, unchecked),
        ...(mount === undefined ? [] : [{ type: 'Filesystem', params: mount, at }]),
        ...unitsStartedBy(command).map((unit) => ({ type: unit, params: {}, at })),
      ];
    });
  });
}

function programOf(command: string): string {
  return (
    /^[\s{(]*(?:(?:if|then|else|do|until|while|sudo|!|\S+\)) +)*(?:\S*\/)?(\S*)/.exec(command)?.[1] ?? ''
  );
}

const onlyPrints = (command: string): boolean =>
  ['echo', 'printf', 'logger'].includes(programOf(command)) && !/`|\$\(/.test(command);

/** @param loops the words over which each variable of a loop runs */
function promotedBy(
  { text: command, at }: Line,
  loops: ReadonlyMap<string, string>,
  unchecked: Unchecked,
): Started[] {
  const resolved = expandInText(command.replace(/ \d?>.*/, ''), loops);
  const given = /\bdrbdadm\b.* primary (.*)/.exec(resolved)?.[1] ?? '';
  // An unknown variable may name any resource, so treat it as `all`, and report that it was not checked.
  const operands = /^[\w. -]+/.exec(given.replace(/(?<!\S)(?:[\w.-]*\$|`).*/, 'all'))?.[0] ?? '';
  const words = operands.match(/(?<!\S)\w\S*/g) ?? [];
  // After any other program, further words may be part of a message: die "drbdadm primary r0 failed".
  const names: string[] = programOf(command) === 'drbdadm' ? words : words.slice(0, 1);
  if (/[$`]/.test(given) && names.includes('all'))
    unchecked.push({ text: 'It is not known which resource this promotes', at, remedy: 'Name it.' });
  const force = /--force|--overwrite-data-of-peer/.test(command) ? 'true' : undefined;
  return names.map((name) => ({ type: 'drbddisk', params: { drbd_resource: name, force }, at }));
}

const systemctlStart =
  /\bsystemctl (?:-\S+ +)*(?:(?:re)?start|(?<=--now )enable|enable(?=.* --now)) ([\w@. -]+)/;
const initScriptStart = /(?:\bservice |\/etc\/init\.d\/)([\w.-]+) (?:re)?start\b/;

function unitsStartedBy(command: string): string[] {
  const [, operands = ''] = systemctlStart.exec(command) ?? initScriptStart.exec(command) ?? [];
  return (operands.match(/(?<!\S)[a-z][\w@.-]*/gi) ?? []).map((unit) => unit.replace(/\.service$/, ''));
}

/**
 * Returns what a command mounts. If it names only the device or the folder, the rest is looked up in fstab.
 */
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
