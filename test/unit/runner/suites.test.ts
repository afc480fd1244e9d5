import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { suitesOf } from '../../runner/suites.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('the suites', () => {
  it('are all in --complete, or the page on testing says why not', () => {
    const { scripts } = JSON.parse(read('../../../package.json')) as { scripts: Record<string, string> };
    const names = Object.keys(scripts).flatMap((name) => /^test:(.*)/.exec(name)?.[1] ?? []);
    const commands = suitesOf('complete').flatMap(({ command }) => command);
    // The runner itself has the unit tests and the package.
    const missing = names.filter(
      (name) =>
        !['fast', 'package'].includes(name) && !commands.some((word) => word.includes(`test/${name}/`)),
    );
    const [, reasons = ''] =
      /^`--complete` leaves out:\n\n([^]*?)\n\n/m.exec(read('../../../docs/dev/testing.md')) ?? [];
    expect(reasons.match(/(?<=^- `test:)[\w-]+/gm)).to.have.members(missing);
  });
});
