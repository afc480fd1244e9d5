// bin/dependencies.js uses this file before any npm package is installed, so it must import none.
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { open, readFile, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { HostError, LabError, hostFailure } from '../errors.ts';
import { placeInWords, samePlace, thisPlace, type ProcessPlace } from './process-place.ts';
import { checkLiveness, openLivenessSocket } from './sign-of-life.ts';
import { hostClock } from '../time/lab-clock.ts';
import { pause } from '../time/wait.ts';
import { processStat, type ProcessStat } from '../programs/process-stat.ts';

export interface Lock extends AsyncDisposable {
  release(): Promise<void>;
}

interface Holder {
  /** Describes the process for messages, e.g. `process 12` or `process 12 in another container`. */
  process: string;
  purpose: string;
  hint: string;
}

/** What the name of a claim file says about the process that made it. */
interface Claim {
  file: string;
  pid: number;
  startTime: string;
  /** Its host, boot and PID namespace. Undefined on systems without PID namespaces. */
  place: ProcessPlace | undefined;
  /**
   * The socket on which the process listens while it is alive. Checked instead of the pid across containers
   * and on Windows.
   */
  socket: string;
}

/**
 * Takes a lock. Each process that wants the lock creates a claim file next to `file`, named after its pid,
 * start time and place (host, boot and PID namespace). It holds the lock if no other claim belongs to a
 * running process; otherwise it removes its claim. So at most one process gets the lock, and neither a killed
 * process nor a reused pid blocks it. Claim names are unique, so any process can safely delete the claim of a
 * process that has ended.
 * @param purpose what the holder is doing; shown in the error message of other processes
 * @throws HostError naming the holder, if the lock is still taken after waitMs (default 400)
 */
export async function holdLock(
  file: string,
  purpose: string,
  { what = file, waitMs = 400, signal }: { what?: string; waitMs?: number; signal?: AbortSignal } = {},
): Promise<Lock> {
  const mine = await newClaim(file);
  const deadline = performance.now() + waitMs;
  for (;;) {
    const taken = await tryToHold(file, mine, purpose);
    if ('release' in taken) return taken;
    if (performance.now() >= deadline)
      throw new HostError(`${what} is in use by ${taken.process} (${taken.purpose})`, taken.hint);
    // Two processes that see each other both give up their claim; a random pause keeps them from colliding
    // again.
    await pause((waitMs > 1000 ? 200 : 20) * (1 + Math.random()), signal, hostClock);
  }
}

/** What the holder of a lock is doing; undefined if the lock is free. */
export async function lockPurpose(file: string): Promise<string | undefined> {
  const holder = await livingHolder(file, await thisPlace()).catch(() => undefined);
  return holder === undefined ? undefined : `${holder.purpose} (${holder.process})`;
}

async function newClaim(file: string): Promise<Claim> {
  const here = await thisPlace();
  const { startTime = '' } = (await readProcess('self')) ?? {};
  const id = randomBytes(4).toString('hex');
  const place = here === undefined ? '' : `-${here.host}-${here.boot}-${here.pids}`;
  return {
    file: `${file}.${process.pid}-${startTime}-${id}${place}`,
    pid: process.pid,
    startTime,
    place: here,
    socket: socketOf(file, id),
  };
}

/** Tries once to take the lock. Returns the lock, or else the process that holds it. */
async function tryToHold(file: string, mine: Claim, purpose: string): Promise<Lock | Holder> {
  let closeSocket: (() => Promise<void>) | undefined;
  const release = async (): Promise<void> => {
    await rm(mine.file, { force: true });
    await closeSocket?.();
  };
  try {
    const holder = await livingHolder(file, mine.place, mine);
    if (holder !== undefined) return holder;
    // Create the socket before the claim: other containers cannot tell whether the owner of a claim without a
    // socket has ended.
    if (mine.place !== undefined || process.platform === 'win32')
      closeSocket = await openLivenessSocket(mine.socket);
    await writeClaim(mine.file, purpose);
    const rival = await livingHolder(file, mine.place, mine);
    if (rival === undefined) return { release, [Symbol.asyncDispose]: release };
    await release();
    return rival;
  } catch (error) {
    await release().catch(() => undefined);
    if (error instanceof LabError) throw error;
    throw hostFailure(`cannot take the lock ${file}`, error);
  }
}

/**
 * Creates the claim file. Write errors are ignored, because locking needs only the file name; so `lab prune`
 * works on a full disk.
 */
async function writeClaim(file: string, purpose: string): Promise<void> {
  await using claim = await open(file, 'wx', 0o600);
  await claim.writeFile(purpose).catch(() => undefined);
}

/**
 * Returns the first running process with a claim other than `mine`. Deletes the stale claims and sockets of
 * ended processes.
 */
async function livingHolder(file: string, here?: ProcessPlace, mine?: Claim): Promise<Holder | undefined> {
  const entries = await readdir(dirname(file));
  const claims = entries.flatMap((entry) => parseClaim(file, entry) ?? []);
  for (const socket of socketsOf(file, entries))
    if (!claims.some((claim) => claim.socket === socket) && (await checkLiveness(socket)) === 'ended')
      await rm(socket, { force: true });
  for (const claim of claims) {
    if (claim.socket === mine?.socket) continue;
    const state = await stateOf(claim, here);
    if (state !== 'ended') return await describeHolder(claim, here, state);
    await rm(claim.file, { force: true });
    await rm(claim.socket, { force: true });
  }
  return undefined;
}

function parseClaim(file: string, entry: string): Claim | undefined {
  const prefix = `${basename(file)}.`;
  if (!entry.startsWith(prefix)) return undefined;
  const [, pid, startTime = '', id = '', host, boot, pids] =
    /^(\d+)-(\d*)-([0-9a-f]{8})(?:-([0-9a-f]{8})-([0-9a-f]{8})-(\d+))?$/.exec(entry.slice(prefix.length)) ??
    [];
  if (pid === undefined) return undefined;
  return {
    file: join(dirname(file), entry),
    pid: Number(pid),
    startTime,
    place: host === undefined || boot === undefined || pids === undefined ? undefined : { host, boot, pids },
    socket: socketOf(file, id),
  };
}

function socketOf(file: string, id: string): string {
  return `${file}.${id}.alive`;
}

function socketsOf(file: string, entries: readonly string[]): string[] {
  const prefix = `${basename(file)}.`;
  return entries
    .filter((entry) => entry.startsWith(prefix) && /^[0-9a-f]{8}\.alive$/.test(entry.slice(prefix.length)))
    .map((entry) => join(dirname(file), entry));
}

/**
 * Checks whether the process that made a claim is still running. Returns `unknown` if, e.g., it is on another
 * host.
 */
async function stateOf(
  { pid, startTime, place, socket }: Claim,
  here: ProcessPlace | undefined,
): Promise<'alive' | 'ended' | 'unknown'> {
  // Use the socket on Windows, which reuses pids quickly and takes seconds to report when a process started.
  if (process.platform === 'win32' && place === undefined) return await checkLiveness(socket);
  if (place === undefined || here === undefined || samePlace(place, here))
    return (await isAlive(pid, startTime)) ? 'alive' : 'ended';
  if (place.boot === here.boot) return await checkLiveness(socket);
  // The boot id differs. On the same host that means a reboot, so the process has ended. Another host cannot
  // be checked.
  return place.host === here.host ? 'ended' : 'unknown';
}

async function describeHolder(
  { file, pid, place }: Claim,
  here: ProcessPlace | undefined,
  state: 'alive' | 'unknown',
): Promise<Holder> {
  const purpose = await readFile(file, 'utf8').catch(() => '');
  const where = place && here && !samePlace(place, here) ? ` ${placeInWords(place, here)}` : '';
  return {
    process: `process ${pid}${where}`,
    purpose: purpose === '' ? 'acquiring the lock' : purpose,
    hint:
      state === 'alive'
        ? 'wait until it has finished, or stop that process'
        : `wait until it has finished; if it was killed, delete ${file}`,
  };
}

async function isAlive(pid: number, startTime: string): Promise<boolean> {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  const now = await readProcess(pid);
  if (now === undefined) return true; // E.g. /proc hides the processes of other users.
  return !now.hasExited && (startTime === '' || now.startTime === startTime);
}

/** macOS has no /proc. There, the start time consists of the digits of the date that ps(1) prints. */
async function readProcess(
  pid: number | 'self',
): Promise<Pick<ProcessStat, 'hasExited' | 'startTime'> | undefined> {
  if (process.platform !== 'darwin') return processStat(pid);
  const args = ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid === 'self' ? process.pid : pid)];
  const options = { env: { LC_ALL: 'C', TZ: 'UTC' }, timeout: 5000 };
  const { stdout } = await promisify(execFile)('/bin/ps', args, options).catch(() => ({ stdout: '' }));
  if (stdout.trim() === '') return undefined;
  return { hasExited: /^\s*[ZX]/.test(stdout), startTime: stdout.replaceAll(/\D/g, '') };
}
