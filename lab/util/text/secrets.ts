import { anyProgramPatterns, commandPatterns } from './secret-arguments.ts';
import {
  expandedBacktick,
  expandedDollar,
  listedValue,
  name,
  quote,
  quotes,
  restOfString,
  value,
  wordStart,
  type SecretPattern,
} from './secret-syntax.ts';

/** The placeholder that replaces every secret, in findings and in the twin. */
export const secretStandIn = 'replaced-by-lab';

/** The variables of a text. Without them, a `$` is a character like any other. */
export interface Variables {
  /** The position of each `$` and backtick that the program which reads the text expands. */
  positions: readonly number[];
  /** The variables that other files use as secrets. */
  secretNames?: readonly string[];
}

const header = String.raw`(?:(?:Proxy-)?Authorization|Cookie|X-Auth[\w-]{0,20}): {0,8}(?:(?:Basic|Bearer|Token|Digest) )?`;

/** These patterns apply anywhere in a text. */
const settingPatterns: readonly SecretPattern[] = [
  [String.raw`[${expandedDollar}$]\{${name}:?[-=]`, String.raw`(?:\{[^}\n]{0,200}\}|[^}\n]){1,500}(?=\})`],
  [String.raw`(?<!\S)${name}(?:=| += +)`, value],
  [String.raw`(?<=[^\s\w.-])${name}=`, listedValue],
  // YAML, JSON, INI files and HTTP headers. `token` and `key` at the start of a line are skipped, because
  // corosync.conf uses these names.
  [
    String.raw`(?:^[ \t]*(?!token\b|key\b)|["';]|(?:-H|--header)[ =]?)${name}${quote}?(?: *: *| += +| *=> *(?=["']))`,
    value,
  ],
  ...quotes.map((mark): SecretPattern => [`${mark}${header}`, restOfString(mark)]),
  [String.raw`\bAuthorization: *(?:\w+ +)?|\bidentified (?:with \w+ )?by +(?:password +)?`, value],
  [String.raw`\b(?:auth_pass|requirepass|masterauth)[ \t]+`, value],
  [String.raw`\b(?:with|encrypted|login) password +(?=')|\bpassword\((?=')`, value],
  // The keys of keepalived's auth_hmac. The path of a file with the key is no secret.
  [String.raw`(?:^(?:[ \t]*@\S+)?|[{#!])[ \t]*key[ \t]+\S{1,40}[ \t]+(?<=[\d}][ \t]+)(?!"?file:)`, value],
  [String.raw`\bkey[ \t]+\S{1,40}[ \t]+(?="?hex:)`, value],
  [String.raw`:\/\/[^\s:/@"']*:`, String.raw`(?!\d+\/)[^\s"']{1,200}(?=@)`],
  [String.raw`\bhttps?:\/\/`, String.raw`[^\s:/@"']+(?=@)`],
  [String.raw`${wordStart}\w{1,40}:`, String.raw`[^\s"']{1,200}(?=@(?:tcp|unix)\()`],
];

/** Matches a value that is only a variable, and captures its name. */
const variable = String.raw`${quote}?${expandedDollar}\{?(?<variable>\w+)\}?(?![^\s"',;&)}@\\])`;
/** Matches an empty value, or one that a script computes. It would break without them. */
const noLiteral = String.raw`(?:""|'')(?![\w$])|${quote}?(?:${expandedBacktick}|${expandedDollar}(?:\(|\{[#!]?\w+(?:[#%/[^,]|:[?\d]|:?-\})))`;

const compile = ([before, secret]: SecretPattern, flags: string): RegExp =>
  new RegExp(`(?<kept>${before})(?=${secret})(?:(?=${variable}|${noLiteral})|(?<found>${secret}))`, flags);

const generalSearches = [...anyProgramPatterns, ...settingPatterns].map((each) => compile(each, 'gim'));
const commandSearches = commandPatterns.map(([command, ...patterns]) => ({
  command: new RegExp(command, 'gim'),
  searches: patterns.map((each) => compile(each, 'g')),
}));
const secretName = new RegExp(`^${name}$`, 'i');
const secretPair = new RegExp(String.raw`\bname\s*=\s*["']${name}["']`, 'i');
const openingQuote = new RegExp(`^${quote}`);
/** Matches an assignment in a script, or the definition of a parameter in keepalived.conf. */
const assignment = new RegExp(
  String.raw`(?<kept>^[ \t]*(?:@\S+[ \t]+)?[${expandedDollar}$](?<parameter>\w+)[ \t]*=[ \t]*|(?<![\w.{-])(?<target>[A-Za-z_]\w*)=)(?:(?=${variable}|${noLiteral}|["']?(?:\/|file:))|(?<found>${value}))`,
  'gm',
);
const defaultValue = new RegExp(
  String.raw`(?<kept>${expandedDollar}\{(?<target>\w+):?[-=])(?:(?=${variable}|${noLiteral})|(?<found>[^{}\n]{1,500}(?=\})))`,
  'g',
);
/** Scripts also use these names and options for other things, so a variable there may be no secret. */
const ambiguousPrefix = /(?:(?<![a-z_-])(?:key|token)|cookie|pwd)=$|^-[ul].*\s-p\s*$|^-p\s*$/is;
/** How many assignments may lie between a secret and its use. */
const maxAssignments = 4;

type Groups = Partial<Record<'kept' | 'found' | 'variable' | 'parameter' | 'target', string>>;

/** Returns true for the name of a parameter whose value is a secret. */
export const isSecretName = (text: string): boolean => secretName.test(text);

/**
 * Replaces the passwords, tokens and shared secrets that lab recognises in a configuration file, a script or
 * a log. Line numbers do not change.
 */
export function withoutSecrets(text: string, variables: Variables = { positions: [] }): string {
  const secretNames = new Set(variables.secretNames);
  const clean = withoutLiterals(marked(text, variables), secretNames);
  return withoutAssignments(clean, secretNames)
    .replaceAll(expandedDollar, '$')
    .replaceAll(expandedBacktick, '`');
}

/** Returns the names of the variables that a text uses in place of a secret. */
export function secretVariablesIn(text: string, variables: Variables): string[] {
  const secretNames = new Set<string>();
  withoutLiterals(marked(text, variables), secretNames);
  return [...secretNames];
}

/**
 * Replaces long words of letters and digits. Scripts often keep such tokens under names that `withoutSecrets`
 * does not know.
 */
export const withoutTokens = (text: string): string =>
  text.replace(/[a-z\d+]{12,}/gi, (word) => (/\d[a-z]/i.test(word) ? secretStandIn : word));

function marked(text: string, { positions }: Variables): string {
  const expanded = new Set(positions);
  return text.replace(/[$`]/g, (sign, position: number) => {
    if (!expanded.has(position)) return sign;
    return sign === '$' ? expandedDollar : expandedBacktick;
  });
}

/** Replaces the secrets that are written out, and adds the variables in their place to `secretNames`. */
function withoutLiterals(text: string, secretNames: Set<string>): string {
  const redact = (part: string, search: RegExp, isCertain: boolean): string =>
    part.replace(search, (...match) => {
      const { kept = '', found, variable: used } = match.at(-1) as Groups;
      if (used !== undefined && (isCertain || !ambiguousPrefix.test(kept))) secretNames.add(used);
      return kept + standInFor(found);
    });
  let clean = withoutSecretStatements(text);
  for (const { command, searches } of commandSearches)
    clean = clean.replace(command, (found) =>
      searches.reduce((part, search) => redact(part, search, true), found),
    );
  for (const search of generalSearches) clean = redact(clean, search, false);
  return clean.replace(/^.*\bhttps?:\/\/.*/gm, withoutWebhookSecrets);
}

/** Replaces the secrets of the formats that have a syntax of their own. */
function withoutSecretStatements(text: string): string {
  return text
    .replace(/(shared-secret\s*)(?:"(?:[^"\\\n]|\\.){0,500}"|[^\s;]{1,500})(?=\s*;)/g, `$1"${secretStandIn}"`)
    .replace(/<nvpair\b(?:"[^"]*"|'[^']*'|[^<>"']){0,2000}>/g, withoutSecretValue)
    .replace(/(?<=-BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^]*?(?=-----(?:END|BEGIN))/g, (key) =>
      key.replace(/.+/g, secretStandIn),
    )
    .replace(/^[ \t]*key[ \t]*:.*/gm, `# key: ${secretStandIn}`)
    .replace(/^([ \t#]*(?:incoming|outgoing)user[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`)
    // The arguments of heartbeat's fence devices are positional, so any of them could be a password.
    .replace(/^([ \t#]*stonith_host[ \t]+\S+[ \t]+\S+)[ \t].*/gim, `$1 ${secretStandIn}`);
}

function withoutSecretValue(pair: string): string {
  if (!secretPair.test(pair)) return pair;
  return pair.replace(
    /(\bvalue\s*=\s*)("[^"]*"|'[^']*')/g,
    (_, kept: string, found: string) => kept + standInFor(found),
  );
}

/** Replaces the values that are assigned to these variables, directly or through other variables. */
function withoutAssignments(text: string, secretNames: Set<string>): string {
  const redact = (whole: string, ...match: unknown[]): string => {
    const { kept = '', found, variable: used, parameter = '', target = parameter } = match.at(-1) as Groups;
    if (!secretNames.has(target)) return whole;
    if (used !== undefined) secretNames.add(used);
    return kept + standInFor(found);
  };
  let clean = text;
  let done = 0;
  for (let round = 0; round < maxAssignments && done < secretNames.size; round++) {
    done = secretNames.size;
    clean = clean.replace(assignment, redact).replace(defaultValue, redact);
  }
  return clean;
}

/** Keeps the line breaks of a secret, and the quotes that XML and JSON need. */
function standInFor(secret: string | undefined): string {
  if (secret === undefined) return '';
  const [mark = ''] = openingQuote.exec(secret) ?? [];
  return mark + secretStandIn + mark + secret.replace(/.+/g, '');
}

/**
 * Replaces the paths of HTTPS URLs with a host name, because a webhook's path is its secret. Other URLs, such
 * as links in comments and local health checks, are changed only if the path contains something like a token.
 */
function withoutWebhookSecrets(line: string): string {
  return line.replace(
    /(\bhttps?:\/\/[^\s/?"'<>]+[/?])([^\s"'<>\\]*[^\s"'<>\\;)])/g,
    (url, start: string, path: string) => {
      const isRemote = /^https:\/\/(?!localhost|[\d.]+[:/]|\[|[$\ufdd0])/.test(start) && !/^\s*#/.test(line);
      const hasToken = path.split(/[^\w-]/).some((part) => part.length >= 16 && /\d/.test(part));
      return isRemote || hasToken ? start + secretStandIn : url;
    },
  );
}
