import { expect } from 'chai';
import {
  askRealTools,
  readExchanges,
  storeNames,
  writeExchanges,
  type Exchange,
} from '../fakes/stored-answers.ts';

describe('the answers with which unit tests run the audit', () => {
  /** Some requests are in several stores. */
  const realAnswers = new Map<string, unknown>();
  const isUpdating = process.env['LAB_UPDATE_GOLDEN'] === '1';

  async function expectRealAnswers(exchanges: Exchange[]) {
    expect(exchanges).to.have.length.greaterThan(0);
    for (const exchange of exchanges) {
      const { program, request } = exchange;
      const key = JSON.stringify([program, request]);
      const answer = realAnswers.get(key) ?? (await askRealTools(program, request));
      realAnswers.set(key, answer);
      if (isUpdating) exchange.answer = answer;
      expect(exchange.answer, `the stored answer to ${key.slice(0, 500)}`).to.deep.equal(answer);
    }
  }

  for (const name of storeNames()) {
    // A change of a tool shows in many of its answers, so a sample finds it.
    it(`are those of the real tools for every eighth request to each tool in ${name}`, async () => {
      const byTool = Map.groupBy(readExchanges(name), ({ program }) => program);
      await expectRealAnswers([...byTool.values()].flatMap((all) => all.filter((_, at) => at % 8 === 0)));
    });

    it(`are all those of the real tools in ${name} (LAB_UPDATE_GOLDEN=1 replaces them) [long]`, async () => {
      const exchanges = readExchanges(name);
      await expectRealAnswers(exchanges);
      if (isUpdating) writeExchanges(name, exchanges);
    });
  }
});
