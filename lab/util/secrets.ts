/** What stands for every secret, in findings and in the twin. */
export const secretStandIn = 'replaced-by-lab';

/** The parameters with secrets in the metadata of fence-agents and resource-agents 4.12, and names like them. */
const name = String.raw`(?:[\w.-]{0,40}(?:passw(?:or)?d|secret|community|api[_-]?key|access_key|_token)[\w-]{0,20}|token(?!=\d+\s|=\d+$)|key|key_value|tlskey|hexadecimal_kg|\w*_pass|\w*_pw)`;

/** Replaces passwords and shared secrets in a configuration file. Every line stays where it is. */
export function withoutSecrets(text: string): string {
  return (
    text
      .replace(/(shared-secret\s*)(?:"(?:[^"\\\n]|\\.)*"|[^\s;]+)(?=\s*;)/g, `$1"${secretStandIn}"`)
      .replace(/<nvpair\b(?:"[^"]*"|'[^']*'|[^>"'])*>/g, (pair) =>
        new RegExp(`\\bname=["']${name}["']`, 'i').test(pair)
          ? pair.replace(/\bvalue=(?:"[^"]*"|'[^']*')/, `value="${secretStandIn}"`)
          : pair,
      )
      .replace(
        new RegExp(
          `((?:^|\\s)${name}=)(?!"?[$\`])(?:\\{\\{[^}]*\\}\\}|<[^>\\n]*>|"(?:[^"\\\\\\n]|\\\\.)*"|'[^'\\n]*'|[^\\s"']+)`,
          'gi',
        ),
        `$1${secretStandIn}`,
      )
      // Within a value: a connection string, a URL, or the command of a handler.
      .replace(/(?<=[\s"';&?-])((?:pg|mysql_)?(?:pass(?:word)?|pwd)=)[^\s"';&]+/gi, `$1${secretStandIn}`)
      .replace(/(:\/\/[^\s:/@"']+:)[^\s@"']+(?=@)/g, `$1${secretStandIn}`)
      .replace(/(\b(?:ipmitool|sshpass|fence_\w+) [^"\n]*?-[Pp] *)[^\s"';]+/g, `$1${secretStandIn}`)
      .replace(/(pcs .*\bauth\b.* -p[ \t]*)\S+/g, `$1${secretStandIn}`)
      .replace(/^[ \t]*key[ \t]*:.*/gm, `# key: ${secretStandIn}`)
      .replace(/^([ \t#]*(?:incoming|outgoing)user[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`)
      .replace(/(\bauth_pass[ \t]+)\S+/g, `$1${secretStandIn}`)
      // The arguments of heartbeat's fence devices have no names.
      .replace(/^([ \t#]*stonith_host[ \t]+\S+[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`)
  );
}
