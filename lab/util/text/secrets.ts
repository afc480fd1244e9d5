/** The placeholder that replaces every secret, in findings and in the twin. */
export const secretStandIn = 'replaced-by-lab';

/**
 * Matches the names of secret parameters: those in the metadata of Debian 12's and 13's resource and fence
 * agents, and similar names.
 */
const name = String.raw`[\w.-]{0,60}?(?:(?:passw(?:or)?d|passphrase|secret|community|api[_-]?key|access_?key|[_-]token)[\w-]{0,20}|token(?!=\d+(?!\S))|(?<!operation_|transition-)key|key_value|hexadecimal_kg|(?<!by)pass|pwd?|cookie|webhook)`;

const quoted = String.raw`\{\{[^}\n]*\}\}|<[^>\n]*>|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|\\".*?\\"|&quot;.*?&quot;|&apos;.*?&apos;`;
/** Matches one character of an unquoted value, but not a character that ends a shell command or a string. */
const plain = String.raw`(?:(?![;&|)}]+(?!\S)|\\"|&quot;)(?:\\ |[^\s"']|'(?=\w)))`;
/**
 * Excludes empty values, shell variables and command substitutions. They are not secrets, and scripts would
 * break without them.
 */
const isLiteral = String.raw`(?!(?:""|'')(?!\w)|"?(?:\$\(|\x60|\$\{?\w+\}?(?![^\s"',;&)}])))`;
const value = `${isLiteral}(?:${quoted}|${plain}+)`;
/** In a list of options, a connection string or a query, a value ends where the next option begins. */
const listedValue = String.raw`${isLiteral}(?:${quoted}|(?:(?!(?:[,;]|&(?:amp;)?)[\w.-]+=)${plain})+)`;
const restOfLine = String.raw`(?:\\\n|.)*`;
const restOfCommand = String.raw`(?:\\\n|(?!;\s|\s[|&]).)*`;

/** Pairs of patterns that apply anywhere in a text: the prefix of a secret, and the secret itself. */
const generalPatterns: readonly (readonly [string, string])[] = [
  [String.raw`(?<!\S)${name}(?:=| += +)`, value],
  [String.raw`(?<=[^\s\w.-])${name}=`, listedValue],
  [String.raw`(?<!\S)--${name} +(?!-)`, value],
  // YAML, JSON, INI files and HTTP headers. `token` and `key` at the start of a line are skipped, because
  // corosync.conf uses these names.
  [String.raw`(?:^[ \t]*(?!token\b|key\b)|["';])${name}(?:\\?"|'|&quot;)?(?: *: *| += +)`, value],
  [String.raw`\bAuthorization: *(?:\w+ +)?|\bauth_pass[ \t]+|\bidentified by +`, value],
  [String.raw`\buser(?:name)?=[^\s,%"']+%`, listedValue],
  [String.raw`:\/\/[^\s:/@"']*:`, String.raw`(?!\d+\/)[^\s"']{1,200}(?=@)`],
  [String.raw`\bhttps?:\/\/`, String.raw`[^\s:/@"']+(?=@)`],
  [String.raw`\becho +(?:-\w+ +)?`, String.raw`${value}(?= *\| *(?:sudo +)?(?:ch|smb)?passwd\b)`],
];

/** Pairs of patterns: a command or statement, and the prefix of a secret within it. */
const commandPatterns: readonly (readonly [string, string])[] = [
  [String.raw`\b(?:ipmitool|sshpass|fence_\w+) ${restOfCommand}`, ' -[Ppky] *'],
  [String.raw`\bpcs .{0,200}\bauth\b${restOfCommand}`, ' -p *'],
  [String.raw`\b(?:mysql|mariadb)[\w-]* ${restOfCommand}`, ' -p'],
  [String.raw`\b(?:curl|smbclient) ${restOfCommand}`, String.raw` (?:-u *|--user[ =])["']?[^\s:%]*[:%]`],
  [String.raw`\b(?:redis|valkey)-cli ${restOfCommand}`, ' -a +'],
  [String.raw`\bldap[a-z]+ ${restOfCommand}`, ' -w *'],
  [String.raw`\bsnmp[a-z]+ ${restOfCommand}`, ' -[cAX] *'],
  [String.raw`\bnsupdate${restOfCommand}`, `[ "']-y *`],
  [String.raw`<recipient\b[^>]*|\brecipient(?::| add| update) ${restOfLine}`, String.raw`\bvalue=`],
  [String.raw`(?:^[ \t]*|configure )alert ${restOfLine}`, String.raw`\sto[\s\\{]+(?:value=)?`],
];

/**
 * Replaces passwords, tokens and shared secrets in a configuration file, a script or a log. Line numbers do
 * not change.
 */
export function withoutSecrets(text: string): string {
  let clean = text
    .replace(/(shared-secret\s*)(?:"(?:[^"\\\n]|\\.)*"|[^\s;]+)(?=\s*;)/g, `$1"${secretStandIn}"`)
    .replace(/<nvpair\b(?:"[^"]*"|'[^']*'|[^>"'])*>/g, (pair) =>
      isSecretPair.test(pair) ? redact(pair, String.raw`\bvalue\s*=\s*`, `"[^"]*"|'[^']*'`) : pair,
    )
    .replace(/(?<=-BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^]*?(?=-----END)/g, (key) =>
      key.replace(/.+/g, secretStandIn),
    )
    .replace(/^[ \t]*key[ \t]*:.*/gm, `# key: ${secretStandIn}`)
    .replace(/^([ \t#]*(?:incoming|outgoing)user[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`)
    // The arguments of heartbeat's fence devices are positional, so any of them could be a password. Replace
    // them all.
    .replace(/^([ \t#]*stonith_host[ \t]+\S+[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`);
  for (const [before, secret] of generalPatterns) clean = redact(clean, before, secret);
  for (const [part, before] of commandPatterns)
    clean = clean.replace(new RegExp(part, 'gim'), (found) => redact(found, before, value, 'g'));
  return clean.replace(/^.*\bhttps?:\/\/.*/gm, withoutWebhookSecrets);
}

/**
 * Replaces long words of letters and digits. Scripts often keep such tokens under names that `withoutSecrets`
 * does not know.
 */
export const withoutTokens = (text: string): string =>
  text.replace(/[a-z\d+]{12,}/gi, (word) => (/\d[a-z]/i.test(word) ? secretStandIn : word));

const isSecretPair = new RegExp(String.raw`\bname\s*=\s*["']${name}["']`, 'i');

/**
 * Replaces each match of `secret` that follows `before`. Keeps line breaks, and the quotes that XML and JSON
 * need.
 */
function redact(text: string, before: string, secret: string, flags = 'gim'): string {
  return text.replace(new RegExp(`(${before})(${secret})`, flags), (_, kept: string, found: string) => {
    const [quote = ''] = /^(?:\\?"|'|&quot;|&apos;)/.exec(found) ?? [];
    return kept + quote + secretStandIn + quote + found.replace(/.+/g, '');
  });
}

/**
 * Replaces the paths of HTTPS URLs with a host name, because a webhook's path is its secret. Other URLs, such
 * as links in comments and local health checks, are changed only if the path contains something like a token.
 */
function withoutWebhookSecrets(line: string): string {
  return line.replace(
    /(\bhttps?:\/\/[^\s/?"'<>]+[/?])([^\s"'<>\\]*[^\s"'<>\\;)])/g,
    (url, start: string, path: string) => {
      const isRemote = /^https:\/\/(?!localhost|[\d.]+[:/]|\[|\$)/.test(start) && !/^\s*#/.test(line);
      const hasToken = path.split(/[^\w-]/).some((part) => part.length >= 16 && /\d/.test(part));
      return isRemote || hasToken ? start + secretStandIn : url;
    },
  );
}
