import { exampleDrill, numbersFrom } from '../../../fixtures/drill.ts';
import type { CheckCases } from '../check-cases.ts';

export const cases: CheckCases = {
  passes: [
    { what: 'no loss', record: exampleDrill([], 0) },
    { what: 'a loss of exactly the objective', record: exampleDrill(numbersFrom(100, 119), 2) },
  ],
  condemns: [
    { what: 'one commit more', record: exampleDrill(numbersFrom(100, 120), 2) },
    {
      what: 'two losses that exceed it together',
      record: exampleDrill([...numbersFrom(100, 114), ...numbersFrom(500, 514)], 2),
    },
    { what: 'a loss from the start that exceeds it', record: exampleDrill(numbersFrom(0, 29), 2) },
    { what: 'a damaged commit', record: exampleDrill([100], 2, 1) },
  ],
  leavesUnknown: [
    { what: 'a loss that lasts to the end', record: exampleDrill(numbersFrom(990, 999), 2) },
    { what: 'no read-back', record: exampleDrill(undefined, 2) },
    { what: 'a loss that may have begun before the measurement', record: exampleDrill(numbersFrom(0, 9), 2) },
  ],
};
