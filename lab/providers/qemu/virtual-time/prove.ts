import { once } from 'node:events';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { openGate } from '../../../machines/fabric/time/gate.ts';
import { HostError, messageOf } from '../../../util/errors.ts';
import { lastLines, runProgram } from '../../../util/programs/run-program.ts';
import { clockArguments, escapeCommas } from '../arguments.ts';
import { makePrivateFolder, runtimeRoot } from '../paths.ts';
import { qemuProgram } from '../../../machines/host/qemu-versions.ts';
import { gateEnvironment, gatePlugin, pluginFolder } from './plugin.ts';
import { diskSlot, probeFirmware, statusAt } from './probe-guest.ts';

/**
 * The highest version of QEMU's plugin API to try. Each QEMU release accepts a different range: 7.2 needs
 * version 1, and 10.0 needs 4.
 */
const newestVersion = 9;
/**
 * The plugin must delay the test guest's disk flush by `flushMs`: it must still be pending at 9 ms, and be
 * done at 12 ms.
 */
const flushMs = 10;
const lateMs = flushMs + 2;
const timeoutMs = 60_000;
/**
 * The libc functions that the plugin must intercept. Its report has a bit mask, `wrappers`, in which it sets
 * bit n once it has intercepted entry n.
 */
const interceptedCalls = ['ppoll', 'pthread_cond_wait', 'pthread_cond_timedwait', 'pthread_cond_signal'];

export interface WorkingPlugin {
  /** The version of QEMU's plugin API. */
  version: number;
  /** False if the flushes of this QEMU take no time, whatever `flushMs` is. */
  delaysFlushes: boolean;
}

type Outcome = Pick<WorkingPlugin, 'delaysFlushes'> | { why: string };

/**
 * Runs a tiny guest in virtual time, and checks that the plugin controls the guest's clock, QEMU's threads
 * and disk flushes. The plugin is called the gate, because it holds the guest at a given time until lab
 * releases it.
 * @param folder the folder that contains the plugin; only tests override it
 */
export async function testClockPlugin(folder?: string): Promise<WorkingPlugin | { why: string }> {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    return { why: `there is no plugin for ${process.platform} on ${process.arch}` };
  try {
    const plugin = folder ?? (await pluginFolder());
    for (let version = 1; ; version++) {
      const outcome = await runTestGuest(plugin, version);
      if (!('why' in outcome)) return { version, ...outcome };
      if (version === newestVersion || !/version \d/i.test(outcome.why)) return outcome;
    }
  } catch (error) {
    if (error instanceof HostError) return { why: error.message };
    throw error;
  }
}

async function runTestGuest(plugin: string, version: number): Promise<Outcome> {
  await makePrivateFolder(runtimeRoot());
  await using cleanup = new AsyncDisposableStack();
  const work = cleanup.use(await mkdtempDisposable(join(runtimeRoot(), 'probe-'))).path;
  const server = createServer();
  cleanup.defer(() => void server.close());
  const stopQemu = new AbortController();
  await writeFile(join(work, 'firmware'), probeFirmware());
  await writeFile(join(work, 'disk'), Buffer.alloc(4096));
  await once(server.listen(join(work, 'gate')), 'listening');
  // The plugin also needs LD_PRELOAD. That must not apply to setpriv(1), which `runProgram` starts first,
  // so set it with env(1).
  const environment = Object.entries(gateEnvironment(version)).map(([name, value]) => `${name}=${value}`);
  const whyQemuEnded = runProgram('env', [...environment, qemuProgram(), ...probeArguments(work)], {
    cwd: plugin,
    timeoutMs,
    signal: stopQemu.signal,
    endWith: 'TERM',
    graceMs: 500,
  }).then(
    ({ timedOut, stderr }) =>
      timedOut
        ? 'a test guest hangs with the plugin'
        : `QEMU exits when run with the plugin: ${lastLines(stderr, 1)}`,
    messageOf,
  );
  cleanup.defer(async () => {
    stopQemu.abort();
    await whyQemuEnded;
  });
  const checked = once(server, 'connection').then(([socket]) => checkTestGuest(socket as Socket, work));
  const ended = whyQemuEnded.then((why) => ({ why }));
  return await Promise.race([ended, checked.catch(() => ended)]);
}

function probeArguments(work: string): string[] {
  const at = (name: string): string => escapeCommas(join(work, name));
  return [
    ...['-machine', 'pc,memory-backend=memory', '-accel', 'tcg,thread=single', '-m', '2'],
    ...['-object', `memory-backend-file,id=memory,size=2M,share=on,mem-path=${at('memory')}`],
    ...['-nodefaults', '-no-user-config', '-display', 'none', '-bios', join(work, 'firmware')],
    ...['-blockdev', `driver=file,node-name=disk,filename=${at('disk')},cache.no-flush=on`],
    ...['-device', `virtio-blk-pci,drive=disk,addr=${diskSlot},ioeventfd=off`],
    ...clockArguments(1000),
    ...['-plugin', `file=${gatePlugin},socket=${at('gate')},flush-ns=${flushMs * 1e6}`],
  ];
}

async function checkTestGuest(socket: Socket, work: string): Promise<Outcome> {
  const gate = await new Promise<ReturnType<typeof openGate>>((resolve, reject) => {
    const opened = openGate('the test guest', socket, {
      onReport: ({ state }) => {
        if (state === 'at gate') resolve(opened);
      },
      onEnd: () => {
        reject(new Error('QEMU has ended'));
      },
    });
  });
  const runUntil = async (ms: number) => {
    const report = await gate.ask('run', ms * 1e6);
    const memory = await readFile(join(work, 'memory'));
    // The disk sets a request's status byte to 0 when the request has succeeded.
    return { ...report, isWritten: memory[statusAt.write] === 0, isFlushed: memory[statusAt.flush] === 0 };
  };
  // Let the guest start. It requests the flush after about 1 ms.
  await runUntil(1);
  const early = await runUntil(flushMs - 1);
  const late = await runUntil(lateMs);
  const bypassed = interceptedCalls.filter((_, bit) => ((late.wrappers ?? 0) & (1 << bit)) === 0);
  if (bypassed.length > 0) return { why: `QEMU bypasses the plugin when it calls ${bypassed.join(', ')}` };
  if (late.nowNs !== lateMs * 1e6)
    return { why: `a test guest stopped at ${late.nowNs / 1e6} ms, not at ${lateMs} ms` };
  if (!early.isWritten || !late.isFlushed) return { why: 'the disk of a test guest does not answer in time' };
  return { delaysFlushes: !early.isFlushed };
}
