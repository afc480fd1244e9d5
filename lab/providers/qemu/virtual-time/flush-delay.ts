import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { qemuVersion } from '../../../machines/host/qemu-versions.ts';
import { HostError } from '../../../util/errors.ts';
import type { Progress } from '../../../util/progress.ts';
import { readJson } from '../../../util/input/strict-schema.ts';
import { cacheDirectory, makePrivateFolder } from '../paths.ts';
import { defaultHardware } from './hardware.ts';
import { testClockPlugin } from './prove.ts';

/*
 * The plugin delays flushes by replacing a function of QEMU. Link-time optimisation inlines that function,
 * and flushes then take no time. Everything else in virtual time still works.
 */

/** The last build of QEMU that was found to delay flushes. */
const Proven = z.strictObject({ qemu: z.string() });

/**
 * Returns whether the plugin can delay the flushes of this host's QEMU; undefined if it does not work at all.
 */
export async function canDelayFlushes(): Promise<boolean | undefined> {
  const file = join(cacheDirectory(), 'delays-flushes.json');
  const { build: qemu } = await qemuVersion();
  if ((await readJson(file, Proven))?.qemu === qemu) return true;
  const plugin = await testClockPlugin();
  if ('why' in plugin) return undefined;
  if (plugin.delaysFlushes) {
    await makePrivateFolder(cacheDirectory());
    await writeFile(file, JSON.stringify({ qemu }));
  }
  return plugin.delaysFlushes;
}

/**
 * Returns the `flushMs` for a QEMU that cannot delay flushes, which is 0, and reports that.
 * @param askedMs the value that the user has set, if any
 * @throws HostError if the user has asked for a delay
 */
export function withoutFlushDelay(askedMs: number | undefined, progress: Progress): number {
  if (askedMs === undefined)
    progress.note(
      `this QEMU cannot delay disk flushes, so they take 0 ms instead of ${defaultHardware.flushMs} ms`,
    );
  else if (askedMs > 0)
    throw new HostError(
      `this QEMU cannot delay disk flushes, so it cannot run with flushMs ${askedMs}`,
      "use a QEMU that was built without link-time optimisation, such as Debian's; for new runs, you can also set virtualTime.flushMs to 0 in lab.yaml",
    );
  return 0;
}

/**
 * Returns the `flushMs` with which a frozen cluster can be restored. It may have been frozen with another
 * build of the same QEMU.
 * @param flushMs the value that the cluster would get
 * @param askedMs the value that the user has set for this command, if any
 */
export async function restorableFlushMs(
  flushMs: number,
  askedMs: number | undefined,
  progress: Progress,
): Promise<number> {
  if (flushMs === 0 || (await canDelayFlushes()) !== false) return flushMs;
  // A cluster remembers a value that the user set earlier.
  const rememberedMs = flushMs === defaultHardware.flushMs ? undefined : flushMs;
  return withoutFlushDelay(askedMs ?? rememberedMs, progress);
}
