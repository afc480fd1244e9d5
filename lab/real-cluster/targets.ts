import { ownClientWorkload } from '../results/clients/own-client.ts';
import { UsageError } from '../util/errors.ts';
import { idOf } from '../util/files/private-commands.ts';
import { withId } from '../util/text/hidden-id.ts';
import { shownUrl, splitAtParameters } from '../util/text/shown-url.ts';
import { parseFolder, targetForms } from './kinds/folder.ts';
import { ensureNoConnectionString, ensureNoPassword } from './kinds/login-strings.ts';
import type { Place, Target } from './kinds/target.ts';
import { kindOfScheme, urlKinds } from './kinds/url-kinds.ts';
import { badUrl, partsOf, quotedStart } from './kinds/url.ts';

const ownClient: Place = {
  writesData: false,
  reach: { isOwnClient: true },
  prepare: () => Promise.resolve({ workload: ownClientWorkload, endpoints: [] }),
};

export interface Server {
  name: string;
  destination: string;
}

const maxMachines = 32;
/** A destination cannot begin with a hyphen, so ssh never takes it for an option. */
const destinationPattern = String.raw`(?:\w[\w.@-]*@)?\w[\w.-]*`;

/**
 * Reads the targets and servers of a command line, and gives each a name of its own. A host with nothing
 * after its colon only runs the user's own client, and so does this machine if there is no target.
 * @throws UsageError
 */
export function parseMachines(
  targetTexts: readonly string[],
  serverTexts: readonly string[],
  here: { cwd: string; platform: NodeJS.Platform },
): { targets: Target[]; servers: Server[] } {
  for (const text of [...targetTexts, ...serverTexts]) ensureNoPassword(text);
  for (const text of targetTexts) ensureNoConnectionString(text);
  for (const texts of [targetTexts, serverTexts]) ensureFewAndDistinct(texts);
  const taken = new Set<string>();
  const uniqueName = (destination: string | undefined): string => {
    const base = nameOf(destination);
    let name = base;
    for (let n = 2; taken.has(name); n++) name = `${base}-${n}`;
    taken.add(name);
    return name;
  };
  const servers = serverTexts
    .map(checkedDestination)
    .map((each) => ({ name: uniqueName(each), destination: each }));
  const targets = targetTexts.map((text): Target => {
    const { destination, place } = splitTarget(text, here.platform);
    const client = { client: uniqueName(destination), destination };
    if (place === '') return { ...client, ...ownClient, text: `your client on ${destination ?? ''}` };
    if (!place.includes('://')) return { ...client, ...parseFolder(place, destination, here.cwd), text };
    const url = parseUrl(place);
    return { ...client, ...url.place, text: text.slice(0, -place.length) + url.shown };
  });
  if (targets.length === 0) {
    ensureLinux('your client', here.platform, 'web1:');
    const client = uniqueName(undefined);
    targets.push({ ...ownClient, text: 'your client', client, destination: undefined });
  }
  return { targets, servers };
}

/** Returns the place of a URL, and the URL as reports show it. */
function parseUrl(url: string): { place: Place; shown: string } {
  const parts = partsOf(url);
  const kind = kindOfScheme(parts?.scheme ?? '');
  if (parts === undefined || kind === undefined) {
    const names = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(
      urlKinds.flatMap(({ schemes }) => schemes),
    );
    throw badUrl(url, `write a ${names} URL without spaces and #; for anything else, use --client`);
  }
  const shown = shownUrl(url);
  return {
    place: kind.parse(parts),
    shown: shown === url ? url : withId(shown, idOf(splitAtParameters(url)[1])),
  };
}

function ensureFewAndDistinct(texts: readonly string[]): void {
  if (texts.length > maxMachines)
    throw new UsageError(
      `${texts.length} machines are too many`,
      `name at most ${maxMachines} targets, and as many servers`,
    );
  const twice = texts.find((text, n) => texts.indexOf(text) !== n);
  if (twice !== undefined) throw new UsageError(`${quotedStart(twice)} is named twice`, 'name it once');
}

function checkedDestination(text: string): string {
  if (new RegExp(`^${destinationPattern}$`).test(text)) return text;
  throw new UsageError(
    `${quotedStart(text)} is not a host name`,
    'write host or user@host; put ports and other options into ~/.ssh/config',
  );
}

function splitTarget(text: string, platform: NodeJS.Platform): { destination?: string; place: string } {
  if (text === '' || /\p{Cc}/u.test(text))
    throw new UsageError(`${quotedStart(text)} is not a target`, targetForms);
  const isDrive = platform === 'win32' && /^[a-z]:[\\/]/i.test(text);
  // As for scp, a colon before the first slash ends the name of a host.
  const [, destination, place] = isDrive ? [] : (/^([^/]*?):(?!\/\/)(.*)$/.exec(text) ?? []);
  if (destination !== undefined) return { destination: checkedDestination(destination), place: place ?? '' };
  ensureLinux(quotedStart(text), platform, 'web1:/mnt/share or web1:tcp://192.0.2.100:443');
  return { place: text };
}

function ensureLinux(target: string, platform: NodeJS.Platform, example: string): void {
  if (platform !== 'linux')
    throw new UsageError(
      `${target} would be measured from this computer, but the writers need Linux`,
      `name a Linux client, e.g. ${example}`,
    );
}

/**
 * Returns a name that fits into the header of a record: lower case, and at most 31 characters with a number.
 */
function nameOf(destination: string | undefined): string {
  const host = destination?.split('@').at(-1)?.toLowerCase() ?? 'local';
  const short = /^[\d.]+$/.test(host) ? host : (host.split('.')[0] ?? host);
  const plain = short.replaceAll(/[^a-z0-9]/g, '-');
  return (/^[a-z]/.test(plain) ? plain : `host-${plain}`).slice(0, 28);
}
