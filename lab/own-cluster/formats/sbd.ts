import { linesOf, statementsOf, type Option, type Source } from '../source.ts';

/** Reads /etc/sysconfig/sbd, and the timeouts `watchdog` and `msgwait` from the output of `sbd dump`. */
export function readSbd(source: Source): Option[] {
  const matches = [
    ...statementsOf(source).map(({ text, at }) => ({
      found: /^(?:export +)?(SBD_\w+)=["']?(.*?)["']?$/.exec(text),
      at,
    })),
    ...linesOf(source).map(({ text, at }) => ({
      found: /^Timeout \((watchdog|msgwait)\) *: *(\d+)/.exec(text),
      at,
    })),
  ];
  return matches.flatMap(({ found, at }) => {
    const [, name, value = ''] = found ?? [];
    return name === undefined || value === '' ? [] : [{ name, value, at }];
  });
}
