// What the text of a vrrp_script suggests. lab never runs it.
import type { Resource } from '../../cluster.ts';
import type { Keepalived } from '../../formats/keepalived.ts';
import { optionOf, valueOf, wordPattern } from '../../source.ts';

export interface CheckScript {
  /** It calls a script that is not among the files. */
  isMissing: boolean;
  /** When it fails, it stops keepalived, so the server gives up its addresses whatever the weight is. */
  stopsKeepalived: boolean;
  /** It mentions something that only the master has, such as a mount. */
  mayFailOnStandby: boolean;
}

const stopCommand = /^[^#\n]*(?:(?:stop|kill(?!\w* +-0\b))[^#\n]*keepalived|keepalived(?:\.service)? +stop)/m;

export function checkScriptOf(keepalived: Keepalived, name: string): CheckScript {
  const command = optionOf(keepalived.checks.find((each) => each.name === name)?.options, 'script');
  const script = keepalived.scripts.find(({ at }) => at === command?.at);
  const text = `${command?.value ?? ''}\n${script?.source?.text ?? ''}`.replace(/^\s*#.*/gm, '');
  // A script that also serves as a notify script mentions what it starts.
  const hasOtherUses = keepalived.scripts.some((each) => each !== script && each.text === script?.text);
  const resources = keepalived.instances.flatMap((instance) => instance.resources);
  return {
    isMissing: script !== undefined && script.source === undefined,
    stopsKeepalived: stopCommand.test(text),
    mayFailOnStandby: !hasOtherUses && resources.some((each) => mentionsMasterOnly(text, each, keepalived)),
  };
}

function mentionsMasterOnly(text: string, { type, params }: Resource, keepalived: Keepalived): boolean {
  if (type === 'IPaddr2') return new RegExp(wordPattern(valueOf(params, 'ip') ?? '')).test(text);
  if (type === 'drbddisk') return /\bPrimary\b/i.test(text);
  if (type === 'Filesystem') return new RegExp(wordPattern(valueOf(params, 'directory') ?? '')).test(text);
  return new RegExp(wordPattern(type)).test(text) && isEverStopped(type, keepalived);
}

/** A service that no script stops may well run on the standby too. */
function isEverStopped(service: string, { lines, scripts }: Keepalived): boolean {
  const all = [
    ...lines.map(({ text }) => text),
    ...scripts.flatMap(({ source }) => source?.text.split('\n') ?? []),
  ];
  return all.some((line) => /^[^#]*\bstop\b/.test(line) && line.includes(service));
}
