import type { Fault } from '../../fault.ts';
import { lastingFaultFolder } from '../../faults/parts/reversible-command.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * The start of the service hangs while this file exists. It contains the command that heals the fault, for
 * `lab heal`.
 */
const marker = `${lastingFaultFolder}/slow-start.undo`;
const dropIn = `[Service]
ExecStartPre=-/usr/bin/timeout 3600 /bin/sh -c 'while [ -e ${marker} ]; do sleep 0.5; done'
TimeoutStartSec=3700
`;

/** From the next boot on, the start of a service hangs until the fault is healed, but for an hour at most. */
export function slowStart(service: string): Fault {
  const folder = shellQuote(`/etc/systemd/system/${service}.service.d`);
  const file = `${folder}/zz-slow-start.conf`;
  const undo = `rm -f ${marker} ${file} && sync -f /`;
  return {
    name: 'slow-start',
    title: `slow start of ${service}`,
    needs: [],
    inject: async ({ lab, node, signal }) => {
      const command = `mkdir -p ${folder} ${lastingFaultFolder} && printf %s ${shellQuote(dropIn)} >${file} && printf %s ${shellQuote(undo)} >${marker} && sync -f ${marker}`;
      await lab.machine(node).exec(command, { signal });
    },
    proven: async ({ lab, node, signal }) => {
      const command = `systemctl daemon-reload && systemctl show -p ExecStartPre ${shellQuote(service)} | grep -q ${marker}`;
      await lab.machine(node).exec(command, { signal });
      return { proof: [`the unit ${service} of ${node} waits while ${marker} exists`] };
    },
    heal: async ({ lab, node }) => {
      await lab.machine(node).exec(undo);
    },
    healed: async ({ lab, node, signal }) => {
      await lab.machine(node).exec(`test ! -e ${marker}`, { signal });
    },
  };
}
