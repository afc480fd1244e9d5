// What the text of a vrrp_script suggests. lab never runs it.
import { memoised } from '../../../util/memoised.ts';
import type { Resource } from '../../model/resource.ts';
import { commandOf } from '../../formats/keepalived/commands.ts';
import type { Keepalived } from '../../model/keepalived.ts';
import { startedBy } from '../../shell/takeover-commands.ts';
import { valueOf, wordPattern } from '../../source.ts';
import { callOfCheck, defectOf, type Defect } from './check-commands.ts';
import { stopCommand } from './check-questions.ts';
import { usesShell } from './release.ts';
import type { Server } from './servers.ts';
import { localPortIn } from './probes.ts';

export interface CheckScript {
  /** It calls a script that is not among the files. */
  isMissing: boolean;
  /** When it fails, it stops keepalived, so the server gives up its addresses whatever the weight is. */
  stopsKeepalived: boolean;
  /** It mentions something that only the master has, such as a mount. */
  mayFailOnStandby: boolean;
  /** Why it does not work, or is not known to. */
  defect: Defect | undefined;
}

const knownOn = memoised((_: Server) => new Map<string, CheckScript>());

export function checkScriptOf(server: Server, name: string): CheckScript {
  const script = knownOn(server).get(name) ?? readCheckScript(server, name);
  knownOn(server).set(name, script);
  return script;
}

function readCheckScript(server: Server, name: string): CheckScript {
  const { keepalived, release } = server;
  const call = callOfCheck(keepalived, name);
  const script = call?.scripts.find(({ at }) => at === call.option.at);
  const command = call && (usesShell(release) ? call.option.value : commandOf(call.option).words.join(' '));
  const text = `${command ?? ''}\n${script?.source?.text ?? ''}`.replace(/^[ \t]*#.*/gm, '');
  // A script that also serves as a notify script mentions what it starts.
  const hasOtherUses = keepalived.scripts.some((each) => each !== script && each.text === script?.text);
  const resources = keepalived.instances.flatMap((instance) => instance.resources);
  const defect = defectOf(keepalived, name, server);
  return {
    isMissing: script !== undefined && script.source === undefined,
    defect,
    stopsKeepalived: defect?.effect !== 'passes' && stopCommand.test(text),
    mayFailOnStandby: !hasOtherUses && resources.some((each) => mentionsMasterOnly(text, each, keepalived)),
  };
}

function mentionsMasterOnly(text: string, { type, params }: Resource, keepalived: Keepalived): boolean {
  const mentions = (word = ''): boolean => text.includes(word) && new RegExp(wordPattern(word)).test(text);
  if (type === 'IPaddr2') return mentions(valueOf(params, 'ip'));
  if (type === 'drbddisk') return /\bPrimary\b/i.test(text);
  if (type === 'Filesystem') return mentions(valueOf(params, 'directory'));
  return (mentions(type) || localPortIn(text) !== undefined) && isEverStopped(type, keepalived);
}

/** A service that no script stops, or that a backup starts, may well run on the standby too. */
function isEverStopped(service: string, { lines, scripts, calls }: Keepalived): boolean {
  const onBackup = startedBy(
    calls.flatMap(({ commandsIn }) => commandsIn.BACKUP),
    undefined,
  );
  if (onBackup.started.some(({ type }) => type === service)) return false;
  const all = [
    ...lines.map(({ text }) => text),
    ...scripts.flatMap(({ source }) => source?.text.split('\n') ?? []),
  ];
  return all.some((line) => /^[^#]*\bstop\b/.test(line) && line.includes(service));
}
