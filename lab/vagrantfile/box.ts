import type { Box } from '../platforms/box.ts';
import { rubyString } from './ruby.ts';

/** Machines answer within seconds on hardware; emulated ones take minutes to boot. */
export const defaultBootTimeoutSeconds = 600;

/** Returns the lines that say which version of a box to use, and where to get it. */
export function boxSource({ version, url, checksum }: Box): string[] {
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
