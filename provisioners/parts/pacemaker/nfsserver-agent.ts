/**
 * In the resource-agents of CentOS 7.2, `monitor` starts the NFS daemons if they are down
 * (bz1304370-nfsserver-fix-systemd-status-detection.patch), so monitoring the standby starts a second server.
 * An agent with this bug contains the following text.
 */
const startsInMonitor = 'nfsserver_start frommonitor';

/** Returns a command that prints `starts-daemons` if the agent has this bug, and otherwise `passive`. */
export function detectMonitorBugCommand(agent: string): string {
  return `if grep -q '${startsInMonitor}' ${agent} 2>/dev/null && grep -q 'tries=1' ${agent}; then echo starts-daemons; else echo passive; fi`;
}

/** Returns commands that patch the agent as the article does, if it has this bug, and log the result. */
export function patchAgent(agent: string): string[] {
  return [
    `found=$(${detectMonitorBugCommand(agent)})`,
    'done="left as it is"',
    `if [ "$found" = starts-daemons ]; then cp -a ${agent} ${agent}.orig; sed 's/tries=1/tries=0/g' -i ${agent}; done=patched; fi`,
    'logger -t nfsserver-agent -p local0.notice "monitor of ocf:heartbeat:nfsserver: $found, $done"',
    'echo "monitor of ocf:heartbeat:nfsserver: $found, $done"',
  ];
}
