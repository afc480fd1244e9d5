// The usual commands with which a check asks about a service, and what they answer. lab knows no others.
import { basename } from 'node:path/posix';
import { unwrapped } from '../../shell/wrappers.ts';

/** Matches a line that stops keepalived. */
export const stopCommand =
  /^[^#\n]*(?:(?:stop|kill(?!\w* +-0\b))[^#\n]*keepalived|keepalived(?:\.service)? +stop)/m;

export interface Question {
  /** A question about the `service` succeeds while it runs. Any other may mean either. */
  about: 'service' | 'other';
  /** Its exit code if it fails; undefined if there are several. */
  failureCode: number | undefined;
}

const ofService = (failureCode?: number): Question => ({ about: 'service', failureCode });
const ofOther: Question = { about: 'other', failureCode: undefined };

/** Stands for any command with which bash opens /dev/tcp. */
export const connection = 'nc -z /dev/tcp';

/** Each pattern matches a pipeline as `pipelineText` writes it. */
const questions: readonly (readonly [RegExp, Question])[] = [
  [/^(?:pgrep|pidof|(?:killall|pkill|kill)(?: -q)? (?:-0|-s 0)|ps -[Cp]) (?!.*-\w*v\b)[^|]+$/, ofService(1)],
  [
    /^(?:systemctl (?:-\S+ )*(?:is-active|status) [^|]+|service \S+ status|\/etc\/init\.d\/\S+ status)$/,
    ofService(3),
  ],
  [
    /^(?:curl|wget|nc(?:at)?(?= (?:.* )?-\w*z)|lsof|fuser|rpcinfo|showmount|smbclient|dig) [^|]+$/,
    ofService(),
  ],
  [
    /^(?:echo [^|]+\| )?(?:\S*\/)?(?:mysql|mariadb|mysqladmin|mariadb-admin|psql|pg_isready|redis-cli)(?: [^|]+)?$/,
    ofService(),
  ],
  [/^ping6?(?= (?:.* )?-\w*[cw]) [^|]+$/, ofService()],
  // The status of a unit that has stopped still has its name, and the word "active".
  [
    /^systemctl [^|]+\| grep (?:-[qi]+ )*(?:(?:Active: )?active \(running\)|\^active\$?|-q?[xw]q? active)$/,
    ofService(1),
  ],
  [
    /^(?:ps|ss|netstat|lsof|curl|wget|nc|dig|mysql|psql|redis-cli) [^|]+(?:\| grep -v [^|]+)*\| e?grep (?!(?:[^|]* )?-\w*v)[^|]+(?:\| grep -v grep)?$/,
    ofService(1),
  ],
  [/^(?:(?:ip|ifconfig|mount|drbdadm|cat)\b[^|]*\| )?e?grep (?!(?:[^|]* )?-\w*v)[^|]+$/, ofOther],
  [/^(?:mountpoint|findmnt) [^|]+$|^test (?:! )?-[bdefrsSwx] \S+$|^\[ (?:! )?-[bdefrsSwx] \S+ \]$/, ofOther],
];

/** What a pipeline prints while the service runs, and when it has stopped. */
export interface Outputs {
  running: string;
  stopped: string;
}

const count: Outputs = { running: '1', stopped: '0' };

const outputs: readonly (readonly [RegExp, Outputs])[] = [
  [/^pgrep (?:[^|]* )?-[a-z]*c[^|]*$/, count],
  [/^(?:pgrep (?!(?:.* )?-[a-z]*c)|pidof |ps (?=.*--no-head)(?=(?:.* )?-C))[^|]+\| wc -[lw]$/, count],
  [/^(?:ps|ss|netstat|ip) [^|]+(?:\| grep [^|]+)*\| (?:grep [^|]+\| wc -l|grep -c [^|]+)$/, count],
  [/^(?:pgrep|pidof) [^|]+$/, { running: '1234', stopped: '' }],
  [/^redis-cli (?:[^|]+ )?ping$/i, { running: 'PONG', stopped: '' }],
  [/^systemctl is-active [^-|][^|]*$/, { running: 'active', stopped: 'inactive' }],
  [
    /^curl (?=.*-o ?\/dev\/null)[^|]* (?:-w|--write-out) %\{http_code\}(?: [^|]*)?$/,
    { running: '200', stopped: '000' },
  ],
];

/** Returns the words of a command without sudo, timeout and the like, and without the folder of its program. */
export function plainWords(written: readonly string[]): string[] {
  const words = unwrapped(written.map((text) => ({ text }))).words.map(({ text }) => text);
  const [program = '', ...given] = words;
  if (basename(program) === 'timeout' && /^\d/.test(given[0] ?? '')) return plainWords(given.slice(1));
  return [program.replace(/^(?:\/usr(?:\/local)?)?\/s?bin\//, ''), ...given];
}

/** Beyond this length, no command is a usual one. */
const maxLength = 1000;

/** @param commands the words of each command */
export function pipelineText(commands: readonly (readonly string[])[]): string {
  const text = commands.map((words) => plainWords(words).join(' ').replaceAll('|', ',')).join(' | ');
  return text.length > maxLength ? '' : text;
}

export const questionIn = (pipeline: string): Question | undefined =>
  questions.find(([pattern]) => pattern.test(pipeline))?.[1];

export const outputsOf = (pipeline: string): Outputs | undefined =>
  outputs.find(([pattern]) => pattern.test(pipeline))?.[1];

/** Returns true for a command that only prints or waits, and so succeeds. */
export const alwaysSucceeds = (pipeline: string): boolean =>
  /^(?:echo|printf|logger|sleep|date|true|:)(?: [^|]*)?$/.test(pipeline);
