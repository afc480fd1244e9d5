// Stands in for a worker: does what the name of the scenario says, without machines.
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job, Report } from '../../../../lab/campaigns/workers/job.ts';

const tell = (report: Report) => new Promise((resolve) => process.send?.(report, resolve));

async function act({ scenario: { name }, options: { outDirectory }, isFirst, spec }: Job) {
  const refused = join(outDirectory, 'refused');
  appendFileSync(join(outDirectory, 'jobs'), `${JSON.stringify({ name, isFirst, home: spec.home })}\n`);
  await tell({ kind: 'step', id: 1, parentId: 0, title: 'restore' });
  if (name === 'dies') process.kill(process.pid, 'SIGKILL');
  if (isFirst) await tell({ kind: 'shared' });
  if (name === 'lacks-memory' && !existsSync(refused)) {
    writeFileSync(refused, '');
    await tell({
      kind: 'failed',
      error: { message: 'not enough memory', hint: 'buy some', exitCode: 69, stack: '' },
    });
    process.exit();
  }
  await tell({ kind: 'step-ended', id: 1, failed: false });
  if (name === 'waits')
    await new Promise((resolve) =>
      setInterval(() => {
        if (existsSync(join(outDirectory, 'go'))) resolve(0);
      }, 20),
    );
  await tell({ kind: 'finished', run: { directory: name } as never });
  process.exit();
}

process.on('message', (job: Job) => void act(job));
