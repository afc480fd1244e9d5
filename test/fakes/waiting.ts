import { watchCluster } from '../../lab/run/observe/cluster-watch.ts';
import type { WaitContext } from '../../lab/run/stage/cluster-waits.ts';
import { startJournal } from '../../lab/run/observe/journal.ts';

/** For a cluster that reports no events, so that waits ask it again and again. */
export function blindWaiting(journal = startJournal()): WaitContext {
  const watch = watchCluster(journal, ['nfs01', 'nfs02'], undefined);
  return {
    watch,
    signal: new AbortController().signal,
    showProgress: () => undefined,
    isOnlyRunningStep: () => true,
    everyMs: 2,
  };
}
