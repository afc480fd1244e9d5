import { basename } from 'node:path/posix';
import { distance } from 'fastest-levenshtein';
import { isNotes } from './notes.ts';
import { pacemakerKinds, clusterKinds, type Kind } from '../source.ts';
import { pathToMatch, isNeverConfiguration, kindByPath } from '../file-names.ts';

/**
 * Matches the files that are copied to the twin: the user's own agents, handlers and units, and the
 * configuration of tgt.
 */
export const verbatimPath =
  /\/(?:resource\.d|usr\/local\/s?bin|etc\/(?:init\.d|tgt|keepalived))\/|\/etc\/systemd\/system\/(?:[^/]+\.service|nfs-server\.service\.d\/[^/]+\.conf)$/;

const kindsByContent: readonly (readonly [RegExp, Kind])[] = [
  [/<crm_config[\s/>]/, 'cib'],
  [/^ *Resource: \S+ \(class=/m, 'pcs-config'],
  [
    /^[ \t]*(?:sudo )?(?:\/usr\/sbin\/)?pcs[ \t].*\b(?:(?:resource|stonith) (?:create|update|defaults|meta|group)|constraint|property set|cluster setup)\b/m,
    'pcs',
  ],
  [
    /^[ \t]*(?:sudo )?(?:crm(?: -[\w-]+)* |crm\(\S*\))?(?:configure#? )?(?:primitive[ \t]+\S+[ \t]+\S|property[ \t]+\S+[=:])/m,
    'crmsh',
  ],
  [/^SBD_(?:DEVICE|WATCHDOG_\w+|PACEMAKER)=|^Timeout \(msgwait\)/m, 'sbd'],
  [/^[ \t\u00a0]*vrrp_instance[ \t\u00a0]/m, 'keepalived'],
  [/^[ \t]*totem[ \t]*\{/m, 'corosync'],
  [/^[ \t]*(?:common|resource[ \t]+\S+?)\s*\{|\busage-count\s+\w+\s*;/m, 'drbd'],
  [/^[ \t]*(?:deadtime|auto_failback|initdead|bcast|ucast)[ \t]+\S/im, 'ha.cf'],
  [/^(?:[\w.-]+|\{\{.*?\}\})[ \t].*\b(?:drbddisk|IPaddr2?|Filesystem)::/m, 'haresources'],
  // The output of dpkg -l, and of rpm -qa.
  [/^ii +(?:pacemaker|corosync|resource-agents)\S* +\d/m, 'versions'],
  [/^(?:pacemaker|corosync|resource-agents)-\d\S*\.(?:x86_64|aarch64|ppc64le|s390x|noarch)\r?$/m, 'versions'],
];

/**
 * Matches a path that identifies a sosreport or crm report. Such a report has thousands of files, so only
 * known file names are used.
 */
export const reportPath = /(?:^|\/)(?:sos_commands\/|sysinfo\.txt$)/;

/** The files that a daemon finds only under one name. */
const fixedNames: Partial<Record<Kind, string>> = {
  'ha.cf': 'ha.cf',
  haresources: 'haresources',
  corosync: 'corosync.conf',
  keepalived: 'keepalived.conf',
};

/**
 * Returns the name that a file should have, if its own looks like a typo of it. A copy with a longer name,
 * such as ha1.cf or haresources.txt, was probably renamed on purpose.
 */
export function intendedNameOf(file: string, kind: Kind): string | undefined {
  const intended = fixedNames[kind];
  if (intended === undefined) return undefined;
  const name = basename(pathToMatch(file)).replace(/[._-]?\d+/g, '');
  const maxEdits = intended.length > 5 ? 2 : 1;
  const isRenamed = name === intended || name.split(/[._-]/).includes(intended.replace(/\.conf$/, ''));
  const isSimilar = name.startsWith(intended.charAt(0)) && distance(name, intended) <= maxEdits;
  return isSimilar && !isRenamed ? intended : undefined;
}

/** Returns true if a file is worth opening, judging only by its path. */
export function isCandidate(file: string): boolean {
  const path = pathToMatch(file);
  return (
    kindByPath(file) !== undefined ||
    // The package list of a sosreport is a link to a file in one of these folders.
    /\/sos_commands\/(?:rpm|dpkg)\//.test(path) ||
    // Open READMEs and Markdown files, so that `describeOtherFile` can warn about unchecked commands in them.
    /\.md$|\/readme[^/]*$/.test(path) ||
    !(isNeverConfiguration(file) || /\/(?:proc|sys|var\/log|sos_\w+)\//.test(path))
  );
}

/** Returns true for notes. A file with the name that a daemon reads is none, whatever it contains. */
export const isNotesFile = (file: string, text: string): boolean =>
  kindByPath(file) === undefined && isNotes(file, text);

/** Matches the files that other languages and tools read. They may contain a configuration, but are none. */
const otherLanguage =
  /\.(?:(?:ba)?sh|py|pl|rb|pp|sls|tf|nix|ya?ml|json)$|\/(?:docker|vagrant|make)file$|\/user-data$/;

/** Returns true if the text of a daemon's file is only a part of this script or program. */
export function embeds(file: string, text: string, kind: Kind): boolean {
  const isProgram = text.startsWith('#!/') || otherLanguage.test(pathToMatch(file));
  const isOfDaemon = clusterKinds.includes(kind) && !pacemakerKinds.includes(kind);
  return isProgram && isOfDaemon && kindByPath(file) === undefined;
}

export function kindOf(file: string, text: string): Kind | undefined {
  const pathKind = kindByPath(file);
  // Some people save the output of crm configure show as cib.xml.
  if (pathKind === 'cib' && !text.trimStart().startsWith('<')) return 'crmsh';
  if (pathKind !== undefined) return pathKind;
  if (isNeverConfiguration(file) || isNotes(file, text)) return undefined;
  // A file such as etc/keepalived/keepalived-backup.conf is not a script.
  if (verbatimPath.test(`/${file}`) && !/keepalived[^/]*\.conf[^/]*$/.test(file)) return 'verbatim';
  return kindsByContent.find(([pattern]) => pattern.test(text))?.[1];
}

export function isLog(file: string): boolean {
  const isNamedLikeLog = /log(?:s|file)?(?![a-z])|^log|messages|journal|ha-debug/i.test(basename(file));
  return isNamedLikeLog && !/\.(?:conf|cfg|cnf|ya?ml|j2|(?:ba)?sh|py|service)$|cron/.test(file);
}

/** Describes a file that is not cluster configuration, e.g. 'a log'; empty if its type is unknown. */
export function describeOtherFile(file: string, text: string | undefined): string {
  if (isLog(file)) return 'a log';
  if (/authkey|\.(?:key|pem)$/.test(file)) return 'a secret';
  if (text === undefined) return '';
  if (text.includes('\0')) return 'a binary file';
  if (/^apiVersion:/m.test(text) && /^kind:/m.test(text)) return 'a Kubernetes manifest';
  const clusterCommand =
    /^[\s$#>]*(?:\[.*\][#$] )?(?:sudo )?(?:pcs (?:resource|stonith|constraint|property)|crm configure|drbdadm) /m;
  const quotesConfiguration = isNotes(file, text) && kindsByContent.some(([pattern]) => pattern.test(text));
  if (!clusterCommand.test(text))
    return quotesConfiguration ? 'notes that quote a configuration, which was not checked' : '';
  return `${text.startsWith('#!') ? 'a script' : 'notes'} with commands, which were not checked`;
}

/** Returns true for a file with which drbd-reactor manages a service. */
export const isReactorPromoter = (text = ''): boolean => /^\s*\[\[promoter\]\]/m.test(text);
