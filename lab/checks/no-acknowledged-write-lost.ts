import { combineJudgements, type Check, type Judgement } from '../check.ts';
import {
  independentReads,
  listMissingWrites,
  unreadReplicas,
  whyUnchecked,
} from '../results/clients/missing-writes.ts';
import { writesData, type ClientResult, type ReadBack } from '../results/record.ts';

/**
 * Checks that every acknowledged write was intact wherever it was read back: by other clients, or from the
 * replicas.
 */
export const noAcknowledgedWriteLost: Check = {
  name: 'no-acknowledged-write-lost',
  harm: 'lost-writes',
  judge(record) {
    const { unseenLoss } = record;
    const clients = record.clients.filter((client) => writesData(client, record));
    if (clients.length === 0) return { verdict: 'unknown', message: 'no client wrote anything' };
    const { verdict, message } = combineJudgements([
      ...clients.map(judgeClient),
      ...unreadReplicas(record).map((text): Judgement => ({ verdict: 'unknown', message: text })),
    ]);
    if (verdict !== 'pass' || unseenLoss === undefined) return { verdict, message };
    const caveat = `a loss of up to ${unseenLoss} writes per client may have gone undetected`;
    return { verdict, message: `${message}; ${caveat}` };
  },
};

function judgeClient(client: ClientResult): Judgement {
  const { name, acknowledged } = client;
  // `cutOff` marks a replica that is known to be out of date. Writes that are missing only there do not count
  // as lost.
  const incomplete = client.readBacks.filter((each) => each.cutOff !== true && each.lost + each.damaged > 0);
  const failure = (found: string): Judgement => ({
    verdict: 'fail',
    message: `${name} had ${acknowledged} writes acknowledged: ${found}`,
  });
  if (incomplete.length > 0) {
    const places = [...Map.groupBy(incomplete, lossInWords)].map(
      ([loss, readBacks]) => `${loss} according to ${readersOf(readBacks)}`,
    );
    return failure(places.join('; ') + outdatedReplicasNote(client));
  }
  const lost = client.lost ?? 0;
  const damaged = client.damaged ?? 0;
  if (lost + damaged > 0) return failure(`${lost} missing and ${damaged} damaged`);
  if (acknowledged === 0) return { verdict: 'unknown', message: `no write of ${name} was acknowledged` };
  const why = whyUnchecked(client);
  if (why !== undefined) return { verdict: 'unknown', message: why };
  const readers = readersOf(independentReads(client));
  return {
    verdict: 'pass',
    message: `all ${acknowledged} acknowledged writes of ${name} are intact according to ${readers}${outdatedReplicasNote(client)}`,
  };
}

const readersOf = (readBacks: readonly ReadBack[]): string =>
  readBacks.map(({ reader }) => reader).join(', ');

const lossInWords = (readBack: ReadBack): string =>
  `${readBack.lost} missing and ${readBack.damaged} damaged (${listMissingWrites(readBack, 4)})`;

function outdatedReplicasNote({ readBacks }: ClientResult): string {
  return readBacks
    .filter(({ cutOff }) => cutOff === true)
    .map(
      ({ reader, lost, damaged }) =>
        `; ${reader} is not up to date and lacks ${lost + damaged} of the writes`,
    )
    .join('');
}
