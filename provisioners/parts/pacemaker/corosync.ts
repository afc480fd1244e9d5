interface CorosyncOptions {
  tokenMs: number;
  /** Each address of a node is one link. */
  nodes: readonly { id: number; name: string; addresses: readonly string[]; votes?: string | undefined }[];
  /** The complete `quorum` section (default: a section for two nodes). */
  quorum?: string | undefined;
  logFile: string;
  /** Facility of syslog(3), e.g. local0. */
  facility: string;
}

/** Returns corosync.conf(5) of Corosync 3. Its parser needs every key and brace on a separate line. */
export function corosyncConf(options: CorosyncOptions): string {
  // Only knet supports several links (corosync.conf(5)).
  const redundant = options.nodes.some(({ addresses }) => addresses.length > 1);
  return [
    'totem {',
    '    version: 2',
    '    cluster_name: lab',
    '    crypto_cipher: none',
    '    crypto_hash: none',
    `    token: ${options.tokenMs}`,
    ...(redundant
      ? ['    transport: knet']
      : [
          '    transport: udpu',
          '    interface {',
          '        linknumber: 0',
          '        mcastport: 5405',
          '    }',
        ]),
    '}',
    '',
    'logging {',
    '    timestamp: on',
    '    debug: off',
    '    to_stderr: no',
    '    to_syslog: yes',
    `    syslog_facility: ${options.facility}`,
    '    to_logfile: yes',
    `    logfile: ${options.logFile}`,
    '}',
    '',
    'nodelist {',
    ...options.nodes.flatMap(({ id, name, addresses, votes }) => [
      '    node {',
      ...addresses.map((each, link) => `        ring${link}_addr: ${each}`),
      `        name: ${name}`,
      `        nodeid: ${id}`,
      ...(votes === undefined ? [] : [`        quorum_votes: ${votes}`]),
      '    }',
    ]),
    '}',
    '',
    options.quorum ?? 'quorum {\n    provider: corosync_votequorum\n    two_node: 1\n}',
    '',
  ].join('\n');
}
