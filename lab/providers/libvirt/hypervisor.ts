import { HostError, InfrastructureError, messageOf } from '../../util/errors.ts';
import { together } from '../../util/concurrent.ts';
import { waitFor } from '../../util/time/wait.ts';
import type { Hypervisor, MachineId } from '../vagrant/hypervisor.ts';
import { parseDomain, type Domain } from './domain.ts';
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

/** Controls libvirt machines through virsh. A machine's id is its domain UUID, as stored by Vagrant. */
export function libvirtHypervisor(virsh: typeof installedVirsh = installedVirsh): Hypervisor {
  const stateOf: Hypervisor['state'] = async (id) => {
    let text;
    try {
      text = (await virsh(['domstate', id])).trim();
    } catch (error) {
      if (error instanceof HostError || !/failed to get domain|Domain not found/i.test(messageOf(error)))
        throw error;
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
    takeSnapshot: async (machines, name) => {
      await forAll(machines, async (id) => {
        await virsh(['snapshot-delete', id, '--snapshotname', name]).catch((error: unknown) => {
          if (!/no domain snapshot with matching name/i.test(messageOf(error))) throw error;
        });
      });
      try {
        await forAll(machines, pause);
        await forAll(machines, (id) => virsh(['snapshot-create-as', id, '--name', name], 300_000));
      } catch (error) {
        await forAll(machines, resume).catch(() => undefined);
        throw error;
      }
      await forAll(machines, resume);
    },
    hasSnapshot: async (machines, name) => {
      const lists = await Promise.all(
        machines.map(({ id }) => virsh(['snapshot-list', id, '--name']).catch(() => '')),
      );
      return lists.every((list) => list.split('\n').some((line) => line.trim() === name));
    },
    restoreSnapshot: async (machines, name) => {
      await forAll(machines, (id) =>
        virsh(['snapshot-revert', id, '--snapshotname', name, '--paused', '--force'], 300_000),
      );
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
