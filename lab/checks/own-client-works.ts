import type { Check, Judgement } from '../check.ts';
import { callInWords } from '../results/clients/applications.ts';
import { judgeCalls } from './parts/judge-calls.ts';

/** Checks that the user's own client kept working throughout the run, and that its data is correct. */
export const ownClientWorks: Check = {
  name: 'own-client-works',
  judge(record) {
    const own = record.applications?.filter(({ kind }) => kind === 'own') ?? [];
    const hasVerifyCommand = 'client.verify' in record.settings;
    const problems = own.flatMap(({ client, verified }): Judgement | Judgement[] => {
      if (!hasVerifyCommand || verified === true) return [];
      const how = typeof verified === 'object' ? callInWords(verified) : 'did not run';
      const hasExitStatus = typeof verified === 'object' && verified.error?.startsWith('EXIT') === true;
      // Exit status 126 or 127 means that the shell could not run the program.
      const verdict = hasExitStatus && !/^EXIT12[67]$/.test(verified.error ?? '') ? 'fail' : 'unknown';
      return { verdict, message: `client.verify on ${client} ${how}` };
    });
    const data = hasVerifyCommand ? 'its data is correct' : 'its data was not checked (client.verify)';
    const mayFail = record.settings['client.mayFail'] === true;
    const extraFacts = problems.length === 0 ? [data] : [];
    return judgeCalls('your client', own, record, { mayFail, problems, extraFacts });
  },
};
