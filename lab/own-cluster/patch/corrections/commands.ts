// The commands that correct the packaged bugs on a user's servers. Each does no harm on a system without its bug,
// or if it is repeated.
import type { BugName } from '../../packaged-bugs.ts';
import { portblockEdit } from '../../../software/pacemaker/portblock.ts';
import { fencePeerEdit, fencePeerCheck } from '../../../software/drbd/fence-peer.ts';
import { messageWritesEdit } from '../../../software/heartbeat/message-writes.ts';
import { nfsResourceScript } from '../../../software/nfs/resource-script.ts';
import { guestCommands, guestProgram } from '../../../util/programs/guest-program.ts';

export const iscsiTarget = '/usr/lib/ocf/resource.d/heartbeat/iSCSITarget';
export const portalEdit = `sed -i 's/if \\[ $portal != \${OCF_RESKEY_portals_default} \\] ;/if true;/' ${iscsiTarget}`;
export const initiatorsEdit = `sed -i 's/allowed_initiators=ALL}/allowed_initiators:-ALL}/' ${iscsiTarget}`;

const fileOf = (name: string): URL => new URL(name, import.meta.url);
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
    command: () => guestCommands(fileOf('nfs-agent.sh')).join('\n'),
    note: 'The command also hands a running rpc.statd over to systemd. Without that, the active server would be fenced.',
    restarts: 'only rpc.statd',
  },
  fsidd: {
    command: () =>
      'if systemctl is-enabled --quiet fsidd.service 2>/dev/null; then systemctl disable --now fsidd.service; fi',
    note: 'Leave it out if you export NFS mounts again, which needs fsidd.',
  },
  nfsScript: {
    command: () => guestProgram(fileOf('nfs-script.sh'), { script: nfsResourceScript().trimEnd() }).trimEnd(),
  },
  fencePeer: {
    command: () => `${fencePeerEdit}\n${fencePeerCheck}`,
    note: `The last line names any script that is still not corrected. lab has tried the corrected script for DRBD 9, but not on a running cluster. ${afterUpgrade}`,
  },
  heartbeatUnit: {
    command: () => [...guestCommands(fileOf('heartbeat-unit.sh')), messageWritesEdit].join('\n'),
    note: "The last line makes heartbeat's scripts send each message in one write; a garbled one can keep the service from starting.",
  },
};
