import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect } from 'chai';
import { execa } from 'execa';
import { judge } from '../../../../lab/check.ts';
import { ownClientWorks } from '../../../../lab/checks/own-client-works.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { hostClock } from '../../../../lab/util/time/lab-clock.ts';
import { waitFor } from '../../../../lab/util/time/wait.ts';
import { applicationsOf } from '../../../../lab/run/writers/applications.ts';
import { readClientFiles } from '../../../../lab/run/writers/client-files.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, fakeTopology } from '../../../fakes/lab.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const { signal } = new AbortController();
let root: string;

/** The applications of a lab whose only client is this host, with a folder in place of the client's. */
function applications(given: Settings) {
  const local = (text: string) => text.replaceAll('/var/lib/lab', root);
  const { lab, machine } = fakeLab(async (_node, command) =>
    command.includes('drop_caches') ? {} : { stdout: (await execa('sh', ['-c', local(command)])).stdout },
  );
  const client = machine('sv01');
  const nowMs = hostClock.nowMs();
  client.monotonicClock.add({
    sentMs: nowMs,
    receivedMs: nowMs,
    guestMs: Number(process.hrtime.bigint()) / 1e6,
  });
  client.upload = (path, content, mode) => writeFile(local(path), content, { mode });
  client.stream = (command, onLine) => {
    const child = spawn('sh', ['-c', local(command)], { stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.on('error', () => undefined);
    createInterface(child.stdout).on('line', (line) => {
      onLine(line, hostClock.nowMs());
    });
    const ended = new Promise<number | null>((resolve) => child.on('close', resolve));
    return Promise.resolve({
      ended,
      write: (text) => child.stdin.write(text),
      stop: () => (child.stdin.end(), ended),
    });
  };
  const settings = resolveSettings(heartbeatSarge, given);
  const workload = { kind: 'nfs-append' as const, directory: root, intervalMs: 100 };
  const services = () => [{ ...heartbeatSarge.services(settings)[0], workload }] as const;
  const topology = { ...fakeTopology, nodes: fakeTopology.nodes.slice(0, 1) };
  return {
    settings,
    running: applicationsOf({ ...lab, topology }, { ...heartbeatSarge, services }, settings, nowMs),
  };
}

const until = (holds: () => boolean) =>
  waitFor(
    'the calls',
    () => Promise.resolve(holds() ? { done: true, value: 0 } : { done: false, state: '' }),
    {
      timeoutMs: 30_000,
      everyMs: 10,
    },
  );

/** Returns a command that runs these lines. Reports hide the words of a command, but not those of its files. */
function script(name: string, lines: string): string {
  writeFileSync(join(root, name), lines);
  return `. ${join(root, name)}`;
}

/** Runs a client until it has ended, or begun a call after five successes, and judges it. */
async function judged(command: string, more: Settings = {}) {
  const all = { 'client.command': `touch began-$LAB_CALL; ${command}`, 'client.intervalMs': 10, ...more };
  const { settings, running } = applications(all);
  await running.start(signal);
  const hasBegun = () => existsSync(join(root, 'client', 'began-5'));
  await until(() =>
    running.writers.some(({ ended, acknowledged }) => ended || (acknowledged >= 5 && hasBegun())),
  );
  await running.conclude(true, signal);
  const [result] = judge(exampleRecord({ settings, applications: await running.stop() }), [ownClientWorks]);
  return `${result?.verdict}: ${result?.message.replace(/\d+ calls|\d+\.\d s/g, 'N')}`;
}

describe('an application on the clients', function () {
  this.timeout(60_000);
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'lab-application-'))));
  afterEach(() => {
    rmSync(root, { recursive: true });
  });

  it('is not blamed if the program that calls it dies', async () => {
    const error = await failureOf(judged('[ $LAB_CALL != 3 ] || kill $(cut -d" " -f4 /proc/$PPID/stat)'));
    expect(error.message).to.include('makes the calls on sv01 ended unexpectedly');
  });

  it('gets its files and its environment, and is verified with the numbers of its successes', async () => {
    writeFileSync(
      join(root, 'my call'),
      '\uFEFF#!/bin/sh\r\n[ $LAB_CALL != 2 ] && echo $LAB_CALL >>done\r\n',
    );
    const told = await judged(
      'echo "$LAB_CLIENT $LAB_ADDRESS $LAB_PORT $LAB_DIRECTORY" >seen; [ -d "$LAB_MOUNT" ] && "./my call"',
      {
        'client.files': join(root, 'my call'),
        'client.verify': 'cmp done "$LAB_SUCCEEDED"',
        'client.mayFail': true,
      },
    );
    expect(told).to.equal(
      'pass: your client failed in 1 of N; call 2 on sv01 ended with status 1; it went up to N without a success (sv01); its data is correct',
    );
    expect(readFileSync(join(root, 'client', 'seen'), 'utf8')).to.equal(`sv01 192.168.33.20 2049 ${root}\n`);
  });

  for (const [what, command, more, told] of [
    [
      'one failed call',
      'echo noise; [ $LAB_CALL != 3 ] || { echo "disk I/O error" >&2; exit 10; }',
      {},
      'fail: your client failed in 1 of N; call 3 on sv01 ended with status 10: "disk I/O error"; it went up to N without a success (sv01); its data was not checked (client.verify)',
    ],
    [
      'a wrong checksum',
      ':',
      { 'client.verify': 'echo "checksum 1, not 2"; exit 1' },
      'fail: client.verify on sv01 ended with status 1: "checksum 1, not 2"; your client went up to N without a success (sv01), and none of N failed',
    ],
    [
      'a check that cannot run',
      ':',
      { 'client.verify': 'exec 2>&-; ./missing' },
      'unknown: client.verify on sv01 ended with status 127; your client went up to N without a success (sv01), and none of N failed',
    ],
    [
      'a flood of output',
      '[ $LAB_CALL != 3 ] || yes again',
      { 'client.mayFail': true },
      /^unknown: your client could not be measured: call 3 on sv01 printed more than 1 MiB, and was stopped: ".*again/,
    ],
    [
      'a call that hangs',
      '[ $LAB_CALL != 5 ] || { echo waiting >&2; sleep 100; }',
      { 'client.wait': 3, 'client.mayFail': true },
      'fail: your client did not recover on sv01: call 5 did not end: "waiting"; it went at least N without a success (sv01), and none of N failed; its data was not checked (client.verify)',
    ],
  ] as const)
    it(`reports ${what}`, async () => {
      const verify = 'client.verify' in more && { 'client.verify': script('v', more['client.verify']) };
      const said = await judged(script('c', command), { ...more, ...verify });
      if (typeof told === 'string') expect(said).to.equal(told);
      else expect(said).to.match(told);
    });

  for (const [command, why] of [
    ['echo no such table >&2; exit 3', 'call 0 ended with status 3: "no such table"'],
    ['yes', 'call 0 printed more than 1 MiB, and was stopped: "y"'],
  ] as const)
    it(`ends the run before any fault if it never succeeds: ${command}`, async () => {
      const { running } = applications({ 'client.command': script('c', command), 'client.intervalMs': 10 });
      expect((await failureOf(running.start(signal))).message).to.equal(
        `your client never succeeded on sv01, although nothing was broken: ${why}`,
      );
    });

  it('runs whole, but is quoted without its hidden words', async () => {
    const login = 'echo sesame >seen; [ $LAB_CALL != 3 ] || ls /sesame';
    const said = await judged(login, { 'client.verify': 'cat /barley' });
    expect(readFileSync(join(root, 'client', 'seen'), 'utf8')).to.equal('sesame\n');
    expect(said)
      .to.contain('cat: /…: No such file')
      .and.not.match(/sesame|barley/);
  });

  it('leaves no process of a call behind', async () => {
    await judged('sleep 100 & echo $! >>started');
    const isAlive = (pid: string) => {
      try {
        return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
      } catch {
        return false;
      }
    };
    const started = readFileSync(join(root, 'client', 'started'), 'utf8')
      .trim()
      .split('\n');
    expect(started).to.have.length.above(4);
    await until(() => !started.some(isAlive));
  });

  for (const [load, size] of [
    ['stream', () => statSync(join(root, 'load-sv01.stream')).size],
    ['files', () => 4096 * readdirSync(join(root, 'load-sv01')).length],
  ] as const)
    it(`writes as much as it reports, as the load ${load}`, async () => {
      const { running } = applications({ load, 'load.rate': 100_000 });
      await running.start(signal);
      await running.untilMidWrite(signal);
      const [{ bytes, samples } = expect.fail()] = await running.stop();
      expect([bytes, ...new Set(samples.error)]).to.deep.equal([size(), null]);
    });

  it('refuses files that are missing, too many, or a loop of links', async () => {
    mkdirSync(join(root, 'loop'));
    await execa('ln', ['-s', '.', join(root, 'loop', 'again')]);
    writeFileSync(join(root, 'large'), Buffer.alloc(17 * 2 ** 20));
    for (const [files, message] of [
      ['gone', /cannot read .*gone.*ENOENT/],
      ['large', /more than 200 files and folders or 16 MiB/],
      ['loop', /ELOOP|more than 200/],
    ] as const)
      expect((await failureOf(readClientFiles({ 'client.files': files }, root))).message).to.match(message);
  });
});
