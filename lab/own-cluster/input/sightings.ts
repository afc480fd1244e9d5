// Finds signs of software and data in all given files, including those that lab does not check.
import { basename } from 'node:path/posix';
import { distinctBy } from '../../util/distinct-by.ts';
import {
  copyingDaemon,
  dataPort,
  isHarmless,
  softwareOfFile,
  softwareOfProgram,
  type Sighting,
} from '../other-software.ts';
import { textsOf } from '../model/shell-command.ts';
import { readScript } from '../shell/read-script.ts';
import { partsOf, type Part } from '../shell/written-files.ts';
import { firstLineOf, statementsOf, type Line, type Place } from '../source.ts';
import { isTaskFile } from './ansible.ts';
import { isLog, isNotesFile, verbatimPath } from './file-kinds.ts';
import { isNeverConfiguration, kindByPath, pathToMatch } from '../file-names.ts';
import { looksLikeScript } from './script-gaps.ts';

/** `lab collect` lists the running programs in this file. */
export const isProcessList = (file: string): boolean => basename(file) === 'processes.txt';

/** Matches the folders of configuration, certificates, programs and logs, to which no client writes. */
export const notData =
  /^\/(?:etc|var\/log|tmp|usr\/local\/(?:etc|s?bin))(?:\/|$)|\/(?:conf(?:\.d)?|\.ssh)(?:\/|$)|\.(?:conf|cfg|cf|res|pem|crt|key|pub|sh|service)$/;

const replicationSetting =
  /^[ \t"-]*(?:[\w.-]*(?:replica|repl_?set|syncrepl|wsrep_)[\w.-]*|primary_conninfo|slaveof|server[-_]id)"?(?:[ \t]*[=:]|[ \t]+\S)/im;
const dataFolderSetting =
  /^[ \t"-]*[\w.-]*(?:data|db|database|storage)[._-]?(?:dir|directory|directories|path|folder|file)"?[ \t]*[=: ][ \t]*\S/i;
const databaseFile = /\w\.(?:db|sqlite3?)(?![\w.-])/;
const listenSetting = /^[ \t"-]*[\w.-]*(?:listen|bind|(?<![a-z])port)[\w.-]*"?(?:[ \t]*[=:]|[ \t]+\S)/i;
/** Matches the top of a folder in which programs usually keep data. */
const dataFolder =
  /(?<![\w./}-])\/(?:srv|data\d*|mnt|exports?|var\/(?:lib|spool|mail)|opt\/[\w.-]+\/data)(?![\w.-])(?:\/[\w.-]+)?/g;

/**
 * @param isReport a report has the default files of every installed package, so they count only if they set
 *   up replication
 */
export function sightingsIn(texts: ReadonlyMap<string, string | undefined>, isReport: boolean): Sighting[] {
  return [...texts].flatMap(([file, text = '']) => {
    if (isProcessList(file)) return statementsOf({ file, text }).flatMap(ofProcess);
    if (isNeverConfiguration(file) || isLog(file) || isNotesFile(file, text)) return [];
    if (isReport && !isCrontab(file, '') && !replicationSetting.test(text)) return [];
    const written = looksLikeScript(file, text) ? partsOf(text).slice(1) : [];
    const found = [...ofText(file, text, isReport), ...written.flatMap((part) => ofWrittenFile(file, part))];
    return distinctBy(found, ({ name }) => name);
  });
}

function ofText(file: string, text: string, isReport: boolean): Sighting[] {
  const isProgram = looksLikeScript(file, text) || text.startsWith('#!') || kindByPath(file) !== undefined;
  const software = isProgram ? undefined : softwareOfFile(pathToMatch(file), text);
  if (software !== undefined) {
    const ports = statementsOf({ file, text }).flatMap((line) => line.text.match(dataPort) ?? []);
    return [{ ...sighting(software, firstLineOf(file), true), ports }];
  }
  return commandsIn(file, text)?.flatMap(ofCommand) ?? (isReport ? [] : ofOtherSettings(file, text));
}

function ofWrittenFile(script: string, { path = '', text }: Part): Sighting[] {
  const blankLines = text.length - text.replace(/^\n+/, '').length;
  return ofText(path.replace(/^\//, ''), text.slice(blankLines), false).map((each) => ({
    ...each,
    isFile: false,
    at: { file: script, line: each.at.line + blankLines },
  }));
}

function sighting(
  { name, role, protocol = 'other' }: Pick<Sighting, 'name' | 'role'> & Partial<Sighting>,
  at: Place,
  isFile = false,
): Sighting {
  return { name, role, protocol, isFile, at };
}

function ofProcess({ text, at }: Line): Sighting[] {
  const software = softwareOfProgram(text);
  if (software !== undefined) return [sighting(software, at)];
  const [copier] = copyingDaemon.exec(text) ?? [];
  return copier === undefined ? [] : [sighting({ name: copier, role: 'copier' }, at)];
}

/** Looks for signs of data in the file of a program that lab does not know. */
function ofOtherSettings(file: string, text: string): Sighting[] {
  const path = pathToMatch(file);
  const parts = path.split(/\/\.?/);
  const [copier] = parts.flatMap((part) => copyingDaemon.exec(part) ?? snapshotCopier.exec(part) ?? []);
  if (copier !== undefined) return [sighting({ name: copier, role: 'copier' }, firstLineOf(file), true)];
  if (/\.(?:db|sql)$/.test(path))
    return [sighting({ name: 'a database', role: 'store' }, firstLineOf(file), true)];
  const owner = parts[parts.lastIndexOf('etc') + 1] ?? '';
  const isOfSystem = kindByPath(file) !== undefined || /^(?:passwd|services|mtab)$/.test(basename(path));
  if (isOfSystem || [owner, basename(path)].some(isHarmless) || text.includes('\0')) return [];
  const statements = statementsOf({ file, text });
  const signs = statements.flatMap((line): Sighting[] => {
    const sign = (name: string) => [sighting({ name, role: 'unknown' }, line.at)];
    const start = line.text.slice(0, 200);
    if (replicationSetting.test(start)) return sign('sets up replication');
    if (dataFolderSetting.test(start) || databaseFile.test(start))
      return sign('says where a program keeps data');
    if (owner !== '' && listenSetting.test(start)) return sign('configures a server that lab does not know');
    return ofDataFolder(line);
  });
  // A program with a folder of its own in /etc may keep data, even if no setting shows that.
  const hasOwnFolder = owner !== '' && owner !== basename(path) && !verbatimPath.test(path);
  const [first] = statements;
  if (signs.length > 0 || !hasOwnFolder || first === undefined) return signs;
  return [sighting({ name: 'configures a program that lab does not know', role: 'unknown' }, first.at)];
}

function ofDataFolder({ text, at }: Line): Sighting[] {
  const folder = text.match(dataFolder)?.find((each) => !isHarmless(basename(each)));
  return folder === undefined ? [] : [sighting({ name: `names ${folder}`, role: 'unknown' }, at)];
}

const isCrontab = (file: string, text: string): boolean =>
  /(?:^|\/)(?:in)?cron[^/]*(?:\/|$)|\.cron(?:tab)?$/.test(file) ||
  /^(?:[\d*][\d*,/-]*[ \t]+){5}\S/m.test(text);

/** Returns the lines that run or install something; undefined for a file of settings. */
function commandsIn(file: string, text: string): Line[] | undefined {
  const statements = (): Line[] => statementsOf({ file, text });
  if (looksLikeScript(file, text)) return shellCommandsIn(file, text);
  const isProgram = text.startsWith('#!') || /\.(?:py|pl|rb|pp|sls)$|(?:Docker|Vagrant|Make)file$/.test(file);
  if (isProgram || isCrontab(file, text)) return statements();
  if (file.endsWith('.service')) return statements().filter((line) => line.text.startsWith('Exec'));
  if (kindByPath(file) === 'keepalived' || /^\s*vrrp_instance\s/m.test(text))
    return statements().filter((line) => /^(?:notify\w*|\w*script|process)\s/.test(line.text));
  if (isTaskFile(file, text) || /(?:^|\/)tasks\/[^/]+\.ya?ml$/.test(file))
    // The title of a task is prose.
    return statements().filter((line) => !line.text.startsWith('- name:'));
  if (/^services:/m.test(text)) return statements().filter((line) => line.text.startsWith('image:'));
  return undefined;
}

/** Fills in variables, and leaves out messages and the names of ports. What a script puts into a crontab counts. */
function shellCommandsIn(file: string, text: string): Line[] {
  const { commands, gaps } = readScript(text);
  if (gaps.length > 0) return statementsOf({ file, text });
  return commands.flatMap(({ program, words, line, outputs, isPiped, input, isRemote }) => {
    const isWritten = isPiped || outputs.some(({ path }) => /cron|systemd|\.sh$/.test(path));
    if (/^(?:echo|printf|logger|cat|mail|firewall-cmd|ufw)$/.test(program) && !isWritten) return [];
    const remote = isRemote && input !== undefined && input.lines === undefined ? '| ssh ' : '';
    const own = { text: remote + textsOf(words).join(' '), at: { file, line } };
    const given = program === 'crontab' || isPiped ? (input?.lines ?? []) : [];
    return [own, ...given.map((each) => ({ text: each.text, at: { file, line: each.line } }))];
  });
}

const snapshotCopier = /^(?:syncoid|zrepl|znapzend|zrep|btrbk|pve-zsync)(?![a-z])/;
const copyingCommand =
  /(?<![\w.-])(?:rsync|scp|sftp|lftp|rclone|synchronize(?=:)|(?:zfs|btrfs) send|(?:mc|s3|s3cmd|gsutil) (?:mirror|sync|cp))(?![\w./=-])/;
const pipeToOtherHost =
  /\| ?(?:ssh|nc|socat) .*\b(?:tar|dd|cat|cpio|gzip|recv|receive)\b|\b(?:tar|dd|cpio)\b.*\| ?(?:ssh|nc|socat) /;
const installs =
  /\b(?:apt|apt-get|yum|dnf|zypper|apk|which|pgrep|pkill|killall|pidof) |^(?:name:|-) \S+$|^command -v/;

/** The audit reads the folders in the commands of pcs and crmsh itself. */
const onlyPrepares = /^(?:pcs|crm|mkdir|chown|chmod|touch|rm|ls|test|\[|useradd|adduser|tee) /;

const storageTools: readonly (readonly [RegExp, string])[] = [
  [/\bzpool\W+import\b|\bzfs\W+mount\b/, 'ZFS'],
  [/\bmdadm\W+(?:-A|assemble)\b|\bmdadm -A\b/, 'software RAID'],
  [/\b[lv][gv]change\b/, 'LVM'],
  [/\bcryptsetup\b/, 'an encrypted disk'],
  [/\biscsiadm\b|\bnvme\W+connect\b/, 'a network disk'],
  [/\brbd(?:-nbd)?\W+(?:device\W+)?map\b/, 'Ceph RBD'],
  [/\battach-(?:volume|disk)\b|\b(?:disk|volume) attach\b/, 'a cloud disk'],
];

/** Some of the patterns would take too long on a line of generated data. */
const maxCommandLength = 2000;

function ofCommand({ text: whole, at }: Line): Sighting[] {
  const text = whole.slice(0, maxCommandLength);
  const words = text.split(/[\s"'`;|&()=,[\]]+/);
  // Of a path, only that of a program counts: /var/lib/mysql may as well belong to a client.
  const programs = words.filter((word) => !word.startsWith('/') || /\/(?:s?bin|init\.d)\/[^/]+$/.test(word));
  const copier = copierIn(text, programs, words);
  return [
    ...programs.flatMap((word) => softwareOfProgram(word) ?? []).map((each) => sighting(each, at)),
    ...(copier === undefined ? [] : [sighting({ name: copier, role: 'copier' }, at)]),
    ...(onlyPrepares.test(text) ? [] : ofDataFolder({ text, at })),
    ...storageTools.flatMap(([call, name]) =>
      call.test(text) ? sighting({ name, role: 'storage' }, at) : [],
    ),
  ];
}

/** Returns the program with which a command copies something, unless that plainly is no data. */
function copierIn(text: string, programs: readonly string[], words: readonly string[]): string | undefined {
  const names = programs.map((word) => basename(word));
  const [daemon] = names.flatMap((name) => copyingDaemon.exec(name) ?? snapshotCopier.exec(name) ?? []);
  if (daemon !== undefined) return daemon;
  const command =
    copyingCommand.exec(text)?.[0] ?? (pipeToOtherHost.test(text) ? 'a pipe to another host' : undefined);
  if (command === undefined || installs.test(text)) return undefined;
  // One end of the copy is enough, but not the key of ssh, a list of files or the log of the command.
  const withoutOptions = text.replace(/ \d?>.*|(?:-i|--[\w-]+-(?:from|file)|--exclude|--config)[ =]\S+/g, '');
  const given = withoutOptions.slice(Math.max(0, withoutOptions.indexOf(command)));
  const paths = words
    .filter((word) => word !== '' && given.includes(word))
    .map((word) => word.replace(/^[^/]*:/, ''));
  const isData = (path: string): boolean => path.startsWith('/') && !notData.test(path);
  return paths.some((path) => notData.test(path)) && !paths.some(isData) ? undefined : command;
}
