// The commands that correct the packaged bugs on a user's servers. Each does no harm on a system without its bug,
// or if it is repeated.
import type { BugName } from '../../packaged-bugs.ts';
import { portblockEdit } from '../../../software/pacemaker/portblock.ts';
import { fencePeerEdit, fencePeerCheck } from '../../../software/drbd/fence-peer.ts';
import { messageWritesEdit, shellFunctions } from '../../../software/heartbeat/message-writes.ts';
import { nfsResourceScript } from '../../../software/nfs/resource-script.ts';
import { guestCommands, guestProgram } from '../../../util/programs/guest-program.ts';

export const iscsiTarget = '/usr/lib/ocf/resource.d/heartbeat/iSCSITarget';
export const portalEdit = `sed -i 's/if \\[ $portal != \${OCF_RESKEY_portals_default} \\] ;/if true;/' ${iscsiTarget}`;
export const initiatorsEdit = `sed -i 's/allowed_initiators=ALL}/allowed_initiators:-ALL}/' ${iscsiTarget}`;

const fileOf = (name: string): URL => new URL(name, import.meta.url);
const portblock = '/usr/lib/ocf/resource.d/heartbeat/portblock';
const nfsInitScript = '/etc/init.d/nfs-kernel-server';
const nfsScript = '/etc/ha.d/resource.d/nfs-kernel-server';
const dropIn = '/etc/systemd/system/heartbeat.service.d/lab.conf';
const isDebian = String.raw`grep -qE '^1[23]\.' /etc/debian_version 2>/dev/null`;
const lacksSystemd = 'test ! -d /run/systemd/system';
const hasFsidd = 'systemctl is-enabled --quiet fsidd.service 2>/dev/null';
const lacks = (text: string, file: string): string => `! grep -F '${text}' ${file}`;
const afterUpgrade = 'Repeat this after an upgrade of the package.';

interface CorrectionCommand {
  /** @param backup the folder in which it may leave a note for `undo` */
  command: (backup?: string) => string;
  /** Succeeds on a system that does not have the bug, or no longer. */
  check: string;
  /** The files that the command changes or creates. */
  files: string[];
  /** What the undo must do besides restoring these files. */
  undo?: (backup: string) => { command: string; check: string };
  note?: string;
  /** The types of the resources that depend on what it changes. Pacemaker's monitors are paused meanwhile. */
  agents?: string[];
  /** A condition: the running CIB has nothing at the XPath `unless`. */
  isSafe?: { title: string; unless: string; why: string };
}

export const correctionCommands: Record<BugName, CorrectionCommand> = {
  portblock: {
    command: () => `sed -i '${portblockEdit}' ${portblock}`,
    check: lacks('^DROP${w}${1}', portblock),
    files: [portblock],
    agents: ['portblock'],
    note: afterUpgrade,
  },
  portal: {
    // Other systems let LIO create the default portal, and the agent would fail to create it again.
    command: () => `if ${isDebian}; then ${portalEdit}; fi`,
    check: `! ${isDebian} || ${lacks('if [ $portal != ${OCF_RESKEY_portals_default} ] ;', iscsiTarget)}`,
    files: [iscsiTarget],
    agents: ['iSCSITarget'],
    note: afterUpgrade,
  },
  initiators: {
    command: () => initiatorsEdit,
    check: lacks('allowed_initiators=ALL}', iscsiTarget),
    files: [iscsiTarget],
    agents: ['iSCSITarget'],
    note: afterUpgrade,
  },
  nfsAgent: {
    command: () => guestCommands(fileOf('nfs-agent.sh')).join('\n'),
    check: `${lacksSystemd} || test ! -e ${nfsInitScript} ||\n{ test ! -x ${nfsInitScript} && { systemctl is-active rpc-statd || ! pgrep -x rpc.statd; }; }`,
    files: [nfsInitScript],
    note: 'nfsdcld can also flood the log. The command hands a running rpc.statd over to systemd. Without that, the active server would be fenced.',
    agents: ['nfsserver'],
    isSafe: {
      title: 'No resource names an init script of NFS',
      unless: '//nvpair[@name="nfs_init_script"] | //primitive[@type="nfs-kernel-server"][@class!="systemd"]',
      why: "The plan would break that resource. Collect the configuration again, and run 'lab tune' on it.",
    },
  },
  fsidd: {
    command: (backup = '') => `touch ${backup}/fsidd\nsystemctl disable --now fsidd.service`,
    check: `! ${hasFsidd}`,
    files: [],
    agents: ['nfsserver', 'nfs-server'],
    undo: (backup) => ({
      command: 'systemctl enable --now fsidd.service',
      check: `test ! -e ${backup}/fsidd || ${hasFsidd}`,
    }),
    note: 'Do not use this plan if you export NFS mounts again, which needs fsidd.',
  },
  nfsScript: {
    command: () => guestProgram(fileOf('nfs-script.sh'), { script: nfsResourceScript().trimEnd() }).trimEnd(),
    check: `! systemctl cat nfsdcld.service >/dev/null 2>&1 || test -e ${nfsScript}`,
    files: [nfsScript],
  },
  fencePeer: {
    command: () => fencePeerEdit,
    check: fencePeerCheck,
    files: ['/usr/lib/drbd/crm-fence-peer.sh', '/usr/lib/drbd/crm-fence-peer.9.sh'],
    note: `lab has tried the corrected script for DRBD 9, but not on a running cluster. ${afterUpgrade}`,
  },
  heartbeatUnit: {
    command: () => [...guestCommands(fileOf('heartbeat-unit.sh')), messageWritesEdit].join('\n'),
    check: `{ ${lacksSystemd} || test -e ${dropIn}; } && ! grep -E '^\\s\\(echo ">>>"; cat -' ${shellFunctions}`,
    files: [dropIn, shellFunctions],
    undo: () => ({
      command: 'systemctl daemon-reload',
      check: `${lacksSystemd} || systemctl show -p NeedDaemonReload heartbeat | grep =no`,
    }),
    note: "The last line makes heartbeat's scripts send each message in one write; a garbled one can keep the service from starting.",
  },
};
