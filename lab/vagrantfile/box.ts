import { baseBox } from '../machines/platforms/platform.ts';
import type { VagrantfileRequest } from './request.ts';
import { hashComment, rubyString } from './ruby.ts';

/** Long enough for emulated machines, which take minutes to boot. */
export const defaultBootTimeoutSeconds = 600;

/** Returns the lines that say which version of a box to use, and where to get it. */
export function boxSource({ box: { version, url, checksum } }: VagrantfileRequest): string[] {
  const settings = {
    version,
    url,
    download_checksum_type: checksum?.type,
    download_checksum: checksum?.value,
  };
  return Object.entries(settings).flatMap(([name, value]) =>
    value === undefined ? [] : [`config.vm.box_${name} = ${rubyString(value)}`],
  );
}

/**
 * Returns the lines that build the base box from Debian's cloud image; no lines if the request names a
 * different box.
 */
export function baseBoxLines({ box, platform, options }: VagrantfileRequest): string[] {
  if (box.name !== baseBox(platform)?.name || box.url !== undefined) return [];
  const release = `system: ${rubyString(platform.name)}, suite: ${rubyString(platform.image?.suite ?? '')}`;
  return [
    ...hashComment('The first "vagrant up" on a host makes this box from Debian\'s cloud image.'),
    ...Object.entries(options?.sources ?? {}).map(
      ([name, value]) => `ENV[${rubyString(name)}] ||= ${rubyString(value)}`,
    ),
    `Lab::BaseBox.provide(config, ${rubyString(box.name)}, ${release})`,
  ];
}
