// Follows the command lines in keepalived.conf into the user's scripts.
import { basename, dirname, join } from 'node:path/posix';
import { followWithHelpers, type Followed } from '../../shell/with-helpers.ts';
import type { PlacedCommand } from '../../model/shell-command.ts';
import {
  linesOf,
  placeText,
  statementsOf,
  type Line,
  type Place,
  type Source,
  type Unchecked,
} from '../../source.ts';
import type { Block, CalledScript, Call, State } from '../../model/keepalived.ts';
import { startedBy } from '../../shell/takeover-commands.ts';

/** Matches the paths of system programs, as opposed to the user's scripts. */
const systemProgramPath = /^\/(?:usr\/)?s?bin\/|^\/etc\/init\.d\//;
const interpreter = /^(?:(?:\S*\/)?(?:sudo|env|(?:ba|da)?sh|perl|python[\d.]*)(?: -[eux]+)* )+/;
/** Matches the path of a file that a script needs, which the twin must therefore have too. */
const helperPath =
  /(?<![^\s"'`=;&|()])[^\s"'`=;&|()]*\/[\w.-]+\.sh(?![\w.])|\/(?:etc\/keepalived|usr\/local\/s?bin)\/[\w./-]+/g;

export const isOtherLanguage = ({ file, text }: Source): boolean =>
  text.startsWith('#!') ? !/^.*\b(?:ba|da|k|z)?sh\b/.test(text) : /\.(?:py|pl|rb)$/.test(file);

const isShellScript = (source: Source): boolean =>
  !isOtherLanguage(source) && (source.file.endsWith('.sh') || source.text.startsWith('#!'));

function sourceNamed(path: string, copied: readonly Source[]): Source | undefined {
  return copied.find(({ file }) => basename(file) === basename(path));
}

/** @param copied the user's scripts */
export function callsOf(
  blocks: readonly Block[],
  copied: readonly Source[],
  fstab: Source | undefined,
): Call[] {
  const options = blocks
    .flatMap(({ children }) => children)
    .filter(
      ({ name, children }) =>
        children.length === 0 && /^(?:notify\w*|(?:startup_|shutdown_)?script)$/.test(name),
    );
  return options.map((option) => callOf(option, copied, fstab));
}

function callOf(option: Block, copied: readonly Source[], fstab: Source | undefined): Call {
  const files = filesOf(option, copied);
  const runsIn = (state: State): boolean => ['notify', `notify_${state.toLowerCase()}`].includes(option.name);
  const followedIn = (state: State): Followed[] =>
    runsIn(state) ? followInState(option, state, files.scripts, copied) : [];
  const master = followedIn('MASTER');
  const backup = followedIn('BACKUP');
  const fault = followedIn('FAULT');
  const commandsOf = (followed: readonly Followed[]): PlacedCommand[] =>
    followed.flatMap(({ commands }) => commands);
  const commandsIn = { MASTER: commandsOf(master), BACKUP: commandsOf(backup), FAULT: commandsOf(fault) };
  const isFollowed =
    files.unchecked.length === 0 &&
    files.scripts.every(({ source }) => source !== undefined && !isOtherLanguage(source)) &&
    [...master, ...backup, ...fault].every(({ gaps }) => gaps.length === 0);
  const call = { option, ...files, started: [], commandsIn, isFollowed };
  if (!runsIn('MASTER')) return call;
  const { started, unchecked } = takeoverOf(master, files.scripts, fstab);
  return { ...call, started, unchecked: [...files.unchecked, ...unchecked] };
}

/** Returns the command that keepalived runs. It passes the new state only to the script of `notify`. */
function commandLineOf({ name, written, at }: Block, state: string): Line {
  // A user and a group may follow a quoted command.
  const command = /^(["'])(.*)\1(?: +[\w-]+){0,2}$/.exec(written)?.[2] ?? written;
  return { text: name === 'notify' ? `${command} "$type" "$name" ${state} "$priority"` : command, at };
}

function follow(lines: readonly [Line, ...Line[]], option: Block, copied: readonly Source[]): Followed {
  return followWithHelpers(lines, (path: string, caller: Place) => {
    const isProgram = systemProgramPath.test(path) || !(path.includes('/') || path.endsWith('.sh'));
    // If a script calls /etc/init.d/nginx, that starts a service. If keepalived calls it, it is the notify
    // script.
    if (isProgram && !(caller === option.at && path.startsWith('/'))) return undefined;
    const source = sourceNamed(path, copied);
    return source === undefined || isOtherLanguage(source) ? undefined : source;
  });
}

/** Returns the places of the lines whose commands never run, whatever the new state is. */
function unreachedPlaces(option: Block, copied: readonly Source[]): Set<string> {
  const { commands, gaps } = follow([commandLineOf(option, '"$state"')], option, copied);
  if (gaps.length > 0) return new Set();
  const byPlace = [...Map.groupBy(commands, ({ at }) => placeText(at))];
  return new Set(byPlace.flatMap(([place, own]) => (own.every(({ runs }) => runs === 'never') ? place : [])));
}

/** Finds the script of an option, and the files that it names, whether it runs them or only reads them. */
function filesOf(
  option: Block,
  copied: readonly Source[],
): Pick<Call, 'scripts' | 'statements' | 'unchecked'> {
  const { value, at } = option;
  const [path = ''] = value.replace(interpreter, '').split(' ');
  const source = sourceNamed(path, copied);
  const isScript = path.startsWith('/') && (source !== undefined || !systemProgramPath.test(path));
  const scripts: CalledScript[] = isScript ? [{ text: path, at, source }] : [];
  const unchecked: Unchecked[] = [];
  const unreached = unreachedPlaces(option, copied);
  const reachedIn = (script: Source): Line[] =>
    statementsOf(script).filter((each) => !unreached.has(placeText(each.at)));
  // A helper without a full path is assumed to be in `folder`.
  const withHelpers = (line: Line, folder: string): Line[] => [
    line,
    ...(line.text.match(helperPath) ?? []).flatMap((written) => {
      const full = /^\/[\w./-]+\/[\w.-]+$/.test(written) ? written : join(folder, basename(written));
      const helper = sourceNamed(full, copied);
      if (helper === undefined && full.endsWith('.sh') && !scripts.some(({ text }) => text === full))
        unchecked.push({ text: `The script ${full} is not among the files`, at: line.at, remedy: 'Add it.' });
      if (helper === undefined || scripts.some((each) => each.source === helper)) return [];
      scripts.push({ text: full, at: line.at, source: helper });
      return reachedIn(helper).flatMap((each) => withHelpers(each, dirname(full)));
    }),
  ];
  const own = isScript && source !== undefined ? reachedIn(source) : [{ text: value, at }];
  return { statements: own.flatMap((each) => withHelpers(each, dirname(path))), scripts, unchecked };
}

function followInState(
  option: Block,
  state: State,
  scripts: readonly CalledScript[],
  copied: readonly Source[],
): Followed[] {
  const followed = [follow([commandLineOf(option, state)], option, copied)];
  // Another program, such as flock, may run a script that is only named. Its arguments are then unknown.
  for (const source of scripts.flatMap((each) => each.source ?? []).filter(isShellScript)) {
    const [first, ...rest] = linesOf(source);
    const isFollowed = followed.some(({ helpers }) => helpers.includes(source));
    if (first !== undefined && !isFollowed) followed.push(follow([first, ...rest], option, copied));
  }
  return followed;
}

/** Works out what a notify script does when the server becomes master. */
function takeoverOf(
  followed: readonly Followed[],
  scripts: readonly CalledScript[],
  fstab: Source | undefined,
): Pick<Call, 'started' | 'unchecked'> {
  const sources = scripts.flatMap(({ source }) => source ?? []);
  const { started, unchecked } = startedBy(
    followed.flatMap(({ commands }) => commands),
    fstab,
  );
  const gaps = followed
    .flatMap((each) => each.gaps)
    .map((gap) => ({ ...gap, remedy: "Check the script with 'bash -n'." }));
  return {
    started,
    unchecked: [...gaps, ...unchecked, ...sources.filter(isOtherLanguage).flatMap(unreadTakeover)],
  };
}

/**
 * Reports a script in another language, unless it names no tool of a takeover, like one that only sends mail.
 */
function unreadTakeover(script: Source): Unchecked | [] {
  const line = statementsOf(script).find(({ text }) =>
    /\b(?:drbdadm|mount|systemctl|service|init\.d)\b/.test(text),
  );
  if (line === undefined) return [];
  return {
    text: 'This is not a shell script, so lab cannot tell what it promotes, mounts or starts',
    at: line.at,
    remedy: 'In a copy of the files, replace it with a shell script that runs the same commands.',
  };
}
