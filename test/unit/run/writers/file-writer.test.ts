import { execFileSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { formatRecord, parseRecords } from '../../../../lab/run/writers/written-records.ts';
import { clientProgram } from '../../../../lab/run/writers/client-program.ts';
import { parseSample } from '../../../../lab/run/writers/writer.ts';
import { eventually } from '../../../fakes/failure.ts';
import { startProgram, type WriterProcess } from '../../../fixtures/writer.ts';

const intervalMs = 10;
/** Not the folder for temporary files: that may be in memory, where there is no O_DIRECT. */
const here = fileURLToPath(new URL('.', import.meta.url));

describe('the writer program', () => {
  let folder: string;
  const running: ChildProcess[] = [];
  beforeEach(() => {
    folder = mkdtempSync(join(here, '.file-writer-'));
  });
  afterEach(() => {
    for (const child of running.splice(0)) child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });

  function start(path: string, { lifetime = 60, allocated = 0 } = {}): WriterProcess {
    const writer = startProgram('file-writer', [
      'sv01',
      path,
      String(intervalMs),
      String(lifetime),
      '0',
      String(allocated),
    ]);
    running.push(writer.child);
    return writer;
  }

  function expectGrid(samples: WriterProcess['samples']): void {
    const [first] = samples;
    if (first === undefined) throw new Error('no samples');
    for (const [n, sample] of samples.entries()) {
      expect(sample.sequence).to.equal(n);
      expect(sample.dueMs - first.dueMs).to.be.closeTo(n * intervalMs, 0.01);
      expect(sample.startMs).to.be.at.least(sample.dueMs - 0.01);
      expect(sample.endMs).to.be.at.least(sample.startMs);
    }
  }

  it('writes the records of the ledger in order, and ends with its input', async () => {
    const path = join(folder, 'records');
    const writer = start(path);
    await eventually('ten operations', () => writer.samples.length >= 10);
    expect(await writer.stop()).to.equal(0);
    const found = parseRecords(readFileSync(path, 'latin1')).filter(({ crc }) => crc !== null);
    expect(found.map(({ sequence }) => sequence)).to.include.ordered.members(
      writer.samples.map(({ sequence }) => sequence),
    );
    expect(writer.samples.every((sample) => sample.error === null)).to.equal(true);
    expectGrid(writer.samples);
  });

  it('puts each record into a sector of its own, which it has allocated before', async () => {
    const path = join(folder, 'records');
    const writer = start(path, { allocated: 4096 });
    await eventually('ten operations', () => writer.samples.length >= 10);
    await writer.stop();
    const text = readFileSync(path, 'latin1');
    for (const { sequence } of writer.samples)
      expect(text.slice(512 * sequence, 512 * (sequence + 1))).to.equal(
        formatRecord('sv01', sequence).padEnd(512, '\n'),
      );
    expect(statSync(path).size).to.equal(4096 * 512);
  });

  it('writes past the cache, and does not put back records that have disappeared', async () => {
    const path = join(folder, 'records');
    const writer = start(path);
    await eventually('five operations', () => writer.samples.length >= 5);
    const files = `/proc/${String(writer.child.pid)}`;
    const fd = readdirSync(`${files}/fd`).find((each) => readlinkSync(`${files}/fd/${each}`) === path);
    const flags = /^flags:\s+(\d+)/m.exec(readFileSync(`${files}/fdinfo/${String(fd)}`, 'utf8'))?.[1];
    const wanted = constants.O_DIRECT | constants.O_DSYNC;
    expect(parseInt(flags ?? '', 8) & wanted).to.equal(wanted);
    truncateSync(path);
    await eventually('a further record', () => statSync(path).size > 0);
    await writer.stop();
    expect(parseRecords(readFileSync(path, 'latin1'))[0]?.sequence).to.be.at.least(5);
  });

  it('keeps its buffer aligned when it fills it, as some disks and kernels demand', () => {
    const program = readFileSync(
      new URL('../../../../lab/run/writers/file-writer.pl', import.meta.url),
      'utf8',
    );
    const setUp = program.slice(0, program.indexOf('my $file;'));
    const address = 'unpack("J", pack "p", $buffer) + $shift';
    const test = `${setUp} substr $buffer, $shift, 4, "lab1"; print ((${address}) % 512)`;
    expect(execFileSync('perl', ['-e', test]).toString()).to.equal('0');
  });

  it('keeps to its schedule through a stop of 300 ms and makes up for what it missed', async () => {
    const writer = start(join(folder, 'records'));
    await eventually('some operations', () => writer.samples.length >= 5);
    writer.child.kill('SIGSTOP');
    const stoppedAt = writer.samples.length;
    await new Promise((resolve) => setTimeout(resolve, 300));
    writer.child.kill('SIGCONT');
    await eventually('all that was due', () => writer.samples.length >= stoppedAt + 40);
    await writer.stop();
    expectGrid(writer.samples);
    const latest = Math.max(...writer.samples.map((sample) => sample.startMs - sample.dueMs));
    expect(latest).to.be.within(200, 8000);
  });

  it('waits in the operation that blocks, and tells how long it took', async () => {
    const path = join(folder, 'fifo');
    execFileSync('mkfifo', [path]);
    const writer = start(path);
    // open(2) waits for a reader of the pipe.
    const isWaiting = () => readFileSync(`/proc/${String(writer.child.pid)}/stat`, 'utf8').includes(') S ');
    await eventually('the writer waits', isWaiting);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(writer.samples).to.have.length(0);
    const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    try {
      await eventually('the operations go on', () => writer.samples.length >= 12);
      await writer.stop();
    } finally {
      closeSync(pipe);
    }
    const [blocked] = writer.samples;
    expect((blocked?.endMs ?? 0) - (blocked?.startMs ?? 0)).to.be.within(100, 8000);
    // A pipe cannot be opened with O_DIRECT, so no operation counts as acknowledged.
    expect(new Set(writer.samples.map((sample) => sample.error))).to.deep.equal(new Set(['EINVAL']));
    expectGrid(writer.samples);
  });

  const refusals: [string, () => string, string][] = [
    ['a file that cannot be written past the cache', () => '/proc/self/comm', 'EINVAL'],
    ['a folder that is not there', () => join(folder, 'none', 'records'), 'ENOENT'],
    [
      'a folder in place of the file',
      () => {
        mkdirSync(join(folder, 'records'));
        return join(folder, 'records');
      },
      'EISDIR',
    ],
    ['a path through a file', () => '/dev/null/records', 'ENOTDIR'],
  ];
  for (const [what, path, errno] of refusals)
    it(`goes on after ${errno} from ${what}`, async () => {
      const writer = start(path());
      await eventually('several operations', () => writer.samples.length >= 3);
      expect(await writer.stop()).to.equal(0);
      expect(new Set(writer.samples.map((sample) => sample.error))).to.deep.equal(new Set([errno]));
    });

  it('calls every errno by its name', () => {
    const names = /my %name;[\s\S]*?\n(?=sub now)/.exec(clientProgram('file-writer'))?.[0] ?? '';
    const program = `use Errno; ${names} print join ',', map { $name{$_} } 1, 5, 13, 28, 30, 110, 116`;
    expect(execFileSync('perl', ['-e', program]).toString()).to.equal(
      'EPERM,EIO,EACCES,ENOSPC,EROFS,ETIMEDOUT,ESTALE',
    );
  });

  it('ends by itself when its life is over', async () => {
    const writer = start(join(folder, 'records'), { lifetime: 0.1 });
    const [status] = (await once(writer.child, 'exit')) as [number | null];
    expect(status).to.equal(0);
    expect(writer.samples.length).to.be.within(1, 11);
  });

  it('ends when nobody reads what it tells', async () => {
    const writer = start(join(folder, 'records'));
    await eventually('it runs', () => writer.samples.length > 0);
    const exit = once(writer.child, 'exit');
    writer.child.stdout.destroy();
    await exit;
  });
});

describe('parseSample', () => {
  it('reads what the writer prints', () => {
    expect(parseSample('S 12 1200.000 1200.100 1201.500 -')).to.deep.equal({
      sequence: 12,
      dueMs: 1200,
      startMs: 1200.1,
      endMs: 1201.5,
      error: null,
    });
    expect(parseSample('S 1 1.0 1.0 2.0 EIO')?.error).to.equal('EIO');
    expect(parseSample('S 1 1.0 1.0 2.0 HTTP503')?.error).to.equal('HTTP503');
  });

  const garbage = [
    '',
    'S',
    'S 1 1.0 1.0 2.0',
    'S -1 1.0 1.0 2.0 -',
    'S 1 1.0 1.0 nan -',
    'S 1 1.0 1.0 2.0 eio',
    'S 1 1.0 1.0 2.0 HTTP 503',
    'S 1 1.0 1.0 2.0 - -',
    'S 1 1.0 1.0 2.0 EIO\n',
    ' S 1 1.0 1.0 2.0 -',
    'Killed',
  ];
  for (const line of garbage)
    it(`refuses ${JSON.stringify(line)}`, () => {
      expect(parseSample(line)).to.equal(undefined);
    });
});
