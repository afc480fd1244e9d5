/**
 * A command that prints the configuration and the state of the running keepalived, and fails if it does not run.
 * keepalived writes them to its own /tmp (keepalived(8), SIGNALS). The file has its passwords, so it is removed.
 */
export const keepalivedData = [
  'pid=$(pgrep -ox keepalived) && file=/proc/$pid/root/tmp/keepalived.data && rm -f "$file"',
  'kill -s "$(keepalived --signum=DATA)" "$pid" && sleep 1 && cat "$file" && rm "$file"',
].join(' &&\n  ');
