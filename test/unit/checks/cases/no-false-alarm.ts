import { event } from '../../../fakes/cluster-events.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';
import { noClusterFacts } from '../../../../lab/results/cluster/cluster-facts.ts';

const withEvents = (...events: ReturnType<typeof event>[]) => exampleRecord({ events });

export const cases: CheckCases = {
  passes: [
    { what: 'a token that was only late', record: withEvents(event(60, 'nfs02', 'token-lost')) },
    { what: 'a death before the fault', record: withEvents(event(0, 'nfs02', 'peer-dead')) },
  ],
  condemns: [
    { what: 'a peer that was declared dead', record: withEvents(event(60, 'nfs02', 'peer-dead')) },
    { what: 'a standby that the woken server has fenced', record: withEvents(event(60, 'nfs01', 'fenced')) },
    { what: 'a second master of keepalived', record: withEvents(event(60, 'nfs02', 'became-master')) },
  ],
  leavesUnknown: [
    {
      what: 'a manager whose log lab cannot read',
      record: exampleRecord({ cluster: noClusterFacts, events: [] }),
    },
    { what: 'no fault', record: exampleRecord({ faults: [] }) },
  ],
};
