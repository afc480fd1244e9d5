import { appendFileSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { noApplicationLogs, readApplicationLogs } from '../../../../lab/run/inspection/application-logs.ts';
import { localMachine } from './local-machine.ts';

const { signal } = new AbortController();

describe("an application's own log", () => {
  let folder: string;
  let file: string;
  let logs = noApplicationLogs();
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'logs-'));
    file = join(folder, "it's.log");
    logs = noApplicationLogs();
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  /** Returns the lines that are new, each as its time and its message. The machine's zone is UTC+1. */
  async function read(): Promise<string[]> {
    const known = logs.lines['db1']?.length ?? 0;
    await readApplicationLogs(localMachine('db1'), logs, { paths: [file], signal });
    return (logs.lines['db1'] ?? []).slice(known).map((line) => line.replace(` db1 ${file}:`, ''));
  }

  it('is dated by the times in its lines', async () => {
    const lines = [
      '2035-01-01 10:00:01.250 UTC [71] FATAL:  could not open log file',
      '  and a second line',
      '2035-01-01  9:00:02 0 [ERROR] InnoDB: no space',
      '2035/01/01 10:00:03 [emerg] 5#5: bind() failed',
      '2035-01-01T10:00:04+03:00 ERROR no licence',
    ];
    writeFileSync(file, `${lines.join('\n')}\n`);
    expect(await read()).to.deep.equal([
      '2035-01-01T10:00:01.250Z FATAL:  could not open log file',
      '2035-01-01T10:00:01.250Z and a second line',
      '2035-01-01T08:00:02.000Z 0 [ERROR] InnoDB: no space',
      '2035-01-01T09:00:03.000Z [emerg] 5#5: bind() failed',
      '2035-01-01T07:00:04.000Z ERROR no licence',
    ]);
  });

  it('gives each line once, without secrets, and begins again when it is rotated', async () => {
    const change = (write: typeof appendFileSync, text: string, seconds: number): void => {
      write(file, text);
      utimesSync(file, seconds, seconds);
    };
    change(writeFileSync, 'größer\n', 1);
    await read();
    change(appendFileSync, 'login failed, password=hunter2\n', 2);
    expect(await read()).to.deep.equal(['1970-01-01T00:00:02.000Z login failed, password=replaced-by-lab']);
    expect(await read()).to.deep.equal([]);
    change(writeFileSync, 'new\n', 3);
    expect(await read()).to.deep.equal(['1970-01-01T00:00:03.000Z new']);
  });

  it('is only read from its last 32 KiB, in whole lines', async () => {
    writeFileSync(file, `${'x'.repeat(999)}\n`.repeat(100));
    const lengths = (await read()).map((line) => line.split(' ')[1]?.length);
    expect(lengths).to.deep.equal(Array.from({ length: 32 }, () => 500));
  });

  it('is reported if it cannot be read', async () => {
    const paths = [file, folder];
    expect(await readApplicationLogs(localMachine('db1'), logs, { paths, signal })).to.deep.equal(paths);
  });
});
