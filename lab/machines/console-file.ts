import { open, stat } from 'node:fs/promises';

/** A console can be written to for days, so only this much of its end is read. */
const tailBytes = 200_000;

/** Returns the current size of a console log; 0 if the file does not exist. */
export async function consoleBytes(file: string): Promise<number> {
  return (await stat(file).catch(() => undefined))?.size ?? 0;
}

/**
 * Returns the last lines of a console log, ignoring its first `fromByte` bytes. A file shorter than
 * `fromByte` has been truncated since, and is read from the beginning.
 */
export async function lastConsoleLines(file: string, lines: number, fromByte = 0): Promise<string> {
  await using handle = await open(file).catch(() => undefined);
  if (handle === undefined) return '';
  const { size } = await handle.stat();
  const from = Math.max(fromByte > size ? 0 : fromByte, size - tailBytes);
  const buffer = Buffer.alloc(size - from);
  const { bytesRead } = await handle.read(buffer, 0, buffer.length, from);
  return buffer.toString('utf8', 0, bytesRead).trimEnd().split('\n').slice(-lines).join('\n');
}
