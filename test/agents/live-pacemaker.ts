// A running Pacemaker on two servers, each in namespaces of its own, and the scripts of a change plan for it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scriptsOf } from '../../lab/own-cluster/change-plan/scripts.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { writeFile } from '../drills/network.ts';
import { tools, type Files } from '../own-clusters/files.ts';
import { patched, setting } from '../unit/own-cluster/patch/patched.ts';
import { rootOf, withServers } from './servers.ts';

export interface LiveCluster {
  /** Runs a shell script on the server `a` or `b`, and returns its output. */
  on: (server: string, script: string) => Promise<string>;
  /** Repeats it until it succeeds. */
  until: (server: string, script: string) => Promise<void>;
  /** Runs a script of the plan, e.g. `apply.sh 1`. */
  run: (call: string) => Promise<{ status: number; output: string }>;
}

const servers = ['a', 'b'];

const ssh = `#!/bin/sh
while [ "$1" = -o ]; do shift 2; done
exec nsenter --target "$(pgrep -P "$(cat /run/$1.pid)")" --net --uts --ipc --mount --pid --root --wd sh -c "$2"
`;

const prepare = `cd "$1"; hostname "$2"
mount -t proc proc proc; mount -t tmpfs -o mode=1777 tmpfs dev/shm
mkdir -p etc/corosync var/backups var/log var/lib/corosync var/lib/pacemaker/cib var/lib/pacemaker/pengine var/lib/pacemaker/cores
printf 'root:x:0:0::/:/bin/sh\\nhacluster:x:99:99::/:/bin/sh\\n' >etc/passwd
printf 'root:x:0:\\nhaclient:x:99:\\n' >etc/group
chmod 755 .; chmod 1777 tmp; chown -R 99:99 var/lib/pacemaker
exec chroot . bash -c 'touch /run/ready; while :; do sleep 3600; done'`;

export const startCluster = 'corosync; PCMK_logfile=none setsid pacemakerd </dev/null >/dev/null 2>&1 &';

/** @param files a cib.xml and a corosync.conf; @param set the settings that the plan changes */
export async function withLiveCluster(
  files: Files,
  set: readonly string[],
  test: (cluster: LiveCluster) => Promise<void>,
): Promise<void> {
  const plan = await (await patched(await tools(), files, setting(...set))).plan();
  await withServers('bookworm', async (network) => {
    for (const [name, text] of Object.entries({ ...scriptsOf(plan), ssh }))
      writeFileSync(join(network.folder, name), text);
    const remotely = (server: string, script: string): string =>
      `sh ssh ${server} ${shellQuote(`set -e; ${script}`)}`;
    const cluster: LiveCluster = {
      on: (server, script) => network.sh(remotely(server, script)),
      until: (server, script) => network.until(remotely(server, script)),
      run: async (call) => {
        const output = await network.sh(`SSH='sh ssh' sh ${call} 2>&1 && echo 0 || echo $?`);
        return { status: Number(output.split('\n').at(-1)), output };
      },
    };
    for (const [n, server] of servers.entries()) {
      const holder = `unshare --uts --ipc --mount --pid --fork sh -ec ${shellQuote(prepare)} sh ${rootOf(n + 1)} ${server}`;
      await network.on(n + 1, `${holder} </dev/null >/dev/null 2>&1 & echo $! >/run/${server}.pid`);
      await network.until(`test -e ${rootOf(n + 1)}/run/ready`);
      await cluster.on(
        server,
        `${writeFile('/etc/corosync/corosync.conf', files['corosync.conf'] ?? '')}; ${startCluster}`,
      );
    }
    const configuration = /<configuration>[^]*<\/configuration>/.exec(files['cib.xml'] ?? '')?.[0] ?? '';
    await cluster.until(
      'a',
      `cibadmin --replace --scope configuration --xml-text ${shellQuote(configuration)}`,
    );
    await cluster.until('a', `ip -o address show to ${plan.address} | grep . && crm_resource --wait`);
    await test(cluster);
  });
}
