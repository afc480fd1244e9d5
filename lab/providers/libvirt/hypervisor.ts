import { HostError, InfrastructureError, messageOf } from '../../util/errors.ts';
import { together } from '../../util/concurrent.ts';
import { waitFor } from '../../util/time/wait.ts';
import type { Hypervisor, MachineId } from '../vagrant/hypervisor.ts';
import { parseDomain, type Domain } from './domain.ts';
import { hardwareOf } from './hardware.ts';
import { runProgram } from '../../util/programs/run-program.ts';

/** States of `virsh domstate` (virsh(1)). */
const states: ReadonlyMap<string, 'running' | 'paused' | 'off'> = new Map([
  ['running', 'running'],
  ['idle', 'running'],
  ['in shutdown', 'running'],
  ['paused', 'paused'],
  ['pmsuspended', 'paused'],
  ['shut off', 'off'],
  ['crashed', 'off'],
]);

/** Time limit for writing or reading gigabytes of memory. */
const stateTimeoutMs = 300_000;

/** Controls libvirt machines through virsh. A machine's id is its domain UUID, as stored by Vagrant. */
export function libvirtHypervisor(virsh: typeof installedVirsh = installedVirsh): Hypervisor {
  const stateOf: Hypervisor['state'] = async (id) => {
    let text;
    try {
      text = (await virsh(['domstate', id])).trim();
    } catch (error) {
      if (!isMissingDomain(error)) throw error;
      return 'missing';
    }
    const state = states.get(text);
    if (state === undefined)
      throw new InfrastructureError(`libvirt reports an unknown state of ${id}: ${JSON.stringify(text)}`);
    return state;
  };
  const waitForState = async (id: string, wanted: 'running' | 'paused' | 'off'): Promise<void> => {
    await waitFor(
      `libvirt to report that ${id} is ${wanted}`,
      async () => {
        const state = await stateOf(id);
        return state === wanted ? { done: true, value: true } : { done: false, state };
      },
      { timeoutMs: 30_000, everyMs: 100 },
    );
  };
  const powerOff: Hypervisor['powerOff'] = async (id) => {
    const state = await stateOf(id);
    if (state === 'off' || state === 'missing') return;
    await virsh(['destroy', id]).catch((error: unknown) => {
      if (!/domain is not running/i.test(messageOf(error))) throw error;
    });
    await waitForState(id, 'off');
  };
  const changeState = async (id: string, command: string, wanted: 'running' | 'paused'): Promise<void> => {
    if ((await stateOf(id)) === wanted) return;
    await virsh([command, id]);
    await waitForState(id, wanted);
  };
  const pause: Hypervisor['pause'] = (id) => changeState(id, 'suspend', 'paused');
  const resume: Hypervisor['resume'] = (id) => changeState(id, 'resume', 'running');
  const nicOf = async ({ id, node }: MachineId, nic: string): Promise<Domain['nics'][number]> => {
    const domain = parseDomain(await virsh(['dumpxml', id]));
    // ethN is at index N, because the domain also lists Vagrant's own interface, eth0.
    const known = node.nics.some((each) => each.name === nic);
    const found = known ? domain.nics[Number(nic.slice('eth'.length))] : undefined;
    if (found === undefined)
      throw new InfrastructureError(
        `${node.name} has no ${nic}: its domain ${domain.name} has ${domain.nics.length} interfaces`,
      );
    return found;
  };
  const snapshotsOf = async (id: string): Promise<string[]> => {
    try {
      return (await virsh(['snapshot-list', id, '--name'])).split('\n').map((line) => line.trim());
    } catch (error) {
      if (!isMissingDomain(error)) throw error;
      return [];
    }
  };
  const createSnapshot = (id: string, name: string): Promise<string> =>
    virsh(['snapshot-create-as', id, '--name', name], stateTimeoutMs);
  const deleteSnapshot: Hypervisor['deleteSnapshot'] = (machines, name) =>
    forAll(machines, async (id) => {
      await virsh(['snapshot-delete', id, '--snapshotname', name], stateTimeoutMs).catch((error: unknown) => {
        const hasNone = /no domain snapshot with matching name/i.test(messageOf(error));
        if (!hasNone && !isMissingDomain(error)) throw error;
      });
    });
  /** Does not pause a running machine, because Vagrant would then restore it as paused. */
  const saveAsItIs = async (id: string, name: string): Promise<void> => {
    const isOff = (await stateOf(id)) === 'off';
    const isSaved = isOff && /^Managed save:\s+yes$/m.test(await virsh(['dominfo', id]));
    if (!isSaved) {
      await createSnapshot(id, name);
      return;
    }
    // A snapshot omits the memory that `vagrant suspend` has saved, and a restore discards it. So load it.
    await virsh(['start', id, '--paused'], stateTimeoutMs);
    try {
      await createSnapshot(id, name);
    } finally {
      await virsh(['managedsave', id, '--running'], stateTimeoutMs);
    }
  };

  return {
    name: 'libvirt',
    state: stateOf,
    powerOff,
    powerOn: async (id) => {
      const state = await stateOf(id);
      if (state === 'paused') await resume(id);
      else if (state !== 'running') await virsh(['start', id]);
      await waitForState(id, 'running');
    },
    reset: async (id) => {
      await virsh(['reset', id]);
    },
    pause,
    resume,
    link: async (machine, nic, wanted) => {
      const { mac } = await nicOf(machine, nic);
      // Set the link twice: --config takes effect only at the next start, and a live change lasts only until
      // then.
      await virsh(['domif-setlink', machine.id, mac, wanted, '--config']);
      if ((await stateOf(machine.id)) !== 'off') await virsh(['domif-setlink', machine.id, mac, wanted]);
      const { link } = await nicOf(machine, nic);
      if (link !== wanted)
        throw new InfrastructureError(`${nic} of ${machine.node.name} is ${link} but should be ${wanted}`);
    },
    linkState: async (machine, nic) => (await nicOf(machine, nic)).link,
    hardware: async (id) => hardwareOf(await virsh(['dumpxml', id])),
    takeSnapshot: async (machines, name) => {
      await deleteSnapshot(machines, name);
      try {
        await forAll(machines, pause);
        await forAll(machines, (id) => createSnapshot(id, name));
      } catch (error) {
        await forAll(machines, resume).catch(() => undefined);
        throw error;
      }
      await forAll(machines, resume);
    },
    saveAsTheyAre: async (machines, name) => {
      await deleteSnapshot(machines, name);
      await forAll(machines, (id) => saveAsItIs(id, name));
    },
    hasSnapshot: async (machines, name) => {
      const lists = await Promise.all(machines.map(({ id }) => snapshotsOf(id).catch((): string[] => [])));
      return lists.every((list) => list.includes(name));
    },
    hasAnySnapshot: async (machines, name) => {
      const lists = await Promise.all(machines.map(({ id }) => snapshotsOf(id)));
      return lists.some((list) => list.includes(name));
    },
    deleteSnapshot,
    restoreSnapshot: async (machines, name) => {
      await forAll(machines, async (id) => {
        await virsh(['snapshot-revert', id, '--snapshotname', name, '--paused', '--force'], stateTimeoutMs);
        // libvirt keeps the memory of a suspended machine, and its next start would load it over these disks.
        await virsh(['managedsave-remove', id]);
      });
      await forAll(machines, (id) => virsh(['resume', id]));
      await forAll(machines, (id) => waitForState(id, 'running'));
    },
    facts: async () => {
      const text = await virsh(['version']);
      const libvirt = /Using library: libvirt (\S+)/.exec(text)?.[1];
      const qemu = /Running hypervisor: QEMU (\S+)/.exec(text)?.[1];
      return {
        ...(libvirt === undefined ? {} : { libvirt }),
        ...(qemu === undefined ? {} : { qemu }),
      };
    },
    accelerator: async (id) => {
      const { type } = parseDomain(await virsh(['dumpxml', id]));
      return type === 'qemu' ? 'tcg' : type;
    },
  };
}

function isMissingDomain(error: unknown): boolean {
  return !(error instanceof HostError) && /failed to get domain|Domain not found/i.test(messageOf(error));
}

async function forAll(machines: readonly MachineId[], work: (id: string) => Promise<unknown>): Promise<void> {
  await together(machines.map((machine) => () => work(machine.id)));
}

/** The default of vagrant-libvirt, unless the user sets LIBVIRT_DEFAULT_URI. */
const uri = (): string => process.env['LIBVIRT_DEFAULT_URI'] ?? 'qemu:///system';

/**
 * Runs one virsh command and returns its output.
 * @throws HostError when virsh is not installed or its daemon does not answer; InfrastructureError with
 *   virsh's reason when it fails
 */
export async function installedVirsh(args: readonly string[], timeoutMs = 60_000): Promise<string> {
  const end = await runProgram('virsh', ['-q', '-c', uri(), ...args], { timeoutMs, env: { LC_ALL: 'C' } });
  if (end.succeeded) return end.stdout;
  const reason = end.stderr.replaceAll(/^error: /gm, '').trim();
  if (/failed to connect to the hypervisor|Failed to connect socket/i.test(reason))
    throw new HostError(
      `libvirt does not answer at ${uri()}: ${reason.split('\n').join('; ')}`,
      'sudo systemctl start libvirtd; your user must be in the group libvirt',
    );
  const command = `virsh ${args.join(' ')}`;
  throw new InfrastructureError(
    reason === '' || end.timedOut ? `${command} ${end.how}` : `${command}: ${reason}`,
  );
}
