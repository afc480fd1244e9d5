import { pacemakerTopics } from '../../results/cluster/inspection.ts';
import type { ManagerProgram } from '../manager-program.ts';
import { parseSbdLine } from '../sbd/log.ts';
import { pacemakerRemedies } from './advice.ts';
import { initiationIn, pacemakerPrograms, parsePacemakerLine } from './log.ts';

const maintenanceMode = 'crm_attribute --name maintenance-mode';

/** Pacemaker on Corosync. */
export const pacemakerFacts: ManagerProgram = {
  name: 'pacemaker',
  title: 'Pacemaker',
  heartbeats: {
    title: 'the messages of Corosync',
    sender: 'corosync',
    protocols: ['udp', '17'],
    ports: [5405],
    setting: 'token',
  },
  detectionEndsWith: 'peer-dead',
  fencesMembers: true,
  logsOfResources: 'begin-and-end',
  hasScheduler: true,
  // Pacemaker Explained, "Probes"
  probesResources: true,
  healthCheck: 'monitor',
  // DRBD's resource agent lowers the promotion score of such a server.
  avoidsDisklessServer: true,
  clusterTopics: pacemakerTopics,
  remedies: pacemakerRemedies,
  eventsIn: (program, line) => {
    const event = pacemakerPrograms.test(program) ? parsePacemakerLine(line) : parseSbdLine(line);
    return event === undefined ? [] : [event];
  },
  orderIn: (program, message) => (pacemakerPrograms.test(program) ? initiationIn(message) : undefined),
  logsFencing: true,
  hasAllMembers: (serverCount) => ({
    command: 'corosync-quorumtool -s',
    prints: new RegExp(`Nodes: +${serverCount}`),
  }),
  maintenance: {
    begin: `${maintenanceMode} --update true && crm_resource --wait`,
    restart: 'systemctl stop pacemaker corosync && systemctl start corosync pacemaker',
    hasRejoined: { command: 'crmadmin --status "$(crm_node --name)" 2>&1', prints: /S_IDLE|S_NOT_DC/ },
    end: `crm_resource --wait && ${maintenanceMode} --delete && crm_resource --wait`,
  },
};
