// Cleans up if lab is killed: waits for stdin, a pipe from lab, to close, then removes the temporary machine
// in the given folder.
import { text } from 'node:stream/consumers';
import pRetry from 'p-retry';
import { holdLock } from '../../../util/files/file-lock.ts';
import { removeProject } from '../unmake.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('the sweeper needs a folder');
await text(process.stdin);
// If another `lab` holds the lock for over 10 s, this throws, and the sweeper gives up. That `lab` removes
// the leftover machine itself.
await using _lock = await holdLock(`${folder}.lock`, 'removing the machine of a killed lab', {
  waitMs: 10_000,
});
// Retry, because Vagrant refuses while the vagrant command of the killed process is still exiting.
await pRetry(() => removeProject(folder), { retries: 60, minTimeout: 1000, maxTimeout: 10_000 });
