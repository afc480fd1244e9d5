import { addressOn, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanSection } from '../../../lab/stack/plans/plan.ts';
import { file, packages, run, wait } from './steps.ts';

/** The part of chrony.conf(5) that all nodes share. */
const chronyConf = `driftfile /var/lib/chrony/chrony.drift
# Step whenever the clock is off by more than 0.1 s: a machine that was restored wakes up in the past.
makestep 0.1 -1
`;

/**
 * Synchronises the clocks, so that the logs of different nodes can be compared.
 * @param log file for the messages of the cluster manager
 */
export function timeSection(machines: Topology, log: string, articleSection?: string): PlanSection {
  const all = machines.nodes.map((node) => node.name);
  const [reference = '', ...followers] = all;
  // iburst and short polls let a node synchronise its clock within seconds of booting.
  const serverLine = `server ${addressOn(machines, reference, 'cluster')} iburst minpoll 2 maxpoll 4`;
  const range = machines.networks.find(({ name }) => name === 'cluster')?.cidr ?? '';
  // The "-" before the path stops rsyslog from syncing after each line, as in Debian's own rules.
  const rsyslogConf = `$ActionFileDefaultTemplate RSYSLOG_FileFormat\nlocal0.*\t-${log}\n`;
  return {
    title: 'Clocks and logs',
    ...(articleSection === undefined ? {} : { articleSection }),
    text: `The machines cannot reach the internet, so ${reference} is their time server.`,
    steps: [
      packages(all, ['chrony', 'rsyslog']),
      file([reference], '/etc/chrony/chrony.conf', `local stratum 8\nallow ${range}\n${chronyConf}`),
      file(followers, '/etc/chrony/chrony.conf', `${serverLine}\n${chronyConf}`),
      file(all, '/etc/rsyslog.d/10-lab.conf', rsyslogConf),
      run(all, 'Restart both', ['systemctl restart chrony.service rsyslog.service'], {
        why: `The cluster manager logs to ${log}. Every log line has a timestamp in microseconds.`,
      }),
      wait(followers, `the clocks to agree with ${reference}`, 'chronyc -n tracking; chronyc waitsync 1 0.5'),
    ],
  };
}
