import type { ManagerProgram } from '../manager-program.ts';
import { keepalivedRemedies } from './advice.ts';
import { parseKeepalivedLine } from './log.ts';

export const keepalivedFacts: ManagerProgram = {
  name: 'keepalived',
  title: 'keepalived',
  heartbeats: {
    title: 'VRRP',
    sender: 'keepalived',
    protocols: ['vrrp', '112'],
    ports: [],
    setting: 'advert_int',
  },
  detectionEndsWith: 'became-master',
  // A backup that hears of a release takes over within one advertisement.
  handoverShare: 1 / 4,
  logsOfResources: 'takeover',
  healthCheck: 'vrrp_script',
  failsBackBy: 'priority, without nopreempt',
  clusterTopics: [],
  remedies: keepalivedRemedies,
  eventsIn: (_program, line) => [parseKeepalivedLine(line) ?? []].flat(),
};
