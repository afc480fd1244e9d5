import { worstFirst, type Check, type Judgement } from '../check.ts';
import { independentReads, missingNumbers, unreadReplicas, whyUnchecked } from '../results/missing-writes.ts';
import type { ClientResult, ReadBack, RunRecord } from '../results/record.ts';

/** Other clients and the replicas have every acknowledged write, undamaged. */
export const noAcknowledgedWriteLost: Check = {
  name: 'no-acknowledged-write-lost',
  judge(record: RunRecord): Judgement {
    const { clients, unseenLoss } = record;
    if (clients.length === 0) return { verdict: 'unknown', message: 'no client wrote anything' };
    const { verdict, message } = worstFirst([
      ...clients.map(judgeClient),
      ...unreadReplicas(record).map((text): Judgement => ({ verdict: 'unknown', message: text })),
    ]);
    return verdict === 'pass' && unseenLoss !== undefined
      ? {
          verdict,
          message: `${message}; a loss of up to ${unseenLoss} writes of each client could not be seen`,
        }
      : { verdict, message };
  },
};

function judgeClient(client: ClientResult): Judgement {
  const { name, acknowledged } = client;
  const readBacks = client.readBacks.filter(({ cutOff }) => cutOff !== true);
  const worst = readBacks.filter((readBack) => readBack.lost + readBack.damaged > 0);
  if (worst.length > 0) {
    const found = (readBack: ReadBack): string =>
      `${readBack.lost} missing and ${readBack.damaged} damaged (${missingNumbers(readBack, 4)})`;
    const places = [...new Set(worst.map(found))].map((finding) => {
      const readers = worst.filter((each) => found(each) === finding).map(({ reader }) => reader);
      return `${finding} according to ${readers.join(', ')}`;
    });
    return {
      verdict: 'fail',
      message: `${name} had ${acknowledged} writes acknowledged: ${places.join('; ')}${missingOn(client)}`,
    };
  }
  if ((client.lost ?? 0) + (client.damaged ?? 0) > 0)
    return {
      verdict: 'fail',
      message: `${name} had ${acknowledged} writes acknowledged: ${client.lost ?? 0} missing and ${client.damaged ?? 0} damaged`,
    };
  if (acknowledged === 0) return { verdict: 'unknown', message: `no write of ${name} was acknowledged` };
  const why = whyUnchecked(client);
  if (why !== undefined) return { verdict: 'unknown', message: why };
  const readers = independentReads(client)
    .map(({ reader }) => reader)
    .join(', ');
  return {
    verdict: 'pass',
    message: `all ${acknowledged} acknowledged writes of ${name} are intact according to ${readers}${missingOn(client)}`,
  };
}

/** Writes that an outdated replica lacks. They are not lost if the service has them. */
function missingOn({ readBacks }: ClientResult): string {
  return readBacks
    .filter(({ cutOff }) => cutOff === true)
    .map(({ reader, lost, damaged }) => `; ${reader} is not up to date and lacks ${lost + damaged}`)
    .join('');
}
