// The commands that correct the packaged bugs on a user's servers. Each does no harm on a system without its bug,
// or if it is repeated.
import type { BugName } from '../../lab/own-cluster/packaged-bugs.ts';
import { messageWritesEdit } from '../parts/heartbeat/heartbeat-steps.ts';
import { nfsResourceScript } from '../parts/nfs/nfs-server.ts';
import { fencePeerCheck, fencePeerEdit } from '../parts/pacemaker/pacemaker-steps.ts';
import { portblockEdit } from '../parts/pacemaker/portblock-agent.ts';

export const iscsiTarget = '/usr/lib/ocf/resource.d/heartbeat/iSCSITarget';
export const portalEdit = `sed -i 's/if \\[ $portal != \${OCF_RESKEY_portals_default} \\] ;/if true;/' ${iscsiTarget}`;
export const initiatorsEdit = `sed -i 's/allowed_initiators=ALL}/allowed_initiators:-ALL}/' ${iscsiTarget}`;

const initScript = '/etc/init.d/nfs-kernel-server';
const nfsScript = '/etc/ha.d/resource.d/nfs-kernel-server';
const heartbeatDropIns = '/etc/systemd/system/heartbeat.service.d';
const afterUpgrade = 'Repeat this after an upgrade of the package.';

interface CorrectionCommand {
  command: () => string;
  note?: string;
  /** The daemon that the command restarts. Pacemaker's monitors must be paused meanwhile. */
  restarts?: string;
}

export const correctionCommands: Record<BugName, CorrectionCommand> = {
  portblock: {
    command: () => `sed -i '${portblockEdit}' /usr/lib/ocf/resource.d/heartbeat/portblock`,
    note: afterUpgrade,
  },
  portal: {
    // Other systems let LIO create the default portal, and the agent would fail to create it again.
    command: () => `if grep -qE '^1[23]\\.' /etc/debian_version 2>/dev/null; then ${portalEdit}; fi`,
    note: afterUpgrade,
  },
  initiators: { command: () => initiatorsEdit, note: afterUpgrade },
  nfsAgent: {
    // While the init script is executable, the agent starts statd outside systemd. After the chmod, it checks the
    // systemd unit instead. The monitor and the stop would then fail, and Pacemaker would fence the active server.
    // The unit starts without its dependencies, so that sm-notify does not report a reboot to the clients.
    command: () =>
      [
        `if [ -d /run/systemd/system ] && [ -e ${initScript} ]; then`,
        `  chmod 644 ${initScript}`,
        '  if ! systemctl is-active --quiet rpc-statd && pkill -x rpc.statd; then',
        "    timeout 10 sh -c 'while pgrep -x rpc.statd >/dev/null; do sleep 0.2; done'",
        '    systemctl start --job-mode=ignore-dependencies rpc-statd',
        '  fi',
        'fi',
      ].join('\n'),
    note: 'The command also hands a running rpc.statd over to systemd. Without that, the active server would be fenced.',
    restarts: 'only rpc.statd',
  },
  fsidd: {
    command: () =>
      'if systemctl is-enabled --quiet fsidd.service 2>/dev/null; then systemctl disable --now fsidd.service; fi',
    note: 'Leave it out if you export NFS mounts again, which needs fsidd.',
  },
  nfsScript: {
    command: () =>
      [
        `if systemctl cat nfsdcld.service >/dev/null 2>&1 && [ ! -e ${nfsScript} ]; then`,
        `cat >${nfsScript} <<'END'`,
        nfsResourceScript().trimEnd(),
        'END',
        `chmod 755 ${nfsScript}`,
        'fi',
      ].join('\n'),
  },
  fencePeer: {
    command: () => `${fencePeerEdit}\n${fencePeerCheck}`,
    note: `The last line names any script that is still not corrected. lab has tried the corrected script for DRBD 9, but not on a running cluster. ${afterUpgrade}`,
  },
  heartbeatUnit: {
    command: () =>
      [
        'if [ -d /run/systemd/system ]; then',
        `  mkdir -p ${heartbeatDropIns}`,
        `  printf '[Service]\\nRemainAfterExit=yes\\n' >${heartbeatDropIns}/lab.conf`,
        '  systemctl daemon-reload',
        'fi',
        messageWritesEdit,
      ].join('\n'),
    note: "The last line makes heartbeat's scripts send each message in one write; a garbled one can keep the service from starting.",
  },
};
