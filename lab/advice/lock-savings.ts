import type { Advice } from '../results/advice.ts';
import type { LockWait } from '../results/clients/lock-wait.ts';
import { isFailback } from '../results/clients/window-stall.ts';
import { highest, sum } from '../results/figures.ts';
import type { Phase, RunRecord } from '../results/record.ts';
import { noFailback } from '../software/heartbeat/advice.ts';
import { newerNfs, shorterGrace } from '../software/nfs/advice.ts';
import { notableSeconds, unknownSaving, type Saving } from './saving.ts';

/**
 * Returns what lets clients take locks again sooner: no failback, a shorter grace period, or a newer
 * NFS version.
 */
export function lockSavings(
  { phases, seconds }: LockWait,
  { settings, windows }: Pick<RunRecord, 'settings' | 'windows'>,
): Saving[] {
  const secondsOf = (name: string): number => phases.find((phase) => phase.name === name)?.seconds ?? 0;
  const savings: Saving[] = [];
  const add = (advice: Advice | undefined, phase: Phase | undefined, savesLockSeconds: number): void => {
    if (advice !== undefined && phase !== undefined && savesLockSeconds >= notableSeconds(seconds))
      savings.push({ ...unknownSaving(advice, phase), savesSeconds: 0, savesLockSeconds });
  };
  const downAgain = phases.find(({ name }) => name === 'away-again');
  const graceSeconds = Number(settings['nfs.graceTime'] ?? 90);
  // Without a failback, clients would wait only for the first outage (`away`), one grace period and their own
  // retry.
  const failbackSeconds = seconds - secondsOf('away') - graceSeconds - secondsOf('lock-retry');
  if (windows.some(isFailback)) add(noFailback(settings), downAgain, failbackSeconds);
  const graces = phases.filter(({ name }) => name.startsWith('lock-grace'));
  const longest = highest(graces, (grace) => grace.seconds ?? 0);
  const shorter = shorterGrace(settings);
  add(
    shorter,
    longest,
    sum(graces.map((grace) => Math.max(0, (grace.seconds ?? 0) - Number(shorter?.setting?.to)))),
  );
  // With a newer NFS version, locking resumes as soon as writing does.
  const longestStallSeconds = Math.max(...windows.map(({ stallSeconds }) => stallSeconds ?? 0));
  const graceTookSeconds = sum(graces.map((grace) => grace.seconds ?? 0));
  add(
    newerNfs(settings),
    longest,
    Math.min(
      seconds - longestStallSeconds,
      graceTookSeconds + secondsOf('lock-retry') + secondsOf('away-again'),
    ),
  );
  return savings;
}
