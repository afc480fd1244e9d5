import type { Tools } from '../../../lab/own-cluster/tools/sandbox.ts';
import { askRealTools, readExchanges, writeExchanges, type Exchange } from '../../fakes/stored-answers.ts';

const keyOf = (program: string, request: unknown): string => JSON.stringify([program, request]);

/**
 * Returns tools that answer from the store with this name. It adds hooks to the suite.
 * With LAB_UPDATE_GOLDEN=1, the real tools answer new requests, and the store is written when the suite ends.
 */
export function storedTools(suite: Mocha.Suite, name: string): Tools {
  const isUpdating = process.env['LAB_UPDATE_GOLDEN'] === '1';
  const stored = new Map<string, Exchange>();
  const used = new Set<Exchange>();

  suite.beforeAll(() => {
    for (const each of readExchanges(name)) stored.set(keyOf(each.program, each.request), each);
  });
  if (isUpdating) {
    // The first request may have to download the tools.
    suite.timeout('10m');
    suite.afterAll(() => {
      // Only a complete run shows which answers are no longer needed.
      writeExchanges(name, hasPassedCompletely(suite) ? [...used] : [...stored.values()]);
    });
  }

  return async (program, request) => {
    const key = keyOf(program, request);
    let exchange = stored.get(key);
    if (exchange === undefined) {
      if (!isUpdating)
        throw new Error(
          `${program} has no stored answer to this request; run the test with LAB_UPDATE_GOLDEN=1`,
        );
      const answer = await askRealTools(program, request);
      exchange = stored.get(key) ?? { program, request, answer };
      stored.set(key, exchange);
    }
    used.add(exchange);
    return structuredClone(exchange.answer);
  };
}

function hasPassedCompletely({ tests, suites }: Mocha.Suite): boolean {
  return tests.every((test) => test.isPassed()) && suites.every(hasPassedCompletely);
}
