import { dirname } from 'node:path';
import type { Box } from '../../machines/platforms/box.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import type { Progress } from '../../util/progress.ts';
import { ensureBox } from './box/ensure-box.ts';
import { vagrant } from './command.ts';

/** Packs the system image of the platform as a box, and adds it to Vagrant's boxes. */
export async function ownBox(
  platform: Platform,
  provider: 'virtualbox' | 'libvirt',
  progress: Progress,
  signal: AbortSignal,
  packages?: PackageSource,
): Promise<Box> {
  const { file, name } = await ensureBox(platform, provider, progress, signal, packages);
  const options = { cwd: dirname(file), progress, signal };
  const messages = await vagrant(['box', 'list'], { ...options, timeoutMs: 60_000 });
  if (!hasBox(messages, name, provider))
    await progress.step(`hand the box ${name} to Vagrant`, (inner) =>
      vagrant(['box', 'add', '--name', name, '--provider', provider, file], {
        ...options,
        progress: inner,
        timeoutMs: 10 * 60_000,
      }),
    );
  return { name };
}

/** `vagrant box list` prints a message box-name for each box, followed by its box-provider. */
export function hasBox(
  messages: readonly { type: string; data: readonly string[] }[],
  name: string,
  provider: string,
): boolean {
  let current = '';
  for (const { type, data } of messages) {
    if (type === 'box-name') current = data[0] ?? '';
    if (type === 'box-provider' && current === name && data[0]?.startsWith(provider) === true) return true;
  }
  return false;
}
