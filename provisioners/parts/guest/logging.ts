import type { Monitor } from '../../../lab/stack.ts';

/**
 * rsyslog: stamps of RFC 3339 with microseconds everywhere, and heartbeat's facility in a file of its own. The leading
 * "-" leaves the file unsynced, as Debian does for its own logs.
 */
export function rsyslogConfig(facility: string, file: string): string {
  return ['$ActionFileDefaultTemplate RSYSLOG_FileFormat', `${facility}.*\t-${file}`, ''].join('\n');
}

/** Follows log files until the input closes. */
export function followLogs(node: string, files: readonly string[], parse: Monitor['parse']): Monitor {
  return {
    node,
    command:
      `tail -q -n0 -F ${files.join(' ')} </dev/null 2>/dev/null & ` +
      'tail=$!; cat >/dev/null; kill $tail 2>/dev/null; exit 0',
    parse,
  };
}
