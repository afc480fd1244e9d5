import { newValue, type Advice, type StoredAdvice } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import { timeoOf } from './timers.ts';

/** The suggested grace period. It still leaves clients time to reconnect and reclaim their locks. */
const shortGraceSeconds = 30;

/** Returns a shorter grace period of the NFS server; undefined if it is short already. */
export function shorterGrace(settings: Settings): Advice | undefined {
  const graceSeconds = settings['nfs.graceTime'];
  if (typeof graceSeconds !== 'number' || graceSeconds <= shortGraceSeconds) return undefined;
  // Shorten the lease too if necessary, because it must not exceed the grace period.
  const lease = Number(settings['nfs.leaseTime']) > shortGraceSeconds;
  const others = lease ? [`nfs.leaseTime=${shortGraceSeconds}`] : [];
  return {
    ...newValue('nfs.graceTime', graceSeconds, shortGraceSeconds, others),
    reason: 'the NFS server granted no new locks during its grace period',
    risk: `a client that returns later than ${shortGraceSeconds} s after the failover loses its locks`,
    source: 'RFC 8881, 8.4.2',
  };
}

/** Advises NFS 4.2, whose grace period can end early; undefined unless `nfs.version` is 3. */
export function newerNfs(settings: Settings): Advice | undefined {
  if (settings['nfs.version'] !== '3') return undefined;
  return {
    ...newValue('nfs.version', '3', '4.2'),
    reason: 'an NFSv3 server cannot tell when all clients have reclaimed their locks',
    risk: 'if one client does not return, the others cannot open files until the grace period is over',
    source: 'RFC 8881, 8.4.2.1',
  };
}

export const shortTimeoSeconds = 10;

/** Advises a shorter `timeo`; undefined if it is short already. */
export function shorterTimeo(settings: Settings): Advice | undefined {
  const timeo = timeoOf(settings) ?? 0;
  if (timeo <= 10 * shortTimeoSeconds) return undefined;
  const options = String(settings['nfs.mountOptions']);
  const others = options.split(',').filter((option) => option !== '' && !option.startsWith('timeo='));
  const to = String(10 * shortTimeoSeconds);
  const change = `nfs.mountOptions=${[...others, `timeo=${to}`].join(',')}`;
  return {
    change,
    set: [change],
    setting: { name: 'timeo', from: String(timeo), to },
    reason: 'the client waited for timeo before resending its request',
    risk: 'a slow server gets requests twice, and a soft mount fails sooner',
    source: 'nfs(5), timeo',
  };
}

/** For a run in which the grace period delayed writes. */
export const graceDownToLease: StoredAdvice = {
  change:
    'a smaller nfs.graceTime, down to nfs.leaseTime; this helps only if the grace period did not end early',
  risk: 'a client that returns later cannot reclaim its locks and open files',
  source: 'RFC 8881, 8.4.2',
};
