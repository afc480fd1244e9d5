import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestNicName, type Topology } from '../machines/topology.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

const table = 'netdev lab_pause';
const groups = '/sys/fs/cgroup/system.slice/*/';
/** Keeps the evidence of a pause that is over before `lab` asks for it. */
const evidence = `${faultFolder}/pause.frozen`;
const listFrozen = `grep -ls '^frozen 1' ${groups}cgroup.events`;

/** Unlike SIGSTOP, the freezer of control groups is invisible to the programs. lab's own commands keep running. */
const freezeServices = `read -r own </proc/self/cgroup
for group in ${groups}; do
  case $group in */ssh.service/ | "/sys/fs/cgroup\${own#0::}/") ;; *) echo 1 >"\${group}cgroup.freeze" ;; esac
done`;

const thawServices = `for group in ${groups}; do echo 0 >"\${group}cgroup.freeze"; done`;

function dropFrames(topology: Topology, node: string): string {
  const nics = topology.nodes.find(({ name }) => name === node)?.nics ?? [];
  const devices = nics.map(({ name }) => `"${guestNicName(topology, node, name)}"`).join(', ');
  const chains = ['ingress', 'egress'].map(
    (hook) =>
      `chain ${hook}_all { type filter hook ${hook} devices = { ${devices} } priority 0; policy drop; }`,
  );
  return `nft ${shellQuote(`table ${table} { ${chains.join('; ')}; }`)}`;
}

/**
 * The worst kind of pause: the node's services stand still and its frames are lost, but its clock continues. So
 * their timers have expired when they wake, and a watchdog resets the node on time. A hypervisor's pause stops the
 * clock too (`freeze`), so this one is made inside the node.
 *
 * With `ttlMs`, the node itself ends the pause, however long a command takes to reach it.
 */
export function pause(limits?: FaultTimeLimits): Fault {
  const fault = guestFault(
    {
      name: 'pause',
      programs: ['nft'],
      title: 'pause',
      effects: { power: 'frozen', blocksClients: true, silences: true },
      id: 'pause',
      prepare: ({ lab, node }) => `rm -f ${evidence}\n${dropFrames(lab.topology, node)}`,
      inject: freezeServices,
      // The network comes first, so that the first heartbeat after the pause arrives.
      heal: `${listFrozen} >>${evidence}\nnft delete table ${table} 2>/dev/null\n${thawServices}`,
      proven: {
        until: 'the services to stand still',
        command: `{ ${listFrozen} || cat ${evidence}; } | wc -l`,
        accepts: (output) => Number(output) > 0,
      },
      proof: (output) => `the kernel has frozen ${output} control groups`,
      healed: {
        until: 'the services to run again',
        command: `${listFrozen} || nft list table ${table} 2>/dev/null || echo gone`,
        accepts: (output) => output === 'gone',
      },
    },
    limits,
  );
  // A pause can get the node fenced, and healing then boots it.
  return { ...fault, needs: ['power'] };
}
