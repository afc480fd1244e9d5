import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { eventually } from '../../../fakes/failure.ts';
import { graceWatch, parseGraceLine } from '../../../../lab/software/nfs/log.ts';

describe('the watch of the grace period', () => {
  const stamp = '2026-11-21T15:04:05.123456Z';

  it('tells its beginning and its end, and nothing when no server runs', () => {
    expect(parseGraceLine(`${stamp} grace over`)).to.include({
      source: 'kernel',
      kind: 'grace-ended',
      guestMs: Date.UTC(2026, 10, 21, 15, 4, 5) + 123.456,
    });
    expect(parseGraceLine(`${stamp} grace runs`)).to.include({
      kind: 'grace-begun',
      text: 'v4_end_grace of nfsd says N',
    });
    for (const line of [`${stamp} grace none`, `${stamp} grace`, 'grace over', ''])
      expect(parseGraceLine(line)).to.equal(undefined);
  });

  it('is a program that tells each change, not what it finds, and ends with its input', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lab-grace-'));
    const put = (name: string, text: string): void => {
      writeFileSync(join(folder, `${name}.new`), `${text}\n`);
      renameSync(join(folder, `${name}.new`), join(folder, name));
    };
    const server = (threads: string, over: string): void => {
      put('v4_end_grace', over);
      put('threads', threads);
    };
    server('8', 'Y');
    const command = graceWatch('nfs01').command.replaceAll('/proc/fs/nfsd', folder);
    const child = spawn('sh', ['-c', command], { stdio: ['pipe', 'pipe', 'pipe'] });
    try {
      let said = '';
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk: Buffer) => (said += chunk.toString()));
      const kinds = (): (string | undefined)[] =>
        said
          .trimEnd()
          .split('\n')
          .map((line) => parseGraceLine(line)?.kind ?? line.replace(/^\S+ /, ''));
      // A change before its first look is what it finds; so changes go on until it tells one.
      let threads = 8;
      while (said === '') {
        threads = 8 - threads;
        server(String(threads), 'Y');
        await new Promise((resolve) => setTimeout(resolve, 250));
      }
      server('0', 'Y');
      await eventually('there is no server', () => kinds().at(-1) === 'grace none');
      server('8', 'N');
      await eventually('it begins', () => kinds().at(-1) === 'grace-begun');
      server('8', 'Y');
      await eventually('it ends', () => kinds().at(-1) === 'grace-ended');
      child.stdin.end();
      const [status] = (await once(child, 'exit')) as [number | null];
      expect(status).to.equal(0);
      expect(kinds().slice(-3)).to.deep.equal(['grace none', 'grace-begun', 'grace-ended']);
    } finally {
      child.kill('SIGKILL');
      rmSync(folder, { recursive: true });
    }
  });
});
