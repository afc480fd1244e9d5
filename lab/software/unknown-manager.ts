import { parseCorosyncLine } from './corosync/log.ts';
import { parseReactorLine } from './drbd-reactor/log.ts';
import { peerChangeIn } from './drbd/log.ts';
import { parseKernelLine } from './linux/log.ts';
import type { ManagerProgram } from './manager-program.ts';

/** Any cluster manager that lab does not know, or none at all. */
export const unknownManager: ManagerProgram = {
  name: 'other',
  title: 'the cluster manager',
  logsOfResources: 'nothing',
  clusterTopics: [],
  remedies: {},
  // The programs below it may still report members and quorum.
  eventsIn: (_program, line) => {
    const ofKernel = parseKernelLine(line);
    const change = ofKernel && peerChangeIn(ofKernel.text);
    if (ofKernel !== undefined && change !== undefined) return [{ ...ofKernel, ...change }];
    return [...parseCorosyncLine(line), parseReactorLine(line) ?? []].flat();
  },
};
