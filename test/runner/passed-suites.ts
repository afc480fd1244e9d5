// `--complete` takes many hours, so it remembers which suites have passed on this very source.
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Project } from '../check/inputs.ts';
import type { Suite } from './suites.ts';
import type { Ended, Tally } from './tally.ts';

export interface Memory {
  folder: string;
  readProject: () => Project;
}

function fileOf({ title, command }: Suite, { folder, readProject }: Memory): string {
  const sources = [...readProject()].map(([file, content]) => [file, hash('sha256', content)]);
  return join(folder, hash('sha256', JSON.stringify([title, command, process.version, sources])));
}

export async function runUnlessPassed(tally: Tally, suite: Suite, memory: Memory): Promise<void> {
  const file = fileOf(suite, memory);
  if (existsSync(file)) {
    const earlier = JSON.parse(readFileSync(file, 'utf8')) as Ended;
    tally.add(earlier, `${suite.title}: passed earlier on this source, ${earlier.seconds} s`);
    return;
  }
  const ended = await tally.run(suite.title, suite.command);
  // A pass does not count if a file was edited meanwhile.
  if (!ended.isOk || fileOf(suite, memory) !== file) return;
  mkdirSync(memory.folder, { recursive: true });
  writeFileSync(file, JSON.stringify(ended));
}
