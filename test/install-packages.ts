// `npm test` installs programs that only the tests need: `install-packages.ts shellcheck`, `keepalived`,
// `ssh`, `vagrant` or `wine`. A failure is only a note.
import { cacheFolder } from '../lab/machines/host/folders.ts';
import { ensureHostPackages } from '../lab/machines/host/install.ts';
import { thisHost } from '../lab/machines/host/programs.ts';
import { HostError } from '../lab/util/errors.ts';
import { silent } from '../lab/util/progress.ts';
import { keepalivedNeeds, shellcheckNeeds, sshNeeds, vagrantNeeds, wineNeeds } from './needs.ts';

try {
  await ensureHostPackages({
    host: thisHost(process.env),
    env: process.env,
    folder: cacheFolder(process.env),
    progress: silent,
    signal: AbortSignal.timeout(10 * 60_000),
    wanted:
      { keepalived: keepalivedNeeds, ssh: sshNeeds, vagrant: vagrantNeeds, wine: wineNeeds }[
        process.argv[2] ?? ''
      ] ?? shellcheckNeeds,
  });
} catch (error) {
  if (!(error instanceof HostError)) throw error;
  process.stderr.write(`note: ${error.message}\nhint: ${error.hint ?? ''}\n`);
}
