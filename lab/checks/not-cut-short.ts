import type { Check } from '../check.ts';

/** The fault, or a second outage, may still have been to come when a signal ended a measurement. */
export const notCutShort: Check = {
  name: 'not-cut-short',
  judge({ measurement }) {
    const signal = measurement?.cutShortBy;
    if (signal === undefined) return { verdict: 'pass', message: 'the measurement ran to its end' };
    return {
      verdict: 'unknown',
      message: `the measurement was cut short by ${signal === 'SIGINT' ? 'Ctrl-C (SIGINT)' : signal}`,
    };
  },
};
