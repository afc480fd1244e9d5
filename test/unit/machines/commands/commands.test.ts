import { expect } from 'chai';
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { commandMachine } from '../../../../lab/machines/commands/client.ts';
import { encodeMessage } from '../../../../lab/machines/commands/protocol.ts';
import { createCommandRelay } from '../../../../lab/machines/commands/relay.ts';
import type { RemoteMachine } from '../../../../lab/machines/remote-machine.ts';
import { messageOf } from '../../../../lab/util/errors.ts';
import { waitFor } from '../../../../lab/util/time/wait.ts';

const program = fileURLToPath(new URL('../../../../lab/machines/commands/server.pl', import.meta.url));

describe('commands over a serial port', () => {
  let folder: string;
  let relay: ReturnType<typeof createCommandRelay>;
  let server: Server;
  let guest: ChildProcess | undefined;
  const machines: RemoteMachine[] = [];

  const boot = () => {
    // Each life of the program stands for one of the guest, whose port stays.
    const lives = 'for life in 1 2; do perl "$0" 3 & echo $! > "$1"; wait; done';
    guest = spawn('sh', ['-c', lives, program, join(folder, 'pid')], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
      detached: true,
    });
    relay.attachGuest(guest.stdio[3] as Socket);
  };
  const open = () => {
    const machine = commandMachine('nfs01', join(folder, 'commands'));
    machines.push(machine);
    return machine;
  };
  const booted = (machine: RemoteMachine) =>
    waitFor('the guest', async () => ({ done: true, value: await machine.exec('true') }), {
      timeoutMs: 8000,
      everyMs: 20,
    });

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lab-test-'));
    relay = createCommandRelay('nfs01', () => undefined);
    server = createServer(relay.attachClient).listen(join(folder, 'commands'));
  });
  afterEach(async () => {
    for (const machine of machines.splice(0)) machine.disconnect();
    if (guest?.pid !== undefined) process.kill(-guest.pid, 'SIGKILL');
    guest = undefined;
    server.close();
    await rm(folder, { recursive: true });
  });

  it('give output, errors and status', async () => {
    boot();
    const machine = open();
    await booted(machine);
    const result = await machine.exec('echo out; echo err >&2; exit 3', { allowFailure: true });
    expect(result).to.deep.equal({ stdout: 'out\n', stderr: 'err\n', status: 3 });
    expect((await machine.exec('kill -9 $$', { allowFailure: true })).status).to.equal(null);
  });

  it('read a long input, and write a long output beside others', async () => {
    boot();
    const machine = open();
    await booted(machine);
    const text = Buffer.alloc(5_000_000, 'abcdefg');
    await machine.upload(join(folder, 'it'), text, 0o600);
    expect((await machine.download(join(folder, 'it'))).equals(text)).to.equal(true);
    const large = machine.exec('head -c 20000000 /dev/zero | tr "\\0" x');
    expect((await open().exec('echo small')).stdout).to.equal('small\n');
    expect((await large).stdout.length).to.equal(20_000_000);
  });

  it('end even if the signal that a process is over gets lost', async () => {
    const deaf = 'sigprocmask(SIG_BLOCK, POSIX::SigSet->new(SIGCHLD)); exec "perl", @ARGV';
    guest = spawn('perl', ['-MPOSIX=:signal_h', '-e', deaf, program, '3'], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
      detached: true,
    });
    relay.attachGuest(guest.stdio[3] as Socket);
    const machine = open();
    await booted(machine);
    expect((await machine.exec('exit 3', { allowFailure: true, timeoutMs: 8000 })).status).to.equal(3);
  });

  it('stay open as long as a child of theirs holds the output, as with ssh', async () => {
    boot();
    const machine = open();
    await booted(machine);
    expect((await machine.exec('(sleep 0.3; echo late) & echo early')).stdout).to.equal('early\nlate\n');
  });

  it('answer in one piece if the guest does, however quickly the client reads', async () => {
    const pieces: number[] = [];
    const read = () => undefined;
    const port = new Duplex({ read, write: read });
    const client = new Duplex({
      read,
      writev: (chunks, done) => {
        pieces.push(chunks.length);
        done();
      },
    });
    relay.attachGuest(port);
    port.emit('data', encodeMessage('L', 5));
    relay.attachClient(client);
    client.emit('data', encodeMessage('S', 1));
    port.emit('data', Buffer.concat(['O', 'X', 'C'].map((kind) => encodeMessage(kind, 1))));
    await new Promise(setImmediate);
    expect(pieces).to.deep.equal([1, 3]);
  });

  it('fail while the guest boots', async () => {
    expect(await failure(open().exec('true'))).to.match(
      /^nfs01 is not accepting commands: it has not booted/,
    );
  });

  it('that a halted guest did not read are not run after its next boot', async () => {
    boot();
    const machine = open();
    await booted(machine);
    const pid = Number(readFileSync(join(folder, 'pid'), 'utf8'));
    process.kill(pid, 'SIGSTOP');
    const late = join(folder, 'late');
    expect(await failure(machine.exec(`touch ${late}`, { timeoutMs: 200 }))).to.match(/0\.2 s/);
    const lost = failure(machine.exec('true', { timeoutMs: 8000 }));
    process.kill(pid, 'SIGKILL');
    expect(await lost).to.match(/the connection was lost/);
    await booted(machine);
    expect(existsSync(late)).to.equal(false);
  });
});

function failure(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'no error',
    (error: unknown) => messageOf(error),
  );
}
