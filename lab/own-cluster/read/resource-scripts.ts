// Finds what the user's own scripts, agents and units promote, mount and start when the cluster starts them.
import { basename } from 'node:path/posix';
import type { Configuration } from '../cluster.ts';
import { scriptedResource, type Resource, type Started } from '../model/resource.ts';
import { kindOf, resourcesOf } from '../resources.ts';
import { textsOf } from '../model/shell-command.ts';
import { followWithHelpers } from '../shell/with-helpers.ts';
import {
  firstLineOf,
  placeText,
  sourcesOf,
  statementsOf,
  type Line,
  type Source,
  type Unchecked,
} from '../source.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { startedBy } from '../shell/takeover-commands.ts';
import { managerFactsOf } from '../managers.ts';

type Scripts = ReadonlyMap<string, Source[]>;

const storageTool = /drbdadm|\bmount\b/i;

const isShell = ({ text }: Source): boolean => !text.startsWith('#!') || /^.*\b(?:ba|da|k|z)?sh\b/.test(text);

/** Sets `ownScript` of each resource of an unknown kind whose script is among the files. */
export function followResourceScripts(configuration: Configuration): void {
  if (managerFactsOf(configuration)?.hasAgents === false) return;
  const scripts = Map.groupBy(sourcesOf(configuration, 'verbatim'), ({ file }) => basename(file));
  const [fstab] = sourcesOf(configuration, 'fstab');
  for (const resource of resourcesOf(configuration).filter((each) => kindOf(each) === 'other')) {
    const [script] = scripts.get(resource.type) ?? scripts.get(`${resource.type}.service`) ?? [];
    if (script !== undefined) resource.ownScript = effectOf(resource, script, scripts, fstab);
  }
}

/** Returns the command lines with which the cluster manager starts a resource. */
function startCommandsOf({ agent, params, at }: Resource, script: Source): Line[] {
  if (script.file.endsWith('.service'))
    return statementsOf(script).flatMap((line) => {
      const command = /^ExecStart(?:Pre|Post)?\s*=[-@+!:\s]*(.+)/.exec(line.text)?.[1];
      return command === undefined ? [] : { ...line, text: command };
    });
  const path = shellQuote(`/${script.file}`);
  if (agent.startsWith('heartbeat:'))
    return [{ text: [path, ...params.map(({ value }) => shellQuote(value)), 'start'].join(' '), at }];
  if (!agent.startsWith('ocf:')) return [{ text: `${path} start`, at }];
  // An agent gets its parameters as variables, which only a sourced file can see here.
  const variables = params
    .filter(({ name }) => /^\w+$/.test(name))
    .map(({ name, value }) => `OCF_RESKEY_${name}=${shellQuote(value)}`);
  return [{ text: [...variables, '__OCF_ACTION=start', `. ${path} start`].join('; '), at }];
}

function effectOf(
  resource: Resource,
  script: Source,
  scripts: Scripts,
  fstab: Source | undefined,
): NonNullable<Resource['ownScript']> {
  const otherLanguage = new Set<Source>();
  const start = { text: '', at: firstLineOf(script.file) };
  const followed = followWithHelpers([start, ...startCommandsOf(resource, script)], (path) => {
    const [helper] = path.includes('/') ? (scripts.get(basename(path)) ?? []) : [];
    if (helper === undefined || isShell(helper)) return helper;
    otherLanguage.add(helper);
    return undefined;
  });
  const commands = followed.commands.filter(({ words }) => storageTool.test(textsOf(words).join(' ')));
  const { started, unchecked } = startedBy(commands, fstab);
  const mayHideStorage = followed.helpers.some(({ text }) => storageTool.test(text));
  const gaps = mayHideStorage ? followed.gaps : [];
  const isStorage = ({ type }: Started): boolean => type === 'drbddisk' || type === 'Filesystem';
  const storage = started.filter(isStorage).map(scriptedResource);
  const services = startedBy(followed.commands, fstab).started.filter((each) => !isStorage(each));
  return {
    file: script.file,
    storage: distinctBy(storage, ({ id }) => id),
    services: services.map(scriptedResource),
    unchecked: [
      ...gaps.map((gap) => ({ ...gap, remedy: "Check the script with 'bash -n'." })),
      ...distinctBy(unchecked, ({ at }) => placeText(at)),
      ...[...otherLanguage].flatMap(unreadScript),
    ],
  };
}

function unreadScript(script: Source): Unchecked[] {
  const line = statementsOf(script).find(({ text }) => storageTool.test(text));
  if (line === undefined) return [];
  const text = 'This is not a shell script, so lab cannot tell what it promotes or mounts';
  const remedy = 'In a copy of the files, replace it with a shell script that runs the same commands.';
  return [{ text, at: line.at, remedy }];
}
