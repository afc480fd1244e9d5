import type { Monitor } from '../../../lab/stack.ts';

/** Follows log files until `lab` closes the command's stdin. */
export function followLogs(node: string, files: readonly string[], parse: Monitor['parse']): Monitor {
  return {
    node,
    command:
      `tail -q -n0 -F ${files.join(' ')} </dev/null 2>/dev/null & ` +
      'tail=$!; cat >/dev/null; kill $tail 2>/dev/null; exit 0',
    parse,
  };
}
