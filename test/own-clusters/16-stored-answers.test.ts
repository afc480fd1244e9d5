import { expect } from 'chai';
import { askRealTools, readExchanges, storeNames, writeExchanges } from '../fakes/stored-answers.ts';

describe('the answers with which unit tests run the audit', () => {
  /** Some requests are in several stores. */
  const realAnswers = new Map<string, unknown>();

  for (const name of storeNames())
    it(`are those of the real tools in ${name} (LAB_UPDATE_GOLDEN=1 replaces them)`, async () => {
      const isUpdating = process.env['LAB_UPDATE_GOLDEN'] === '1';
      const exchanges = readExchanges(name);
      expect(exchanges).to.have.length.greaterThan(0);
      for (const exchange of exchanges) {
        const { program, request } = exchange;
        const key = JSON.stringify([program, request]);
        const answer = realAnswers.get(key) ?? (await askRealTools(program, request));
        realAnswers.set(key, answer);
        if (isUpdating) exchange.answer = answer;
        expect(exchange.answer, `the stored answer to ${key.slice(0, 500)}`).to.deep.equal(answer);
      }
      if (isUpdating) writeExchanges(name, exchanges);
    });
});
