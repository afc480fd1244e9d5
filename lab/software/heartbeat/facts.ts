import type { ManagerProgram } from '../manager-program.ts';
import { heartbeatRemedies } from './advice.ts';
import { heartbeatPrograms, parseHeartbeatLine } from './log.ts';

/** heartbeat with haresources. */
export const heartbeatFacts: ManagerProgram = {
  name: 'heartbeat',
  title: 'heartbeat',
  heartbeats: {
    title: 'the heartbeats',
    sender: 'heartbeat',
    protocols: ['udp', '17'],
    ports: [694],
    setting: 'deadtime',
  },
  detectionEndsWith: 'peer-dead',
  alwaysWaitsForTimeout: true,
  // It reports the success of a script only if that is an OCF agent.
  logsOfResources: 'begin',
  runsOneSequence: true,
  healthCheck: null,
  clusterTopics: [],
  remedies: heartbeatRemedies,
  eventsIn: (program, line) =>
    heartbeatPrograms.test(program) ? [parseHeartbeatLine(line) ?? []].flat() : [],
  hasAllMembers: () => ({
    command: 'for node in $(cl_status listnodes -n); do cl_status nodestatus "$node"; done',
    prints: /^(?:up|active)\n(?:up|active)/,
  }),
};
