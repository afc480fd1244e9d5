// A playbook may hold the addresses of real fence devices, so the machines must not reach them while lab breaks
// the cluster. VirtualBox cannot filter its NAT, so this is done with routing rules in the guests.
import type { Machine } from '../../machines/machine.ts';
import type { Lab } from '../../provider.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { UsageError } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { bootScript } from './boot-script.ts';
import type { KnownMachine } from './known-machines.ts';

const script = bootScript('lab-way-out', 'add');

const isClosed = `ip -4 rule | grep -q '^18:.*unreachable' &&
  { [ ! -e /proc/net/if_inet6 ] || ip -6 rule | grep -q '^18:.*unreachable'; }`;

const open = `if [ -e ${script.path} ]; then sh ${script.path} del; fi; ${script.remove}`;

function refusal(machine: string, reason: string): UsageError {
  return new UsageError(
    `lab cannot keep ${machine} from reaching real devices, such as those for fencing: ${reason}`,
    "if nothing in the project names a real device, write 'allow: all' into lab.yaml",
  );
}

/** @throws UsageError if a machine lacks what `closeWayOut` needs */
export function ensureWayOutCloses({ allow }: VagrantProject, machines: readonly KnownMachine[]): void {
  if (allow === 'all') return;
  for (const { name, programs } of machines) {
    const missing = ['ip', 'systemctl'].filter((each) => !programs.includes(each));
    if (missing.length > 0) throw refusal(name, `it lacks ${missing.join(' and ')}`);
  }
}

/** Lets the machines reach only each other, this host, and what lab.yaml allows. That lasts through reboots. */
export async function closeWayOut(
  lab: Pick<Lab, 'machines'>,
  { allow = [] }: VagrantProject,
  known: readonly KnownMachine[],
  signal: AbortSignal,
): Promise<void> {
  if (allow === 'all') return;
  const addresses = known.flatMap((machine) => machine.addresses.map(({ address }) => address));
  // The addresses come from the guests, and go into a script.
  const attached = addresses.filter((each) => /^[\da-f.:/]+$/.test(each)).join(' ');
  const input = guestProgram(new URL('way-out.sh', import.meta.url), { attached, allowed: allow.join(' ') });
  const close = `set -e
    ${open}
    ${script.install}
    sh ${script.path} add`;
  await awaitAll(
    lab.machines.map(async (machine) => {
      await machine.exec(close, { input, signal });
      await ensureStillClosed(machine, signal);
    }),
  );
}

/** Does nothing if lab has not closed the way out. @throws UsageError if it is open all the same */
export async function ensureStillClosed(machine: Machine, signal?: AbortSignal): Promise<void> {
  const command = `[ ! -e ${script.path} ] || { ${isClosed}; }`;
  const { status } = await machine.exec(command, { signal, allowFailure: true });
  if (status !== 0)
    throw refusal(machine.name, 'its kernel or its network service does not keep routing rules');
}

export async function openWayOut(lab: Pick<Lab, 'machines'>): Promise<void> {
  await awaitAll(lab.machines.map((machine) => machine.exec(open)));
}
