import { linesOf, statementsOf, type Line, type Option, type Source } from '../../source.ts';

/** Reads /etc/sysconfig/sbd, and the timeouts `watchdog` and `msgwait` from the output of `sbd dump`. */
export function readSbd(source: Source): Option[] {
  const matching = (lines: Line[], pattern: RegExp): Option[] =>
    lines.flatMap(({ text, at }) => {
      const [, name, value = ''] = pattern.exec(text) ?? [];
      return name === undefined || value === '' ? [] : { name, value, at };
    });
  return [
    ...matching(statementsOf(source), /^(?:export +)?(SBD_\w+)=["']?(.*?)["']?$/),
    ...matching(linesOf(source), /^Timeout \((watchdog|msgwait)\) *: *(\d+)/),
  ];
}
