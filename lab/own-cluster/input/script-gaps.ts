import { basename } from 'node:path/posix';
import { changesCluster } from '../shell/cluster-commands.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../model/shell-command.ts';
import { scriptOf, uncertainChanges } from '../shell/left-out.ts';
import { fileCallOf } from '../shell/wrappers.ts';
import { writesOf, type FileChange } from '../shell/written-files.ts';
import { firstLineOf, clusterKinds, type Line, type Source, type Kind } from '../source.ts';
import { isTaskFile } from './ansible.ts';
import { isNotesFile, kindOf } from './file-kinds.ts';
import { kindByPath } from '../file-names.ts';

interface SetupScript {
  file: string;
  commands: ShellCommand[];
  /** What lab reads from it: the script itself, and the files that it writes. */
  sources: Source[];
}

const auditedKinds = [...clusterKinds, 'exports', 'nfs.conf', 'sbd'];

export const looksLikeScript = (file: string, text: string): boolean =>
  file.endsWith('.sh') || /^#!.*sh\b/.test(text);

/** Returns `pcs` or `crmsh` for a script with such commands in any position, e.g. after `then`. */
export function kindOfScript(file: string, text: string): Kind | undefined {
  return looksLikeScript(file, text) ? kindOfCommands(file, text) : undefined;
}

export function kindOfCommands(file: string, text: string): Kind | undefined {
  if (!/\b(?:pcs|crm)\b/.test(text)) return undefined;
  const lines = scriptOf({ text })
    .commands.filter(changesCluster)
    .flatMap((each) => [[each.program, ...argumentsOf(each)].join(' '), ...textsOf(each.input?.lines ?? [])]);
  const kind = kindOf(file, lines.join('\n'));
  return kind === 'pcs' || kind === 'crmsh' ? kind : undefined;
}

/**
 * Finds the places where scripts and Ansible tasks configure the cluster in a way that lab does not follow.
 * @param texts all supplied files
 * @returns those places, and the sources, in which the scripts that may not run are marked
 */
export function followSetupScripts(
  texts: ReadonlyMap<string, string | undefined>,
  sources: readonly Source[],
): { sources: Source[]; unchecked: Line[] } {
  const suppliedNames = new Set([...texts.keys()].map((file) => basename(file)));
  const sourcesByFile = Map.groupBy(sources, ({ file }) => file);
  const scripts: SetupScript[] = [];
  const unchecked: Line[] = [];
  for (const [file, text = ''] of texts) {
    const own = sourcesByFile.get(file) ?? [];
    const isRead = own.some(({ kind, path }) => kind === 'pcs' || path !== undefined);
    if (own.some(({ kind }) => kind === 'verbatim') || text.includes('\0') || isNotesFile(file, text))
      continue;
    if (own.length > 0 && isTaskFile(file, text)) {
      const tasks = 'These are Ansible tasks. Their conditions, loops and modules were not evaluated';
      unchecked.push({ text: tasks, at: firstLineOf(file) });
    } else if (isRead || looksLikeScript(file, text) || (own.length > 0 && /^\s*(?:sudo )?crm /m.test(text)))
      scripts.push({ file, commands: scriptOf({ text }).commands, sources: own });
  }
  const changing = changingFunctionsOf(scripts);
  const suppliedKinds = new Set(sources.map(({ kind }) => kind));
  for (const script of scripts)
    unchecked.push(
      ...ownGapsOf(script, suppliedNames, suppliedKinds),
      ...callsOfOtherFunctions(script, changing),
    );
  const uncertain = uncertainlyRun(scripts);
  for (const { at, file } of uncertain) unchecked.push({ text: `${file} may or may not run`, at });
  const uncertainFiles = new Set(uncertain.map(({ file }) => file));
  return {
    sources: sources.map((each) => (uncertainFiles.has(each.file) ? { ...each, mayNotRun: true } : each)),
    unchecked,
  };
}

function ownGapsOf(
  { file, commands, sources }: SetupScript,
  suppliedNames: ReadonlySet<string>,
  suppliedKinds: ReadonlySet<Kind>,
): Line[] {
  const reachable = commands.filter(({ runs }) => runs !== 'never');
  const { otherChanges } = writesOf(commands, (name) => suppliedNames.has(name));
  // A script from which lab reads nothing is listed as not used, unless it may have written a missing part.
  const isMissingPart = ({ path, uncertainText }: FileChange): boolean => {
    const kind = kindByPath(path);
    return (
      uncertainText !== undefined ||
      (kind !== undefined && clusterKinds.includes(kind) && !suppliedKinds.has(kind))
    );
  };
  const changes = otherChanges.filter((each) => sources.length > 0 || isMissingPart(each));
  const edits = changes
    .filter(isAudited)
    .map((each) => ({ text: changeText(each), at: { file, line: each.line } }));
  if (sources.length === 0) return edits;
  const otherCib = 'The commands after this line may change a copy of the CIB instead of the cluster';
  const exports = reachable.filter(
    (each) =>
      each.program === 'export' && argumentsOf(each).some((word) => /^CIB_(?:file|shadow)\b/.test(word)),
  );
  const missingScripts = reachable.flatMap((each) => {
    const name = scriptRunBy(each);
    if (!name.endsWith('.sh') || suppliedNames.has(name)) return [];
    return { text: `The script ${name} is not among the files`, at: { file, line: each.line } };
  });
  // The readers of pcs and crmsh report such commands themselves.
  const hasReader = sources.some(({ path }) => path === undefined);
  return [
    ...exports.map(({ line }) => ({ text: otherCib, at: { file, line } })),
    ...edits,
    ...missingScripts,
    ...(hasReader ? [] : uncertainChanges(file, commands)),
  ];
}

function isAudited({ path, uncertainText = '' }: FileChange): boolean {
  const kind = kindByPath(path) ?? kindOf(path, uncertainText) ?? '';
  return auditedKinds.includes(kind) || /^\$\{?\w+\}?$/.test(path);
}

function changeText({ path, uncertainText }: FileChange): string {
  if (uncertainText !== undefined)
    return `This command writes ${path}, but may or may not run, so lab leaves it out`;
  return `This command changes ${path}, so lab cannot tell what that file contains`;
}

/** Returns the name of the file that a command runs or sources. */
function scriptRunBy(command: ShellCommand): string {
  return basename(fileCallOf(command)?.path.text ?? '');
}

/** For the name of a function, the scripts that define it. */
type FunctionFiles = ReadonlyMap<string, { file: string }[]>;

/** Returns the functions that change the configuration, and that their own script does not call. */
function changingFunctionsOf(scripts: readonly SetupScript[]): FunctionFiles {
  const definitions = scripts.flatMap(({ file, commands }) =>
    commands.flatMap((each) => {
      const { uncalledFunction: name, input } = each;
      return name !== undefined && (changesCluster(each) || input?.isHereDocument) ? { name, file } : [];
    }),
  );
  return Map.groupBy(definitions, ({ name }) => name);
}

/** Finds calls of functions that another script defines, and that change the configuration. */
function callsOfOtherFunctions({ file, commands }: SetupScript, changing: FunctionFiles): Line[] {
  return commands
    .filter(
      ({ runs, program }) => runs !== 'never' && changing.get(program)?.some((each) => each.file !== file),
    )
    .map(({ program, line }) => ({
      text: `${program} is a function of another script, which lab does not follow`,
      at: { file, line },
    }));
}

/**
 * Returns the scripts that lab reads and that other scripts call, but never for certain, with such a call.
 */
function uncertainlyRun(scripts: readonly SetupScript[]): { file: string; at: Line['at'] }[] {
  const calls = scripts.flatMap(({ file, commands }) =>
    commands.map((each) => ({ name: scriptRunBy(each), runs: each.runs, at: { file, line: each.line } })),
  );
  const callsByName = Map.groupBy(calls, ({ name }) => name);
  return scripts
    .filter(({ sources }) => sources.length > 0)
    .flatMap(({ file }) => {
      const own = (callsByName.get(basename(file)) ?? []).filter(({ at }) => at.file !== file);
      return own[0] === undefined || own.some(({ runs }) => runs === 'always') ? [] : { file, at: own[0].at };
    });
}
