import { combineJudgements, type Check, type Judgement } from '../check.ts';
import { independentReads } from '../results/clients/missing-writes.ts';
import type { ClientResult } from '../results/record.ts';

/**
 * After a split brain, one side's data is discarded, and acknowledged writes with it. This check passes if
 * the lost writes were counted and all readers agree about them, however many there are.
 */
export const expectedLossStated: Check = {
  name: 'expected-loss-stated',
  judge({ clients }) {
    if (clients.length === 0) return { verdict: 'unknown', message: 'no client wrote anything' };
    return combineJudgements(clients.map(judgeClient));
  },
};

function judgeClient(client: ClientResult): Judgement {
  const { name, acknowledged, lost, damaged } = client;
  if (acknowledged === 0) return { verdict: 'unknown', message: `no write of ${name} was acknowledged` };
  const readBacks = independentReads(client);
  if (readBacks.length === 0 || lost === null || damaged === null)
    return {
      verdict: 'unknown',
      message: `the loss is unknown: no other client or replica read the ${acknowledged} acknowledged writes of ${name}`,
    };
  if (lost + damaged === 0)
    return { verdict: 'pass', message: `${name} lost none of its ${acknowledged} acknowledged writes` };
  const disagreeing = readBacks.find((one) => one.lost !== lost || one.damaged !== damaged);
  if (disagreeing !== undefined)
    return {
      verdict: 'fail',
      message:
        `readers disagree about the writes of ${name}: ${lost} lost and ${damaged} damaged at worst, ` +
        `but ${disagreeing.lost} and ${disagreeing.damaged} according to ${disagreeing.reader}`,
    };
  const examples = [...new Set(readBacks.flatMap((one) => one.examples))].sort((a, b) => a - b);
  return {
    verdict: 'pass',
    message:
      `expected loss: ${lost} of the ${acknowledged} acknowledged writes of ${name} were discarded and ${damaged} damaged, ` +
      `starting with number ${examples[0] ?? 'unknown'}`,
  };
}
