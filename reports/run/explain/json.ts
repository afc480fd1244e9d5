import type { Saving } from '../../../lab/advice/saving.ts';
import { trialOf } from '../../../lab/advice/trials.ts';
import { setOptions } from '../advice-words.ts';
import type { Explanation } from '../explain.ts';

/** Returns the output of `lab explain --json`, in which each piece of advice is one flat object. */
export function explanationAsJson({
  remedies,
  findings,
  savings,
  prevention,
  ...others
}: Explanation): object {
  return {
    ...others,
    remedies: remedies.map(({ change, command, tryIt }) => ({ text: change, command, tryIt })),
    findings: findings.map(({ advice: { reason, change, tryIt }, ...finding }) => ({
      ...finding,
      message: reason,
      remedy: change,
      tryIt,
    })),
    changes: savings.map(savingAsJson),
    prevention: prevention?.change ?? '',
  };
}

function savingAsJson({ advice, ...saving }: Saving): object {
  const { set, setting, ...words } = advice;
  return {
    ...saving,
    ...words,
    option: set === undefined ? null : setOptions(set),
    setting: setting?.name ?? null,
    from: setting?.from ?? null,
    to: setting?.to ?? null,
    trial: trialOf(advice) ?? null,
  };
}
