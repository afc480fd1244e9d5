// A guest's clocks stand still in a snapshot, so they are behind afterwards. lab leaves them so. Setting the wall
// clock would change the time at which the machine seems to have booted, and so the start time of every process.
// That breaks programs that remember such a time. So no running machine's clock may jump, and a machine that boots
// gets the time of its cluster before it starts a service.
import type { Machine } from '../../machines/machine.ts';
import type { Lab } from '../../provider.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { InfrastructureError, ignoring } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import { listed } from '../../util/text/counted.ts';
import { bootScript } from './boot-script.ts';

type Machines = Pick<Lab, 'machines'>;

/** For each machine that answers, the seconds that its clock is behind this host's. */
export type Lags = ReadonlyMap<string, number>;

/** The units that would make a clock jump as soon as they find it behind. */
const timeServices = [
  ...['systemd-timesyncd', 'chrony', 'chronyd', 'ntp', 'ntpd', 'ntpsec', 'openntpd', 'ntpd-rs'],
  // These get the time from VirtualBox.
  ...['vboxadd-service', 'virtualbox-guest-utils', 'vboxservice'],
].map((name) => `${name}.service`);

const script = bootScript('lab-clock', 'boot');
const hasSystemd = '[ -d /run/systemd/system ]';
/** A boot takes the time from a clock that counts whole seconds, and a busy machine answers late. */
const toleranceSeconds = 5;

/** Returns a sentence if it has stopped any. They start again with the next boot, when a jump does no harm. */
export async function stopTimeServices(
  { machines }: Machines,
  signal: AbortSignal,
): Promise<string | undefined> {
  // The units that require a time service must keep running.
  const command = `${hasSystemd} || exit 0
    set -e
    running=$(systemctl list-units --plain --no-legend --state=running ${timeServices.join(' ')} | cut -d ' ' -f 1)
    [ -z "$running" ] || systemctl stop --job-mode=ignore-dependencies $running
    echo "$running"`;
  const found = await awaitAll(
    machines.map(async (machine) => {
      const { stdout } = await machine.exec(command, { signal });
      return timeServicesIn(stdout).map((service) => ({ machine: machine.name, service }));
    }),
  );
  const places = [...Map.groupBy(found.flat(), ({ service }) => service)].map(
    ([service, all]) => `${service} on ${listed(all.map(({ machine }) => machine))}`,
  );
  if (places.length === 0) return undefined;
  return (
    `lab has stopped ${places.join(', and ')} until the next boot. ` +
    'A snapshot leaves the clocks behind, and setting them forward can break running software.'
  );
}

function timeServicesIn(output: string): string[] {
  const words = output.split(/\s+/);
  return timeServices.filter((service) => words.includes(service));
}

/** The delay of the answer counts as lag, so the best of several readings is taken. */
async function lagSecondsOf(machine: Machine, signal?: AbortSignal): Promise<number> {
  let lagSeconds = Infinity;
  const take = lineSplitter((line) => {
    if (/^\d+\./.test(line)) lagSeconds = Math.min(lagSeconds, Date.now() / 1000 - Number.parseFloat(line));
  });
  const onOutput = (from: string, chunk: Buffer): void => {
    if (from === 'stdout') take(chunk);
  };
  await machine.exec('for _ in 1 2 3 4; do date +%s.%N; sleep 0.05; done', { onOutput, signal });
  if (lagSeconds === Infinity) throw new InfrastructureError(`${machine.name} did not report its time`);
  return lagSeconds;
}

export async function lagsOf({ machines }: Machines, signal?: AbortSignal): Promise<Lags> {
  const entries = await awaitAll(
    machines.map(async (machine) => {
      const seconds = await lagSecondsOf(machine, signal).catch(ignoring(InfrastructureError));
      return seconds === null ? [] : [[machine.name, seconds] as const];
    }),
  );
  return new Map(entries.flat());
}

/** Makes each machine return from a boot with the lag that it has now, so that it agrees with its peers. */
export async function keepLagsOverReboots({ machines }: Machines, signal: AbortSignal): Promise<void> {
  const keep = async (machine: Machine): Promise<void> => {
    const lagSeconds = await lagSecondsOf(machine, signal);
    if (lagSeconds < 1) return;
    const input = guestProgram(new URL('clock.sh', import.meta.url), {
      lagSeconds: lagSeconds.toFixed(3),
      writtenSeconds: Math.floor(Date.now() / 1000 - lagSeconds),
      services: timeServices.join(' '),
    });
    const command = `${hasSystemd} || exit 0\nset -e\n${script.install}\nsh -e ${script.path} hold`;
    await machine.exec(command, { input, signal });
  };
  await awaitAll(machines.map(keep));
}

/** Ends `keepLagsOverReboots`: each machine gets the real time at its next boot. */
export async function releaseLags({ machines }: Machines): Promise<void> {
  const command = `if [ -e ${script.path} ]; then sh ${script.path} release; fi; ${script.remove}`;
  await awaitAll(machines.map((machine) => machine.exec(command)));
}

/** Returns a clause for each clock that has jumped between two readings, e.g. because of a time service. */
export function clockJumps(before: Lags, after: Lags): string[] {
  return [...after].flatMap(([name, lagSeconds]) => {
    const seconds = (before.get(name) ?? lagSeconds) - lagSeconds;
    if (Math.abs(seconds) <= toleranceSeconds) return [];
    return `the clock of ${name} jumped ${Math.round(Math.abs(seconds))} s ${seconds > 0 ? 'forward' : 'back'}`;
  });
}

/** Returns what the user must know about the clocks of machines that lab has put back. */
export function lagNotice(lags: Lags): string | undefined {
  const seconds = Math.max(0, ...lags.values());
  if (seconds <= toleranceSeconds) return undefined;
  const lag = seconds < 120 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} min`;
  return (
    `The machines' clocks are up to ${lag} behind, because they stood still in the snapshot. ` +
    'Each is right again after its next boot. Setting it earlier can break running software.'
  );
}
