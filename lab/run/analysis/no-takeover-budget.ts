import { sum } from '../../results/figures.ts';
import type { Window } from '../../results/record.ts';
import { toleratedSeconds } from '../../results/clients/stalls-outside-windows.ts';
import type { ServiceStays } from '../../scenario.ts';

type Outage = Pick<ServiceStays, 'outageMs' | 'outageEnds'>;

/** What determines the length of an outage. */
const outageCauses = {
  'fault-lifted': 'the fault itself',
  'replication-lost': 'the time that DRBD waits for a silent peer',
  'peer-dead': 'the time that the cluster waits for a silent server',
  'service-started': 'allowance for a boot, the wait for the other server, and the start of the service',
  'service-restarted': 'allowance for restarting the service to repair it',
} as const;

/** The phases that can occur between a power loss of all servers and the return of the service. */
const startPhases =
  'detect fence no-server no-data server-boot wait-for-peer form connect decide promote mount address start serve export'.split(
    ' ',
  );

/** Returns the longest stall that is acceptable if the service stays where it is. */
export function noTakeoverBudget({ outageMs, outageEnds = 'fault-lifted' }: Outage): Window['budget'] {
  const terms: Window['budget']['terms'] = [];
  if (outageMs !== undefined) {
    const seconds = outageMs / 1000;
    const ownPhase = outageEnds === 'service-restarted' ? 'restart' : 'outage';
    const phases = outageEnds === 'service-started' ? startPhases : [ownPhase];
    terms.push({ name: 'outage', seconds, from: outageCauses[outageEnds], phases });
    // Allow for TCP back-off, except after the loss of a peer: the server kept its connections, and answers
    // at once.
    if (outageEnds !== 'replication-lost' && outageEnds !== 'peer-dead')
      terms.push(retransmissionTerm(seconds));
  }
  terms.push({
    name: 'no takeover',
    seconds: toleratedSeconds,
    from: 'allowance: clients should hardly notice a fault that does not move the service',
    phases: ['reconnect', 'resync', 'write'],
  });
  return { seconds: sum(terms.map((term) => term.seconds)), terms };
}

/** TCP_RTO_MAX of Linux. */
const slowestRetrySeconds = 120;

function retransmissionTerm(outageSeconds: number): Window['budget']['terms'][number] {
  return {
    name: 'retransmission',
    seconds: Math.min(outageSeconds, slowestRetrySeconds),
    from: 'TCP doubles the time between retries (RFC 6298, 5.5), so the next one can take as long as the outage lasted, up to 120 s',
    phases: ['reconnect'],
  };
}
