import type { Check, Judgement } from '../check.ts';
import { callInWords } from '../results/applications.ts';
import { judgeCalls } from './parts/judge-calls.ts';

/** The user's own client came through the run, and its data is right. */
export const ownClientWorks: Check = {
  name: 'own-client-works',
  judge(record) {
    const own = record.applications?.filter(({ kind }) => kind === 'own') ?? [];
    const isChecked = 'client.verify' in record.settings;
    const wrong = own.flatMap(({ client, verified }): Judgement | Judgement[] => {
      if (!isChecked || verified === true) return [];
      const how = typeof verified === 'object' ? callInWords(verified) : 'did not run';
      const hasJudged = typeof verified === 'object' && verified.error?.startsWith('EXIT') === true;
      // With 126 and 127, a shell says that it could not run a program.
      const verdict = hasJudged && !/^EXIT12[67]$/.test(verified.error ?? '') ? 'fail' : 'unknown';
      return { verdict, message: `client.verify on ${client} ${how}` };
    });
    const data = isChecked ? 'its data is correct' : 'its data was not checked (client.verify)';
    const mayFail = record.settings['client.mayFail'] === true;
    return judgeCalls('your client', own, record, { mayFail, wrong, more: wrong.length === 0 ? [data] : [] });
  },
};
