import { event } from '../../../fakes/cluster-events.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const race = (...fenced: string[]) =>
  exampleRecord({
    tenures: [{ of: 'replica', node: 'nfs01', fromMs: 0, toMs: 20_000 }],
    events: fenced.map((subject) => ({
      atMs: 20_000,
      uncertaintyMs: 0,
      source: 'fabric',
      kind: 'fenced',
      subject,
      text: '',
    })),
  });

/** Both servers decide to fence, and the standby is faster. */
function lostRace() {
  const record = race('nfs01');
  const decision = event(19, 'nfs01', 'log', undefined, 'Cluster node nfs02 will be fenced');
  return { ...record, events: [decision, ...record.events] };
}

export const cases: CheckCases = {
  passes: [{ what: 'a fenced standby', record: race('nfs02') }],
  condemns: [
    {
      what: 'an active server that resets itself',
      record: { ...race(), events: race('nfs01').events.map((each) => ({ ...each, kind: 'reset-itself' })) },
    },
    { what: 'an active server that loses the race', record: lostRace() },
    { what: 'an active server that is fenced without a race', record: race('nfs01') },
    { what: 'servers that fence each other', record: race('nfs02', 'nfs01') },
  ],
  leavesUnknown: [
    { what: 'no fencing', record: race() },
    { what: 'no primary', record: exampleRecord({ tenures: [] }) },
  ],
};
