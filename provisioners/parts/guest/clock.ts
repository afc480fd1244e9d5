import { addressOn, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanSection } from '../../../lab/plans/plan.ts';
import { rsyslogConfig } from './logging.ts';
import { file, packages, run, wait } from './steps.ts';

/**
 * Synchronises the clocks, so that the logs of different nodes can be compared.
 * @param log file for the messages of the cluster manager
 */
export function timeSection(machines: Topology, log: string, articleSection?: string): PlanSection {
  const all = machines.nodes.map((node) => node.name);
  const [reference = '', ...followers] = all;
  const source = addressOn(machines, reference, 'cluster');
  const range = machines.networks.find(({ name }) => name === 'cluster')?.cidr ?? '';
  return {
    title: 'Clocks and logs',
    ...(articleSection === undefined ? {} : { articleSection }),
    text: `The machines cannot reach the internet, so ${reference} is their time server.`,
    steps: [
      packages(all, ['chrony', 'rsyslog']),
      file([reference], '/etc/chrony/chrony.conf', chronyOfReference(range)),
      file(followers, '/etc/chrony/chrony.conf', chronyOfFollower(source)),
      file(all, '/etc/rsyslog.d/10-lab.conf', rsyslogConfig('local0', log)),
      run(all, 'Restart both', ['systemctl restart chrony.service rsyslog.service'], {
        why: `The cluster manager logs to ${log}. Every log line has a timestamp in microseconds.`,
      }),
      wait(followers, `the clocks to agree with ${reference}`, 'chronyc -n tracking; chronyc waitsync 1 0.5'),
    ],
  };
}

/** chrony.conf(5) of the time server. It uses its own clock and asks no other server. */
export function chronyOfReference(network: string): string {
  return ['local stratum 8', `allow ${network}`, ...common].join('\n');
}

/** chrony.conf(5) of the other nodes. `iburst` and short polls let a node that boots agree within seconds. */
export function chronyOfFollower(reference: string): string {
  return [`server ${reference} iburst minpoll 2 maxpoll 4`, ...common].join('\n');
}

const common = [
  'driftfile /var/lib/chrony/chrony.drift',
  '# Step whenever the clock is off by more than 0.1 s: a machine that was restored wakes up in the past.',
  'makestep 0.1 -1',
  '',
];
