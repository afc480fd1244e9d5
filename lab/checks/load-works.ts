import type { Check } from '../check.ts';
import { judgeCalls } from './parts/judge-calls.ts';

/**
 * Checks that no call of the background load failed, except for lack of space on a disk that the scenario
 * filled.
 */
export const loadWorks: Check = {
  name: 'load-works',
  judge(record) {
    const { applications = [], faults } = record;
    const loads = applications.filter(({ kind }) => kind !== 'own');
    const outputs = loads.flatMap(({ failures }) => failures.map(({ output }) => output));
    const mayFail =
      faults.some(({ effects }) => effects?.disk === 'full') &&
      outputs.every((text) => /No space left/.test(text));
    return judgeCalls('the load', loads, record, { mayFail, problems: [], extraFacts: [] });
  },
};
