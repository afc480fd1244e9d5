// `npm test`: installs the npm packages if they are missing, and then starts the runner, which needs them.
import { dirname } from 'node:path';
import { ensureDependencies } from '../bin/dependencies.js';

const problem = await ensureDependencies(dirname(import.meta.dirname), { withDevelopment: true });
if (problem !== undefined) {
  process.stderr.write(`${problem.message}\nhint: ${problem.hint}\n`);
  process.stdout.write('0 passed, 1 failed\n');
  process.exit(problem.exitCode);
}
await import('./runner/main.ts');
