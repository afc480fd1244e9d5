import { Rules } from '../../../results/judgement.ts';
import type { Night } from '../../../results/night.ts';
import { changeBaseline, emptyBaseline } from '../../../results/store/baseline-file.ts';
import { nightNamed } from '../../../results/store/night-files.ts';
import { openStore } from '../../../results/store/open-store.ts';
import { UsageError } from '../../../util/errors.ts';
import { acceptNight, anchorsOf, historyOf, type Acceptance } from './accept.ts';
import { judgeNight } from './judge-night.ts';
import { nightsInOrder } from './read-nights.ts';

/**
 * Accepts all measured runs of a night as the new normal.
 * @param id default: the newest night
 * @param note gets a line for each record or night that cannot be read
 * @throws UsageError if there is no such night
 */
export async function acceptByHand(
  folder: string,
  id: string | undefined,
  note: (text: string) => void,
): Promise<{ night: Night; acceptance: Acceptance }> {
  const { runs, setAside } = await openStore(folder).read();
  for (const { run, problem } of setAside) note(`note: ${run} is skipped: ${problem}`);
  const nights = await nightsInOrder(folder, runs, note);
  const night = id === undefined ? nights.at(-1) : nightNamed(id, nights);
  if (night === undefined) throw new UsageError(`there are no nights in ${folder}`, "'lab nightly' runs one");

  let acceptance: Acceptance = { baseline: emptyBaseline, accepted: [], left: [] };
  await changeBaseline(folder, (baseline) => {
    const asked = { baseline, runs, before: night.id };
    const known = { history: historyOf(asked), anchors: anchorsOf(asked), versionsOf: () => undefined };
    const judgement = judgeNight({ night, runs, rules: Rules.parse({}), ...known });
    acceptance = acceptNight({ baseline, night, runs, judgement, by: 'hand' });
    return acceptance.baseline;
  });
  return { night, acceptance };
}
