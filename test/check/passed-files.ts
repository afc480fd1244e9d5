// A reporter for Mocha. It prints dots, and writes the test files that have passed to the file `output`.
import { writeFileSync } from 'node:fs';
import Mocha from 'mocha';

class PassedFiles extends Mocha.reporters.Dot {
  constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
    super(runner, options);
    const { output } = options.reporterOptions as { output: string };
    const passed = new Set<string | undefined>();
    const failed = new Set<string | undefined>();
    runner.on('pass', ({ file }) => passed.add(file));
    runner.on('fail', ({ file }) => failed.add(file));
    runner.on('end', () => {
      // A failure without a file may have happened in any of them.
      const files = failed.has(undefined) ? [] : [...passed.difference(failed)];
      writeFileSync(output, JSON.stringify(files));
    });
  }
}

export { PassedFiles as 'module.exports' };
