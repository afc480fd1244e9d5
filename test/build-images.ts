// `npm test` builds the images beside lint, because a build often waits for the network and the disk.
import { debian12 } from '../lab/machines/platforms/debian-12.ts';
import { twinSystem } from '../lab/machines/platforms/twin-system.ts';
import { ensureImage } from '../lab/providers/qemu/image.ts';
import { silent } from '../lab/util/progress.ts';

const signal = AbortSignal.timeout(30 * 60_000);
// The quick suites have no twin.
const platforms = process.argv[2] === 'quick' ? [debian12] : [debian12, twinSystem];
await Promise.all(platforms.map((platform) => ensureImage(platform, silent, signal)));
