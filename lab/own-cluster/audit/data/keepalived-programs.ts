// Finds the programs that keepalived runs, and the programs and ports that its checks ask about.
import { basename } from 'node:path/posix';
import type { Configuration } from '../../cluster.ts';
import { isOtherLanguage } from '../../formats/keepalived/scripts.ts';
import type { Call } from '../../model/keepalived.ts';
import { dataPort } from '../../other-software.ts';
import { readScript } from '../../shell/read-script.ts';
import { optionOf, type Line } from '../../source.ts';

/** Matches a command that asks whether a program runs, up to the name of that program. */
const processQuery = new RegExp(
  [
    /\b(?:pgrep|pidof|killall -0|pkill -0|systemctl(?: -\S+)* (?:is-active|status))(?: -\S+)* ["']?([\w/.@-]+)/,
    /\bps(?: -\S+)* -C ([\w.-]+)/,
    /\bservice ([\w.@-]+) status|\/etc\/init\.d\/([\w.-]+) status/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** The shell's own commands, and the tools for text, processes, networks, mail and the addresses of clouds. */
const commonTools = new Set(
  `. : [ alias break cd continue declare eval exec exit export false getopts let local printf pwd read readonly return set
  shift shopt source test trap true type ulimit umask unset wait bash sh dash env sudo su nohup timeout flock sleep seq expr bc
  awk gawk basename cat chmod chown cmp cp cut date diff dirname echo egrep fgrep find grep head hostname id jq ln ls md5sum
  mkdir mktemp mv readlink rm sed sort stat tail tee touch tr uname uniq wc which whoami xargs uptime free df
  kill killall pgrep pidof pkill ps lsof fuser service systemctl journalctl monit supervisorctl logger wall
  arp arping conntrack curl dig ethtool fping host ifconfig ifdown ifup ip ip6tables ipset iptables nc ncat netcat netstat nft
  nmap nmcli nslookup nsupdate openssl ping ping6 route socat ss sysctl telnet wget vtysh birdc wg firewall-cmd ssh scp rsync
  mail mailx msmtp mutt sendmail ssmtp snmptrap zabbix_sender aws az doctl gcloud hcloud oci openstack`.split(
    /\s+/,
  ),
);

/** Returns the programs that a check runs, or that a notify script runs on a new master. */
export function programsOf({ option, scripts, commandsIn }: Call): Line[] {
  const sources = scripts.flatMap(({ source }) => source ?? []);
  const texts =
    sources.length === 0
      ? [{ text: option.value, placeOf: () => option.at }]
      : sources
          .filter((source) => !isOtherLanguage(source))
          .map(({ file, text }) => ({ text, placeOf: (line: number) => ({ file, line }) }));
  const ofCheck = () =>
    texts.flatMap(({ text, placeOf }) =>
      readScript(text).commands.map((each) => ({ ...each, at: placeOf(each.line) })),
    );
  return (option.name === 'script' ? ofCheck() : commandsIn.MASTER)
    .filter(({ runs, words }) => runs !== 'never' && words[0]?.isKnown === true)
    .map(({ program, at }) => ({ text: program, at }));
}

/** Returns the programs of checks and notify scripts that are no common tools, and no scripts of the user. */
export function uncommonProgramsOf({ keepalived }: Configuration): Line[] {
  const { calls = [], scripts = [] } = keepalived ?? {};
  const ownScripts = new Set(scripts.map(({ text }) => basename(text)));
  const isUncommon = ({ text }: Line): boolean =>
    /^[a-z][\w.-]*$/i.test(text) &&
    !commonTools.has(text) &&
    !ownScripts.has(text) &&
    !/^(?:python[\d.]*|perl)$/.test(text);
  // Of a script that lab could not follow, another finding says so.
  return calls
    .filter(({ isFollowed }) => isFollowed)
    .flatMap(programsOf)
    .filter(isUncommon);
}

/** In each line, `text` is the name of the program, or the number of the port. */
export function checkedBy({ keepalived }: Configuration): { programs: Line[]; databasePorts: Line[] } {
  const { calls = [], processes = [] } = keepalived ?? {};
  const lines = calls
    .filter(({ option }) => option.name === 'script')
    .flatMap(({ statements }) => statements);
  const asked = lines.flatMap(({ text, at }) => {
    const name = processQuery.exec(text)?.slice(1).find(Boolean);
    return name === undefined || name.startsWith('-') ? [] : { text: name, at };
  });
  const tracked = processes.flatMap(({ options }) => {
    const option = optionOf(options, 'process');
    return option === undefined ? [] : { text: option.value.replace(/ .*/, ''), at: option.at };
  });
  return {
    programs: [...asked, ...tracked].map(({ text, at }) => ({ text: basename(text), at })),
    databasePorts: lines.flatMap(({ text, at }) => {
      const [port] = text.match(dataPort) ?? [];
      return port === undefined ? [] : { text: port, at };
    }),
  };
}
