export interface CorosyncOptions {
  clusterName: string;
  tokenMs: number;
  /** With addresses on further networks, the servers hear each other over all of them. */
  nodes: readonly { id: number; name: string; address: string; further?: readonly string[] }[];
  /** The whole section `quorum` (default: that of two nodes). */
  quorum?: string | undefined;
  logFile: string;
  /** Facility of syslog(3), e.g. local0. */
  facility: string;
}

/** corosync.conf(5) of Corosync 3, every key and brace on a line of its own: its parser knows no other form. */
export function corosyncConf(options: CorosyncOptions): string {
  // Only knet has several links (corosync.conf(5)).
  const redundant = options.nodes.some(({ further = [] }) => further.length > 0);
  return [
    'totem {',
    '    version: 2',
    `    cluster_name: ${options.clusterName}`,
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
    ...options.nodes.flatMap(({ id, name, address, further = [] }) => [
      '    node {',
      ...[address, ...further].map((each, link) => `        ring${link}_addr: ${each}`),
      `        name: ${name}`,
      `        nodeid: ${id}`,
      '    }',
    ]),
    '}',
    '',
    options.quorum ?? 'quorum {\n    provider: corosync_votequorum\n    two_node: 1\n}',
    '',
  ].join('\n');
}
