import type { Fault, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';

/** A service of the node is stopped cleanly, as before maintenance. */
export function stopService(service: string, limits?: FaultTimeLimits): Fault {
  const unit = shellQuote(service);
  const state = `systemctl show -p ActiveState --value ${unit}`;
  return guestFault(
    {
      name: 'stop-service',
      title: `stop of ${service}`,
      effects: { leavesCluster: true },
      id: `stop-service-${service}`,
      mustRun: { what: service, command: `systemctl is-active --quiet ${unit}` },
      inject: `systemctl stop --no-block ${unit}`,
      heal: `systemctl start --no-block ${unit}`,
      proven: {
        until: `${service} to stop`,
        command: state,
        accepts: (output) => output === 'inactive' || output === 'failed',
        withinMs: 180_000,
      },
      proof: (output) => `${service} is ${output} (systemd)`,
      healed: {
        until: `${service} to start`,
        command: state,
        accepts: (output) => output === 'active',
        withinMs: 180_000,
      },
    },
    limits,
  );
}
