// `npm test` installs programs that only the tests need, e.g. `install-packages.ts shellcheck`. A failure is
// only a note.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { cacheFolder } from '../lab/machines/host/folders.ts';
import { canInstall, ensureHostPackages } from '../lab/machines/host/install.ts';
import { thisHost } from '../lab/machines/host/programs.ts';
import { HostError } from '../lab/util/errors.ts';
import { silent } from '../lab/util/progress.ts';
import * as needs from './needs.ts';

/** The tests start these servers in namespaces, so apt must not start them on the host. */
const servers = new Map([
  ['postgres', [...needs.postgresNeeds, ...needs.redisNeeds]],
  [
    'drills',
    [
      ...needs.patroniNeeds,
      ...needs.pgbouncerNeeds,
      ...needs.mariadbNeeds,
      ...needs.redisNeeds,
      ...needs.webNeeds,
    ],
  ],
]);
const groups = new Map([
  ...servers,
  ['browser', needs.browserNeeds],
  ['examples', needs.exampleNeeds],
  ['network', needs.networkNeeds],
  ['keepalived', needs.keepalivedNeeds],
  ['ssh', needs.sshNeeds],
  ['vagrant', needs.vagrantNeeds],
]);

const group = process.argv[2] ?? '';
const host = thisHost(process.env);
const policy = '/usr/sbin/policy-rc.d';
if (servers.has(group) && canInstall(host) && !existsSync(policy)) {
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  process.on('exit', () => {
    rmSync(policy, { force: true });
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));
}

try {
  await ensureHostPackages({
    host,
    env: process.env,
    folder: cacheFolder(process.env),
    progress: silent,
    signal: AbortSignal.timeout(10 * 60_000),
    wanted: groups.get(group) ?? needs.shellcheckNeeds,
  });
} catch (error) {
  if (!(error instanceof HostError)) throw error;
  process.stderr.write(`note: ${error.message}\nhint: ${error.hint ?? ''}\n`);
}
