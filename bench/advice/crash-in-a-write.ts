import { diskStall, stallWithinBudget, type Scenario } from 'failover-lab';
import { crash } from './crash.ts';

/** TCP has then delivered the request, so only NFS can repeat it. */
export const scenario: Scenario = {
  name: 'crash-in-a-write',
  title: 'The active server loses power while a write waits for its disk',
  question: 'How long do clients wait for a reply that never comes?',
  needs: ['power'],
  run: (stage) =>
    crash(stage, (server) => stage.inject(diskStall(stage.faultTargets().replication.backingDisk), server)),
  checks: [stallWithinBudget],
};
