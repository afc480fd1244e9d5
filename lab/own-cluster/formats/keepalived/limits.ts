import { UsageError } from '../../../util/errors.ts';
import { count } from '../../../util/text/counted.ts';

/** One interface has 255 router ids. With more instances or addresses, the audit would take minutes. */
const limits = { 'VRRP instances': 255, checks: 255, 'virtual addresses': 1000, lines: 100_000 };

/**
 * Counts with patterns, which is much quicker than parsing the file.
 * @throws UsageError if keepalived.conf is too large to audit
 */
export function ensureWithinLimits(file: string, text: string): void {
  const ensureAtMost = (what: keyof typeof limits, size = 0): void => {
    if (size > limits[what])
      throw new UsageError(
        `${file} has ${count(size)} ${what}; the limit is ${count(limits[what])}`,
        `audit a copy with fewer ${what}`,
      );
  };
  ensureAtMost('VRRP instances', text.match(/^[ \t]*vrrp_instance\s/gm)?.length);
  ensureAtMost('checks', text.match(/^[ \t]*vrrp_(?:script|track_process)\s/gm)?.length);
  ensureAtMost('lines', text.trimEnd().split('\n').length);
  const lists = text.match(/^[ \t]*virtual_ipaddress\w*\s*\{[^{}]*/gm) ?? [];
  ensureAtMost('virtual addresses', lists.join('\n').match(/^[ \t]*[\da-f]*[.:]/gim)?.length);
}
