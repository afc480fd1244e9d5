/**
 * What lab knows about the arguments of a program. Each list is separated by spaces. Whatever is not listed
 * may be a password, and so may everything after it.
 */
export interface Grammar {
  /** Subcommands, and options without a value. */
  words?: string;
  /** Subcommands after which the operands are names, e.g. of nodes or services. */
  verbs?: string;
  /** Options whose value is a name or a number. */
  shown?: string;
  /** Options whose value is hidden. The words after that value can be read again. */
  hidden?: string;
  /** How many of its first operands are names or numbers. */
  names?: number;
  /**
   * What follows these operands: a `program` with its arguments, a `line` for a shell, or `either`, which is
   * a line if it is a single word.
   */
  runs?: 'program' | 'line' | 'either';
}

const onlyNames = { names: Infinity };
const powerWords = 'on off cycle reset soft status';
const serviceVerbs = 'start stop restart reload kill status';

const grammars: readonly (readonly [programs: string, grammar: Grammar])[] = [
  // Programs that run another one.
  [
    'ssh',
    {
      words: '-4 -6 -A -a -C -f -n -q -T -t -tt -v -x --',
      shown: '-J -l',
      hidden: '-F -i -o -p -S',
      names: 1,
      runs: 'either',
    },
  ],
  ['sshpass', { words: '-e', hidden: '-p -f -d -P', runs: 'program' }],
  ['sudo doas', { words: '-n -E -H -S -b -i --', shown: '-u', hidden: '-p', runs: 'program' }],
  ['env exec nohup setsid', { runs: 'program' }],
  ['timeout', { shown: '-s -k', names: 1, runs: 'program' }],
  ['sh bash dash', { words: '-c -e -x -ec -lc', runs: 'line' }],

  // Power.
  ['halt reboot poweroff', { words: '-f -ff -n -p --force --no-sync' }],
  ['shutdown', { words: '-h -r -H -P now' }],
  // These letters crash a server if they are written to /proc/sysrq-trigger.
  ['echo', { words: 'b c o' }],
  [
    'ipmitool',
    { words: `-E chassis power ${powerWords}`, shown: '-H -I', hidden: '-U -P -f -p -L -C -k -y' },
  ],
  ['ipmipower', { words: '--on --off --cycle --reset --soft', shown: '-h', hidden: '-u -p -D' }],
  ['racadm', { words: 'serveraction powerdown powerup powercycle hardreset', shown: '-r', hidden: '-u -p' }],
  [
    'redfishtool',
    { words: 'Systems reset On ForceOff ForceRestart GracefulShutdown', shown: '-r', hidden: '-u -p -S' },
  ],
  ['virsh', { verbs: 'destroy reset reboot shutdown start suspend resume', hidden: '-c --connect' }],
  ['qm pct', { verbs: 'stop reset reboot shutdown start suspend resume' }],
  ['docker podman', { verbs: 'kill stop start restart pause unpause', shown: '-s -t' }],

  // Services and cluster managers.
  ['systemctl', { words: '-f -ff --force reboot poweroff halt', verbs: serviceVerbs, shown: '-s --signal' }],
  ['service', { words: serviceVerbs, names: 1 }],
  ['kill killall pkill', { words: '-9 -KILL -TERM -STOP -CONT -x', shown: '-s', ...onlyNames }],
  [
    'pcs crm',
    {
      words: 'node cluster resource stonith --all --force --wait',
      verbs: 'standby unstandby online start stop kill fence move migrate ban clear restart enable disable',
    },
  ],
  ['crm_resource', { words: '--move --ban --clear -M -B -U', shown: '-r -N --resource --node' }],
  ['stonith_admin', { shown: '-B -F --reboot --fence' }],
  ['drbdadm', { words: '--force', verbs: 'up down connect disconnect attach detach primary secondary' }],

  // Networks.
  ['ip', { words: 'link', verbs: 'set' }],
  ['ifup ifdown', onlyNames],
  ['iptables ip6tables', { words: '-F', shown: '-A -I -D -s -d -i -o -p -j --dport --sport' }],

  // Scripts and clients.
  ['sleep exit', { names: 1 }],
  ['touch rm umount sync', { words: '-f -l -r -rf', ...onlyNames }],
  ['psql', { shown: '-h', hidden: '-p -U -d -c' }],
  ['mysql mariadb', { shown: '-h', hidden: '-P -u -e' }],
  ['curl', { words: '-f -k -s -S -sf -fsS', shown: '-X -m', hidden: '-u -H -d' }],
  ['true false : wait cd test [ cat cmp cp mv dd grep printf tee wget ping nft tc', {}],
  ['perl python3 kubectl ansible ansible-playbook aws az gcloud govc redis-cli smbclient', {}],
];

export function grammarOf(program: string): Grammar | undefined {
  const name = program.replace(/^\/(?:usr\/)?s?bin\//, '');
  return grammars.find(([programs]) => isListed(name, programs))?.[1];
}

export const isListed = (word: string, list: string | undefined): boolean =>
  list?.split(' ').includes(word) ?? false;

/** Matches a host with its user, a path or a number. A URL or an assignment does not match. */
export const isName = (word: string): boolean => /^(?:\$LAB_[A-Z]+|[\w./])[\w./@-]*$/.test(word);

/** Returns true for a file or a descriptor to which commands commonly redirect. */
export const isUsualRedirection = (target: string): boolean =>
  isListed(target, '1 2 /dev/null /proc/sysrq-trigger');

/** Messages of the C library and of shells, which say why a command has failed. */
export const systemErrors: readonly string[] = [
  'Broken pipe',
  'Connection refused',
  'Connection reset by peer',
  'Connection timed out',
  'Device or resource busy',
  'Disk quota exceeded',
  'Host is down',
  'Input/output error',
  'Name or service not known',
  'Network is unreachable',
  'No locks available',
  'No route to host',
  'No space left on device',
  'No such file or directory',
  'Operation not permitted',
  'Permission denied',
  'Read-only file system',
  'Resource temporarily unavailable',
  'Stale file handle',
  'Transport endpoint is not connected',
  'not found',
];

/** The parameters of libpq 18 whose values are names, numbers or paths. */
export const libpqParameters = [
  'host hostaddr port dbname user passfile service application_name fallback_application_name client_encoding',
  'connect_timeout tcp_user_timeout keepalives keepalives_idle keepalives_interval keepalives_count replication',
  'target_session_attrs load_balance_hosts min_protocol_version max_protocol_version require_auth channel_binding',
  'ssl requiressl sslmode sslnegotiation sslcompression sslcert sslkey sslcertmode sslrootcert sslcrl sslcrldir sslsni',
  'sslkeylogfile ssl_min_protocol_version ssl_max_protocol_version requirepeer gssencmode krbsrvname gsslib',
  'gssdelegation oauth_issuer oauth_client_id oauth_scope',
].join(' ');

const mysqlParameters = [
  'defaults-file defaults-extra-file defaults-group-suffix login-path socket connect-timeout',
  'ssl ssl-ca ssl-capath ssl-cert ssl-key ssl-mode ssl-verify-server-cert',
].join(' ');

/**
 * Returns true for a parameter of a URL that is no secret. A web application can use any name for anything.
 * @param value still encoded; undefined if there is none
 */
export function isHarmlessParameter(name: string, value: string | undefined, isOfDatabase: boolean): boolean {
  if (isOfDatabase && isListed(name, `${libpqParameters} ${mysqlParameters}`))
    return /^(?:[\w.,:/@~-]|%2f)*$/i.test(value ?? '');
  return isListed(value ?? '', '0 1 true false on off yes no');
}
