import { RigError } from '../../lab/util/errors.ts';
import type { WriterData } from '../../lab/probe.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { ReadBackResult, Settings } from '../../lab/stack.ts';
import { clientsOf } from '../../lab/machines/topology.ts';
import { awaitDisk, diskPath, loginCommand, logoutCommand } from '../parts/iscsi/iscsi-initiator.ts';
import { firstLun } from '../parts/iscsi/iscsi-target.ts';
import { compareReplicas } from '../parts/cluster/compare-replicas.ts';
import { withReplicas } from '../parts/cluster/read-back.ts';
import { parseEncoded } from '../parts/cluster/replicas.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { layout, lunFiles, lunOf, portal, replicated } from './layout.ts';
import { active } from './server-state.ts';

/**
 * Reads the writers' files from every place that must hold them. A file system on a LUN belongs to one client, so the writers
 * unmount and log out first; then each logs in again, which leaves nothing in any memory, and reads the other's LUN. After that the
 * file behind the LUN is read from both replicas, or from the one server that has it. Then DRBD compares the replicas block by block,
 * and the clients mount their own again. The writers must have stopped.
 * @throws RigError when a node that should hold the files cannot be read
 */
export async function readBack(
  lab: Reachable,
  writers: readonly WriterData[],
  settings: Settings,
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const ha = flagSetting(settings, 'iscsi.ha');
  const at = portal(ha);
  const clients = clientsOf(lab.topology).map(({ name }) => name);
  const lunFor = (writer: WriterData): number => lunOf(clients, writer.client);
  const onAll = async (command: string): Promise<void> => {
    await Promise.all(clients.map((name) => lab.machine(name).exec(command, { timeoutMs: 120_000, signal })));
  };
  await onAll(`sync; umount ${layout.clientMountPoint}; ${logoutCommand(at)}`);
  try {
    await onAll(loginCommand(at));
    const byClients = await Promise.all(
      clients.map(async (reader) => {
        const others = writers.filter((writer) => writer.client !== reader || writers.length === 1);
        const commands = others.map((writer) => {
          const disk = diskPath(at, firstLun + lunFor(writer));
          return `${awaitDisk(disk)}; ${readFrom(disk, writer)}`;
        });
        return parseEncoded(await printed(lab, reader, commands, signal), `client ${reader}`, others);
      }),
    );
    const servers = await fromServers(lab, writers, { ha, lunFor }, signal);
    return { ...servers, texts: [...byClients.flat(), ...servers.texts] };
  } finally {
    await Promise.all(
      clients.map((name) =>
        lab
          .machine(name)
          .exec(
            `${awaitDisk(diskPath(at, firstLun + lunOf(clients, name)))}; mountpoint -q ${layout.clientMountPoint} || mount ${layout.clientMountPoint}`,
            { timeoutMs: 120_000, allowFailure: true },
          )
          .catch(() => undefined),
      ),
    );
  }
}

async function fromServers(
  lab: Reachable,
  writers: readonly WriterData[],
  { ha, lunFor }: { ha: boolean; lunFor: (writer: WriterData) => number },
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const servers = await active(lab);
  const fileOf = (writer: WriterData): string => lunFiles(ha)[lunFor(writer)] ?? '';
  if (ha) {
    const commands = writers.map((writer) =>
      readFrom(`.${fileOf(writer).slice(layout.mountPoint.length)}`, writer),
    );
    const script = [records, ...commands].join('\n');
    return await withReplicas([], { lab, active: servers, writers, replicated, script, signal });
  }
  const [server, ...more] = servers;
  if (server === undefined || more.length > 0) return { texts: [], replicas: null };
  const commands = [
    'sync; echo 3 > /proc/sys/vm/drop_caches',
    ...writers.map((writer) => readFrom(fileOf(writer), writer)),
  ];
  const stdout = await printed(lab, layout.preferred, commands, signal);
  return {
    texts: parseEncoded(stdout, `server ${layout.preferred}`, writers),
    replicas: await compareReplicas(lab, server, replicated, signal),
  };
}

async function printed(
  lab: Reachable,
  node: string,
  commands: readonly string[],
  signal: AbortSignal,
): Promise<string> {
  const { stdout } = await lab
    .machine(node)
    .exec(['set -e', records, ...commands].join('\n'), { timeoutMs: 180_000, signal });
  return stdout;
}

/**
 * `records <disk or file> <name>` prints a file of the file system there as one line of base64, or `-` where there is none. It
 * reads a copy, in which mounting replays the journal as it would for the client: one whose writes had failed for a while leaves
 * there what it could not write elsewhere, the names of files included. The original stays as it is.
 */
const records = `records() (
  set -e
  folder=$(mktemp -d)
  copy=$(mktemp -p /dev/shm)
  trap 'umount "$folder" 2>/dev/null || :; rm -f "$copy"; rmdir "$folder"' EXIT
  dd if="$1" of="$copy" bs=1M status=none
  mount -t ext4 -o loop "$copy" "$folder"
  if [ -r "$folder/$2" ]; then base64 -w0 "$folder/$2"; echo; else echo -; fi
)`;

function readFrom(place: string, writer: WriterData): string {
  const name = writer.path.slice(layout.clientMountPoint.length + 1);
  if (name === '' || !writer.path.startsWith(`${layout.clientMountPoint}/`))
    throw new RigError(`${writer.path} is not below ${layout.clientMountPoint}`);
  return `records ${shellQuote(place)} ${shellQuote(name)}`;
}
