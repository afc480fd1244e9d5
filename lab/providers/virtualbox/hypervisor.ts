import { InfrastructureError, UsageError } from '../../util/errors.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { hasPower, type Hypervisor, type MachineId } from '../vagrant/hypervisor.ts';
import { hardwareOf } from './hardware.ts';
import { requireInfo, pause, powerOff, powerOn, resume, stateOf, retryWhileRefused } from './machines.ts';
import {
  commonSnapshots,
  deleteSnapshot,
  hasAnySnapshot,
  restoreSnapshot,
  saveAsTheyAre,
  takeSnapshot,
} from './snapshots.ts';
import { parseVersion, type VirtualBoxTools } from './tools.ts';

/** Controls machines through VBoxManage. An id is a machine's UUID or name. */
export function virtualboxHypervisor(tools: VirtualBoxTools, pauseLimitMs?: number): Hypervisor {
  const linkState: Hypervisor['linkState'] = async (machine, nic) => {
    const number = nicNumber(machine, nic);
    const cable = (await requireInfo(tools, machine.id)).cables.get(number);
    if (cable === undefined)
      throw new InfrastructureError(`${machine.node.name} has no ${nic}: its machine has no NIC ${number}`);
    return cable === 'on' ? 'up' : 'down';
  };

  return {
    name: 'virtualbox',
    state: (id) => stateOf(tools, id),
    powerOff: (id) => powerOff(tools, id),
    powerOn: (id) => powerOn(tools, id),
    reset: async (id) => {
      await retryWhileRefused('locked', () => tools.manage(['controlvm', id, 'reset']));
    },
    pause: (id) => pause(tools, id),
    resume: (id) => resume(tools, id),
    link: async (machine, nic, wanted) => {
      const number = String(nicNumber(machine, nic));
      const cable = wanted === 'up' ? 'on' : 'off';
      const state = await stateOf(tools, machine.id);
      const command = hasPower(state)
        ? ['controlvm', machine.id, `setlinkstate${number}`, cable]
        : ['modifyvm', machine.id, `--cableconnected${number}`, cable];
      await retryWhileRefused('locked', () => tools.manage(command));
      const actual = await linkState(machine, nic);
      if (actual !== wanted)
        throw new InfrastructureError(`${nic} of ${machine.node.name} is ${actual} but should be ${wanted}`);
    },
    linkState,
    hardware: (id) => hardwareOf(tools, id),
    sshPort: async (id) => (await requireInfo(tools, id)).sshPort,
    takeSnapshot: (machines, name) => takeSnapshot(tools, machines, name, pauseLimitMs),
    saveAsTheyAre: (machines, name) => saveAsTheyAre(tools, machines, name),
    hasSnapshot: async (machines, name) => (await commonSnapshots(tools, machines, name)) !== undefined,
    hasAnySnapshot: (machines, name) => hasAnySnapshot(tools, machines, name),
    deleteSnapshot: (machines, name) => deleteSnapshot(tools, machines, name),
    restoreSnapshot: (machines, name) => restoreSnapshot(tools, machines, name, pauseLimitMs),
    facts: async () => {
      const { version } = parseVersion(await tools.manage(['--version']));
      return version === undefined ? {} : { virtualbox: version };
    },
    accelerator: async (id) => engineOf(await tools.manage(['showvminfo', id, '--log', '0'])),
  };
}

/** VirtualBox counts adapters from 1, so eth0 (Vagrant's NAT) is adapter 1, and eth1 is adapter 2. */
function nicNumber({ node }: MachineId, nic: string): number {
  const names = node.nics.map(({ name }) => name);
  if (!names.includes(nic)) throw new UsageError(`${node.name} has no ${nic}`, didYouMean(nic, names));
  return Number(nic.slice('eth'.length)) + 1;
}

/**
 * Reads a machine's execution engine from its VBox.log (HMR3Init in HM.cpp, NEMR3Init in NEMR3.cpp):
 * `virtualbox` for VT-x and AMD-V, `virtualbox-nem` for the host's own hypervisor (e.g. Hyper-V),
 * `virtualbox-interpreted` without hardware virtualisation, `virtualbox-unknown` if the log does not show it.
 */
export function engineOf(log: string): string {
  return engines.find(({ line }) => line.test(log))?.engine ?? 'virtualbox-unknown';
}

/**
 * Fallback engines are listed first, because the log also mentions the engines that VirtualBox tried before
 * them.
 */
const engines = [
  { engine: 'virtualbox-interpreted', line: /^[\d:.]+ HM: HMR3Init: Falling back on IEM/m },
  { engine: 'virtualbox-nem', line: /^[\d:.]+ NEM: NEMR3Init: (?:Active|Snail|Turtle)/m },
  { engine: 'virtualbox', line: /^[\d:.]+ HM: HMR3Init: (?:VT-x|AMD-V)/m },
] as const;
