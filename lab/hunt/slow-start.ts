import type { Fault } from '../fault.ts';
import { shellQuote } from '../util/shell-quote.ts';

const marker = '/var/lib/lab-slow-start';
const dropIn = `[Service]
ExecStartPre=-/usr/bin/timeout 3600 /bin/sh -c 'while [ -e ${marker} ]; do sleep 0.5; done'
TimeoutStartSec=3700
`;

/** From the next boot on, the start of a service hangs until this is healed, for an hour at most. */
export function slowStart(service: string): Fault {
  const folder = shellQuote(`/etc/systemd/system/${service}.service.d`);
  const file = `${folder}/zz-slow-start.conf`;
  return {
    name: 'slow-start',
    title: `slow start of ${service}`,
    needs: [],
    inject: async ({ lab, node, signal }) => {
      const command = `mkdir -p ${folder} && printf %s ${shellQuote(dropIn)} >${file} && : >${marker} && sync -f ${marker}`;
      await lab.machine(node).exec(command, { signal });
    },
    proven: async ({ lab, node, signal }) => {
      const command = `systemctl daemon-reload && systemctl show -p ExecStartPre ${shellQuote(service)} | grep -q ${marker}`;
      await lab.machine(node).exec(command, { signal });
      return { proof: [`the unit ${service} of ${node} waits while ${marker} exists`] };
    },
    heal: async ({ lab, node }) => {
      await lab.machine(node).exec(`rm -f ${marker} ${file} && sync -f /`);
    },
    healed: async ({ lab, node, signal }) => {
      await lab.machine(node).exec(`test ! -e ${marker}`, { signal });
    },
  };
}
