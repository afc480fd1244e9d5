import type { LogLine } from './syslog.ts';
import { anyOf } from './wording.ts';

/** Words that indicate a problem in any program's log. */
const trouble = anyOf(
  /\b(?:err(?:or)?s?|warn(?:ing)?|crit(?:ical)?|emerg|fatal|fail(?:s|ed|ure|ing)?|fault|abort\w*|kill(?:ed|ing))\b/,
  /\b(?:cannot|can't|could ?n[o']t|did not|unable|refus\w+|reject\w+|denied|invalid|unknown (?:option|parameter|keyword|file ?system)|unrecognized|wrong|bad|mismatch\w*|incompatible|broken|unsafe)\b/,
  /\b(?:missing|not (?:found|set|running|installed|configured)|no such|no space|is down|dead|corrupt\w*|read-only)\b/,
  /\b(?:timed[ _]out|(?<!-)timeout|does not (?:match|exist)|expired|busy|in use|held|locked|blocked|waiting for|split-brain)\b/,
  /\b(?:higher|lower|effective) priority|\boutput \[|Scheduled restart|unmet condition|ordering cycle|repeated too quickly/,
);

const noise = anyOf(
  // Programs that have nothing to do with the cluster, and what every boot logs.
  /^(?:chronyd|rsyslogd|sshd|cron|dbus-daemon|systemd-\w+|\(udev-worker\)|lab-\w+)\b/,
  /^(?:Kernel )?command line:|^(?:acpi|pci|tsc|x86|audit|clocksource|Modules linked)|module verification/,
  // Messages that healthy clusters log too.
  /no active links|Watchdog not enabled|missing a recovery key|Blind faith|empty value in mapping|No pkts missing|: 1 lost packet/,
  /Logging daemon is disabled|Core dumps could be lost|Consider setting|No STONITH device|disks are not protected/,
  /Failed to read \/var\/lib\/nfs\/state: Success|cld_pipe_read_msg|systemd-ssh-generator/,
  /^systemd: (?:systemd-|getty|first-boot|\S*gss).*unmet condition|\(Condition(?!Path|File)|\(Condition\w+=!?\/(?:sys|proc)\//,
  /is not a TTY|pam_unix|cldcb: |shutdown host module|loop_device_mapping|nfs-idmapd is not running|INFO: Running (?:start|stop) for/,
  // Messages that only repeat an event or another line.
  /\btransition \d|State transition|Input I_|is unrunnable|Setting \S+\[|Scheduling node|Actions:(?!.*blocked)/,
  /Result of \w+ operation (?:[^(]*$|.*(?:Timed Out|inactive|\(failed\)$))|Unexpected result \(|is implicit|is unclean$/,
  /unexpectedly down|Stonith\/shutdown of|Failed to receive the leave|hung_task_timeout|: DRBD_CONF=/,
  /Called drbdadm|Exit code \d+$|Command (?:output|stderr): *$|\bMSG[[:]|Generic error$|callbacks suppressed|helper command: /,
  /^(?:block )?drbd\S*(?: \S+){0,2}: (?:\w+\( |sock_|short read|meta connection|error receiving)/,
);

/** Matches a cluster manager's line, which begins with the program's name or with a severity. */
export const managerLine =
  /^(?:pacemaker|corosync|heartbeat|ResourceManager|Keepalived|notice|warning|error)/;

export function reportsTrouble({ text }: Pick<LogLine, 'text'>): boolean {
  // An agent's line begins with the id of its resource, which may be any word.
  return trouble.test(text.replace(/^\S+\(\S+\): /, '')) && !noise.test(text);
}

/** Returns true if a line is from an agent or a service, whose progress may explain a wait. */
export function reportsProgress({ source, text }: LogLine): boolean {
  return (
    source !== 'kernel' && !managerLine.test(text) && !/^(?:systemd|smtpd): /.test(text) && !noise.test(text)
  );
}
