import type { Fault, FaultTimeLimits } from '../fault.ts';
import { perlCommand } from '../util/programs/guest-program.ts';
import { guestFault } from './parts/guest-fault.ts';

const slice = '/sys/fs/cgroup/system.slice';

/**
 * A Perl program that joins the services' cgroup, spins for a second, and prints the percentage of that
 * second in which it had the CPU.
 */
const measureCpuShare = `use Time::HiRes qw(time clock); mkdir "${slice}/lab-probe";
open my $group, ">", "${slice}/lab-probe/cgroup.procs" or die $!; syswrite $group, $$ or die $!;
my ($start, $used) = (time, clock); 1 while time < $start + 1; printf "%.0f", 100 * (clock - $used) / (time - $start)`;

/**
 * All services together get only a share of one processor (systemd.resource-control(5), `CPUQuota`). The
 * limit does not apply to the kernel, nor to real-time processes, such as those that send heartbeats.
 */
export function cpuLimit(percent: number, limits?: FaultTimeLimits): Fault {
  const limit = (value: string): string => `systemctl set-property --runtime system.slice CPUQuota=${value}`;
  const isLimited = `grep -qs '^[0-9]' ${slice}/cpu.max`;
  return guestFault(
    {
      name: 'cpu-limit',
      title: `limit of ${percent} % CPU time`,
      effects: { silences: true },
      id: 'cpu-limit',
      inject: [
        // lab's monitors also run inside a service. Move them out of the limited slice, so that they still
        // report events on time.
        'for pid in $(cat "/sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/cgroup.procs"); do',
        '  echo "$pid" 2>/dev/null >/sys/fs/cgroup/init.scope/cgroup.procs || :',
        'done',
        limit(`${percent}%`),
      ].join('\n'),
      heal: limit(''),
      proven: {
        until: 'services to get less CPU time',
        command: `${isLimited} && ${perlCommand(measureCpuShare)}`,
        accepts: (output) => output !== '' && Number(output) <= 1.2 * percent + 2,
      },
      proof: (output) => `a busy service gets ${output} % of a processor`,
      healed: {
        until: 'the CPU limit to be removed',
        command: `${isLimited} || echo gone`,
        accepts: (output) => output === 'gone',
      },
    },
    limits,
  );
}
