// Where the arguments of commands have secrets.
import {
  gap,
  listedValue,
  name,
  quote,
  quotes,
  restOfCommand,
  restOfLine,
  restOfString,
  value,
  word,
  wordStart,
  type SecretPattern,
} from './secret-syntax.ts';

/**
 * Matches a short option up to its value.
 * @param flags the options without a value, which may precede it in the same word, as in `-sku`
 */
const shortOption = (letters: string, flags = ''): string =>
  `${wordStart}-[${flags}]{0,12}[${letters}](?:${gap}|(?!["'],))`;

/** Returns the patterns for `user:password` after an option. A password in quotes may contain spaces. */
function logins(option: string, separators: string): SecretPattern[] {
  const user = String.raw`[^\s"'${separators}]{0,100}[${separators}]`;
  return [
    ...quotes.map((mark): SecretPattern => [`${option}${mark}${user}`, restOfString(mark)]),
    [`${option}(?!${quote})${user}`, value],
  ];
}

const userOption = String.raw`${wordStart}(?:-[ul]${gap}?|--(?:user(?:name)?|login)(?:=|${gap}))(?!-)${word}`;
const otherOptions = String.raw`(?:${gap}-[\w=.-]{1,80}(?:${gap}(?!-)${word})?){0,6}?`;
/** `-p` is also the usual option for a port, and for the path of a PID file. */
const unlessPortOrPath = String.raw`(?!["']?(?:[-/]|[\d:]{1,11}(?!\w)))`;
/** `-u` is also the usual option for the user and group of a process. */
const unlessOwner = String.raw`(?!["']?(?:\d+:\d+|(?<owner>[\w-]{1,32}):\k<owner>|nobody:nogroup)(?![^\s"']))`;

/** These apply to every program, and to options whose program is not named, as in a resource's parameter. */
export const anyProgramPatterns: readonly SecretPattern[] = [
  ...quotes.map((mark): SecretPattern => [
    `(?:${mark}--|(?:Environment=| -e )${mark})${name}=`,
    `(?!${quote})(?!(?:(?!${mark}).){0,200}(?: -|=))${restOfString(mark)}`,
  ]),
  [String.raw`${wordStart}--?(?!-|no-|ask-|[\w-]{1,80}-stdin\b)${name}${gap}(?!-)`, value],
  // A name and its value in two arguments, as for iscsiadm, crm_resource and crm_attribute.
  [
    String.raw`${wordStart}(?:-[np]|--name|--set-parameter)(?:=|${gap})${quote}?${name}${quote}?${otherOptions}${gap}(?:-v${gap}?|--(?:value|parameter-value|update)(?:=|${gap}))`,
    value,
  ],
  [
    String.raw`${wordStart}(?:-v|--value)(?:=|${gap})`,
    `${value}(?=${gap}(?:-n|--name)(?:=|${gap})${name}(?![\\w.-]))`,
  ],
  [String.raw`(?<!\bto) set ${name}${gap}(?:\d{1,2} )?(?![-=]|\d{1,2} |(?:for|of|to) )`, value],
  ...logins(
    String.raw`${wordStart}(?:-u${gap}?|--(?:(?:proxy-)?user(?:name)?|auth|login|creds|credentials)(?:=|${gap}))(?!["']?[-+/])${unlessOwner}`,
    ':%',
  ),
  [`${userOption}${otherOptions}${gap}-p${gap}?${unlessPortOrPath}`, value],
  [
    String.raw`${wordStart}-p${gap}?${unlessPortOrPath}`,
    String.raw`${word}(?=${gap}(?:-u|--user(?:name)?[= ]))`,
  ],
  [String.raw`\buser(?:name)?=[^\s,%"']{1,100}%`, listedValue],
  // A password on the standard input.
  [
    String.raw`\b(?:echo|printf)${gap}(?:-\w{1,4} |['"](?:%s|\\n|:){1,8}['"] (?:${word} (?!\|))?)?`,
    String.raw`${value}(?= {0,8}\| {0,8}(?:sudo -S|(?:sudo )?(?:[\w/]{0,40}passwd|kinit|cryptsetup)\b|[^|\n]{0,200}--password-stdin))`,
  ],
  [String.raw`\b(?:(?:ch|smb)?passwd|kinit|cryptsetup)\b[^<|;\n]{0,200}<<< {0,8}`, value],
];

/** Matches a command of these programs, also if a variable such as `$CURL` or `MYSQL_OPTS` names them. */
const commandOf = (programs: string): string =>
  String.raw`\b(?:${programs})(?:_(?:bin|cmd|opts|options|args))?(?=\}?["']?[\s,=])${restOfCommand}`;

const option = (letters: string, flags?: string): SecretPattern => [shortOption(letters, flags), value];
const after = (before: string): SecretPattern => [before, value];

/** Each entry matches a command or a statement, and has the patterns that apply only within it. */
export const commandPatterns: readonly (readonly [string, ...SecretPattern[]])[] = [
  [commandOf('ipmitool|ipmi'), option('Pky', 'vcgE')],
  [commandOf(String.raw`ipmi-[a-z-]{1,30}|ipmipower|ipmiconsole|bmc-[a-z]{1,30}`), option('pk')],
  [commandOf('ipmiutil'), option('PR')],
  // Only its first options are its own. The rest belong to ssh, where -p is the port.
  [
    commandOf('sshpass'),
    after(String.raw`\bsshpass\S{0,8}(?:${gap}["']?-(?:v|P ?${word}))*${gap}["']?-v?p${gap}?`),
  ],
  [commandOf(String.raw`fence_\w{1,40}`), option('pc', 'vxzP46'), after(` -P${gap}(?!-)`)],
  [
    commandOf(String.raw`racadm\d?|ilorest|redfishtool|mongo(?:sh|dump|restore)?|(?:docker|podman) login`),
    option('p'),
    after(String.raw` -o \w{0,40}Password(?: -i \d+)? (?!-i )`),
  ],
  [commandOf('useradd|usermod'), option('p', 'mr')],
  [String.raw`\bpcs .{0,200}\bauth\b${restOfCommand}`, option('p')],
  // Here, the word after `-p` is the name of a database.
  [commandOf(String.raw`(?:mysql|mariadb)[a-z-]{0,30}`), after(`${wordStart}-[BNsvfnrtAE]{0,12}p(?!["'],)`)],
  [
    commandOf('curl'),
    ...logins(shortOption('uUE', 'sSkfLvigGIjJlnNOqRZ046#'), ':'),
    ...logins(`--(?:proxy-)?user(?:=|${gap})`, ':'),
    after(`(?:--oauth2-bearer| -b)${gap}`),
  ],
  [
    commandOf('smb[a-z]{1,12}|rpcclient|net|samba-tool|wbinfo|winexe'),
    ...logins(shortOption('Ua', 'NLgkeq'), '%'),
  ],
  [commandOf('lftp'), ...logins(shortOption('u'), ',')],
  [commandOf('(?:redis|valkey|keydb)-cli|redis'), option('a', 'c'), after(' (?:AUTH|auth) ')],
  [commandOf('ldap[a-z]{1,12}'), option('w', 'xLZvcn')],
  [commandOf('snmp[a-z]{0,12}'), option('cAX')],
  [commandOf('check_snmp'), option('CAX')],
  [commandOf('check_http'), ...logins(shortOption('ab'), ':')],
  [commandOf('mosquitto_[ps]ub|sqlcmd|tsql'), option('P')],
  [commandOf('nsupdate|dig'), option('y', 'dv')],
  [
    commandOf('sqlplus|rman|dgmgrl|expdp|impdp'),
    [String.raw`[ "']\w{1,30}\/`, String.raw`[^\s"'@/]{1,200}(?![^\s"'@])`],
  ],
  [commandOf('rabbitmqctl'), after(`(?:add_user|change_password|authenticate_user) ${word} `)],
  [commandOf('htpasswd'), after(String.raw` -[a-zA-Z]{0,8}b[a-zA-Z]{0,8} ${word} ${word} `)],
  [
    String.raw`<recipient\b[^>]{0,100000}|\brecipient(?::| add| update) ${restOfLine}`,
    after(String.raw`\bvalue=`),
  ],
  [String.raw`(?:^[ \t]*|configure )alert ${restOfLine}`, after(String.raw`\sto[\s\\{]{1,200}(?:value=)?`)],
];
