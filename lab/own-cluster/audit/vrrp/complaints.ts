// Turns the messages of `keepalived --config-test` into findings. Its exit code is the same for a file that it
// refuses and for one with a harmless remark, so the messages decide. They are those of vrrp.c, vrrp_parser.c
// and parser.c in keepalived 2.2.7.
import { closest, distance } from 'fastest-levenshtein';
import { releases, skippedLine } from '../../formats/keepalived/config-test.ts';
import type { Complaint, Instance, Keepalived } from '../../model/keepalived.ts';
import { firstLineOf, optionOf, placeText, type Place } from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { isKnownBefore, isKnownFrom } from './release.ts';
import type { Server } from './servers.ts';

/** The messages after which keepalived exits, each with its remedy. */
const refusals: readonly (readonly [RegExp, string])[] = [
  [
    /the virtual router id must be set/,
    'Give the instance a virtual_router_id from 1 to 255, the same on all servers.',
  ],
  [
    /Unknown interface!|must have unicast_src_ip or interface/,
    "Name the instance's network card, e.g. 'interface eth0'.",
  ],
  [/Non link-local address required/, "Name the instance's network card, e.g. 'interface eth0'."],
  [/No VIP specified; at least one is required/, 'List an address in virtual_ipaddress.'],
  [/duplicate VRID conflict/, 'Give each instance its own virtual_router_id, and use that on all servers.'],
  [/is missing a parameter/, 'Add the value.'],
];

/** The messages about what the sandbox lacks, and those that other findings cover. */
const irrelevant =
  /not supported by kernel|no kernel support|doesn't exist$|track (?:file|bfd) |duplicate track_|Truncating auth_pass|deprecated|^Unexpected '\{'|^Unknown keyword '\}'/;

/** The options that decide who holds an address, or what happens then. */
const failoverKeywords = `
  vrrp_instance vrrp_script vrrp_sync_group vrrp_track_process global_defs interface virtual_router_id priority
  virtual_ipaddress virtual_ipaddress_excluded track_script track_process track_interface script process weight
  nopreempt preempt_delay advert_int version unicast_peer unicast_src_ip authentication auth_type auth_pass group
  notify notify_master notify_backup notify_fault notify_stop`
  .trim()
  .split(/\s+/);

const correctIt = "Correct it; 'keepalived --config-test' tests the file.";

/** What keepalived does because of a message. */
interface Harm {
  severity: AuditFinding['severity'];
  consequence: string;
  preventsStart?: boolean;
  remedy?: string;
}

interface Judged extends Complaint {
  at: Place;
  harm: Harm;
}

/** Returns one finding for each block that keepalived objects to, because one mistake often causes many messages. */
export function complaintsAbout(server: Server): AuditFinding[] {
  const { configTest, source } = server.keepalived;
  if (configTest === undefined) return [];
  const judged = configTest.complaints.flatMap((complaint) => judge(complaint, server) ?? []);
  const byBlock = Map.groupBy(judged, (each) => placeText(outerPlaceOf(each, server.keepalived)));
  const found = [...byBlock.values()].map((same) => findingOf(same, server));
  if (configTest.hasCrashed && !found.some(({ severity }) => severity === 'serious'))
    found.push(
      finding('not-checked', 'warning', firstLineOf(source.file), {
        message: `keepalived ${releases.tested} crashed while it tested this file.`,
        consequence: 'The audit may have missed problems there.',
        remedy: "Run 'keepalived --config-test' on a server.",
      }),
    );
  return [...found, ...tooNew(server)];
}

/** Most messages without a line begin with the name of an instance. */
function instanceOf({ text, path: [outer] }: Complaint, { instances }: Keepalived): Instance | undefined {
  if (outer !== undefined) return instances.find(({ at }) => at === outer.at);
  return instances.find(({ name }) => text.startsWith(`(${name})`));
}

function outerPlaceOf(complaint: Judged, keepalived: Keepalived): Place {
  return complaint.path[0]?.at ?? instanceOf(complaint, keepalived)?.at ?? complaint.at;
}

function judge(complaint: Complaint, { keepalived }: Server): Judged | undefined {
  if (irrelevant.test(complaint.text)) return undefined;
  const instance = instanceOf(complaint, keepalived);
  const harm = refusalIn(complaint, instance, keepalived) ?? harmOf(complaint, instance, keepalived);
  const at = complaint.line?.at ?? instance?.at ?? firstLineOf(keepalived.source.file);
  return harm && { ...complaint, at, harm };
}

function refusalIn(
  { text }: Complaint,
  instance: Instance | undefined,
  { configTest }: Keepalived,
): Harm | undefined {
  const refused = { severity: 'serious', consequence: 'It does not start.', preventsStart: true } as const;
  if (text.startsWith('Unterminated quote') && configTest?.hasCrashed === true)
    return { ...refused, remedy: 'Add the closing quote.' };
  if (text.includes('No VIP') && optionOf(instance?.options, 'no_virtual_ipaddress')) return undefined;
  const [, remedy] = refusals.find(([pattern]) => pattern.test(text)) ?? [];
  return remedy === undefined ? undefined : { ...refused, remedy };
}

/** Returns the option that a word is meant to be, if it is one that matters, or a misspelling of one. */
function intendedKeyword(written: string): string | undefined {
  const word = written.toLowerCase().replace(/=.*|[^\w-]/g, '');
  // vrrp_strict differs from vrrp_script in only two letters.
  const nearest = closest(word, [...failoverKeywords, 'vrrp_strict']);
  if (nearest === 'vrrp_strict') return undefined;
  return distance(word, nearest) <= (nearest.length > 8 ? 2 : 1) ? nearest : undefined;
}

const ignoredSetting: Harm = { severity: 'warning', consequence: 'It ignores this setting.' };
const ignoredDetail: Harm = { severity: 'note', consequence: 'It ignores this line.' };

/** Matches the messages about an address or a whole instance that keepalived skips. */
const skippedEntry =
  /invalid IP|address family must match|vrrp instance \S+ already defined|vrrp_instance must have/;

function harmOf(
  complaint: Complaint,
  instance: Instance | undefined,
  keepalived: Keepalived,
): Harm | undefined {
  const { text, path } = complaint;
  const noAddress = {
    severity: 'serious',
    consequence: 'No client can reach the address on this server.',
  } as const;
  const listsNothing = optionOf(instance?.options, 'virtual_ipaddress') === undefined;
  // Some instances only run scripts, e.g. to move the address of a cloud.
  if (text.includes('No VIP')) return listsNothing ? undefined : { ...noAddress, preventsStart: true };
  const option = (path[1] ?? path[0])?.name ?? '';
  if (skippedEntry.test(text))
    return /^(?:vrrp_instance|virtual_ipaddress)/.test(option) ? noAddress : ignoredSetting;
  // The election reports a check that is not defined, with the reason.
  if (path.length === 0 || / not found, ignoring/.test(text)) return undefined;
  if (path[0]?.name.startsWith('virtual_server') === true) return ifUnknown(complaint, ignoredSetting);
  const keyword = intendedKeyword(option);
  if (keyword === undefined)
    return ifUnknown(complaint, path[0]?.name === 'vrrp_sync_group' ? ignoredSetting : ignoredDetail);
  if (text.startsWith('Unknown keyword') || text.startsWith('No script set')) {
    if (keyword === 'vrrp_instance' || keyword === 'virtual_ipaddress')
      return { ...noAddress, preventsStart: true };
    const harm = harmOfIgnoring(keyword, complaint, keepalived);
    if (harm !== undefined) return harm;
  }
  if (skippedLine.test(text)) return ignoredSetting;
  return { severity: 'warning', consequence: 'It does not use the value as it is written.' };
}

function harmOfIgnoring(keyword: string, { path }: Complaint, { calls }: Keepalived): Harm | undefined {
  if (/^(?:vrrp_script|script|track_script|vrrp_track_process|track_process|process)$/.test(keyword))
    return {
      severity: 'serious',
      consequence: 'It ignores the check. When the service fails, nothing takes over.',
    };
  const call = calls.find(({ option }) => option.at === path.at(-1)?.at);
  if (call === undefined || call.started.length === 0) return undefined;
  return {
    severity: 'serious',
    consequence: 'It ignores the script, so the service does not start on a new master.',
  };
}

/** Of the other options, only unknown ones are reported. The releases differ in the values that they accept. */
function ifUnknown({ text }: Complaint, harm: Harm): Harm | undefined {
  return text.startsWith('Unknown keyword') ? harm : undefined;
}

function findingOf(same: readonly [Judged, ...Judged[]], { release }: Server): AuditFinding {
  const worst =
    same.find(({ harm }) => harm.consequence === 'It does not start.') ??
    same.find(({ harm }) => harm.severity === 'serious') ??
    same.find(({ harm }) => harm.severity === 'warning') ??
    same[0];
  const cause = causeOf(worst, same);
  const { severity, consequence, preventsStart = false } = worst.harm;
  const oddCharacter = oddCharacterIn(cause);
  const said = cause.text
    .replace(/^\*+ |\.*$/g, '')
    .replace(/[^ -~]+/g, (odd) => (oddCharacter ? `<${codeOf(odd)}>` : odd));
  const message = `keepalived reports: ${said.replace(/!$/, '')}.`;
  const isOtherRelease = isKnownBefore(release, '2') || isKnownBefore(releases.latest, release ?? '0');
  const isTimeless =
    oddCharacter !== undefined || /VRID '\d+'|id must be set|Unknown interface/.test(cause.text);
  if (isOtherRelease && !isTimeless)
    return finding(
      severity === 'serious' ? 'not-checked' : 'unknown-option',
      severity === 'serious' ? 'warning' : 'note',
      cause.at,
      {
        message,
        consequence: `That is the answer of keepalived ${releases.tested}; your release ${release ?? ''} may accept the line.`,
        remedy: "Look for this message in keepalived's log on a server.",
      },
    );
  const remedy = oddCharacter ?? spellingRemedy(cause) ?? worst.harm.remedy ?? correctIt;
  return finding(severity === 'serious' ? 'rejected' : 'unknown-option', severity, cause.at, {
    message,
    consequence,
    remedy,
    preventsStart,
  });
}

/** Returns the message about the line from which the worst one follows. */
function causeOf(worst: Judged, same: readonly Judged[]): Judged {
  // A block that keepalived does not know ends the enclosing one too early.
  const endsEarly = ({ text, path }: Judged): boolean =>
    text.startsWith('Unknown keyword') && path.at(-1)?.end !== undefined;
  const earlier = same.slice(0, same.indexOf(worst));
  const unknownBlock = earlier.find((each) => endsEarly(each) || oddCharacterIn(each) !== undefined);
  if (unknownBlock !== undefined || worst.line !== undefined) return unknownBlock ?? worst;
  const subject = /router id/.test(worst.text)
    ? 'virtual_router_id'
    : /VIP/.test(worst.text)
      ? 'virtual_ipaddress'
      : 'interface';
  return earlier.findLast(({ path }) => intendedKeyword(path[1]?.name ?? '') === subject) ?? worst;
}

const codeOf = (text: string): string =>
  `U+${(text.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

/** Returns the remedy for a message that quotes a character which looks like a space, or is invisible. */
function oddCharacterIn({ text }: Complaint): string | undefined {
  const [character] = /(?![ -~\t])[\s\p{Cf}]/u.exec(text) ?? [];
  if (character === undefined) return undefined;
  const name = character === '\u00a0' ? 'no-break space' : 'character';
  return `Replace each ${name} (${codeOf(character)}) with a plain space. Text that is copied from a web page often has them.`;
}

function spellingRemedy({ text, path }: Complaint): string | undefined {
  const written = path.at(-1)?.name ?? '';
  const intended = text.startsWith('Unknown keyword') ? intendedKeyword(written) : undefined;
  if (intended === undefined) return undefined;
  return intended === written
    ? `${written} does not belong in this block. Move it, or check the braces before it.`
    : `Did you mean ${intended}?`;
}

function tooNew({ keepalived, release }: Server): AuditFinding[] {
  return (keepalived.configTest?.newer ?? [])
    .filter(({ since }) => release !== undefined && !isKnownFrom(release, since))
    .map(({ name, since, at }) =>
      finding('unknown-option', 'warning', at, {
        message: `${name} needs keepalived ${since}, but this server has ${release ?? ''}.`,
        consequence: 'It ignores this setting, and after an unknown block also the rest of the instance.',
        remedy: 'Remove it, or upgrade keepalived.',
      }),
    );
}
