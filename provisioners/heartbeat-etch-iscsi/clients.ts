import type { WriterData } from '../../lab/probe.ts';
import type { Health, Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import { hexToken } from '../../lab/util/ids/lab-token.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import type { Clients, Reachable, ReplicaReader } from '../model/cluster-model.ts';
import { relativeToMount, parseEncoded, replicaReader } from '../model/replicas.ts';
import { clientsReadEachOther, filesIn, onEachClient } from '../parts/cluster/clients.ts';
import { clients } from '../parts/cluster/machines.ts';
import { awaitDisk, initiatorBehaviour, loginCommand, type Portal } from '../parts/iscsi/iscsi-initiator.ts';
import { diskOf, layout, lunFiles, lunOf, portal } from './layout.ts';
import type { StoredAdvice } from '../../lab/results/advice.ts';

const mountPoint = layout.clientMountPoint;

const enableHa: StoredAdvice = {
  change: 'iscsi.ha=on: the target moves with the service, so clients need not wait for the failed server',
  risk: 'the LUNs then share the bandwidth and the space of the replicated device',
  source: 'iscsi.ha in docs/reference/commands-and-settings.md',
};

/** A term of the stall budget that adds no time, and only shows this explanation. */
const noFailoverTerm = {
  name: 'the LUNs',
  seconds: 0,
  from: 'iscsi.ha=off: the target does not fail over, so clients wait until its server returns; the limit does not allow for that',
  phases: ['reconnect'],
};

/** Describes the iSCSI clients. Each writes to a file system on its own LUN. */
export function lunClients(settings: Settings): Clients {
  const ha = flagSetting(settings, 'iscsi.ha');
  const at = portal(ha);
  // With iscsi.ha=off, reports advise switching it on, instead of giving the default advice on timeouts.
  const initiator = initiatorBehaviour(settings, mountPoint, ha ? undefined : [enableHa]);
  return {
    ...initiator,
    terms: (outageSeconds, takeover) => [
      ...initiator.terms(outageSeconds, takeover),
      ...(ha ? [] : [noFailoverTerm]),
    ],
    health: async (lab, { thorough, signal }) => [
      ...(await sessionHealth(lab, at, signal)),
      ...(thorough ? await writeHealth(lab, signal) : []),
    ],
    attach: (client) =>
      [
        `{ iscsiadm -m session || ${loginCommand(at)}; }`,
        awaitDisk(diskOf(client, ha)),
        ...[mountPoint, layout.nfsMountPoint].map((dir) => `{ mountpoint -q ${dir} || mount ${dir}; }`),
      ].join(' && '),
    read: (writers) =>
      [
        'set -e',
        ...writers.map(({ client }) => awaitDisk(diskOf(client, ha))),
        printRecords(writers, (client) => diskOf(client, ha)),
      ].join('\n'),
    // `work` reads other clients' LUNs. First unmount every LUN, and log out and back in to drop the cached
    // blocks.
    whileReading: async (lab, signal, work) => {
      const onAll = (command: string): Promise<unknown> =>
        Promise.all(clients.map((name) => lab.machine(name).exec(command, { timeoutMs: 120_000, signal })));
      await onAll(`sync; umount ${mountPoint}; iscsiadm -m node -T ${at.iqn} -p ${at.address} -u`);
      try {
        await onAll(loginCommand(at));
        return await work();
      } finally {
        const mount = `mountpoint -q ${mountPoint} || mount ${mountPoint}`;
        await Promise.allSettled(
          clients.map((name) =>
            lab.machine(name).exec(`${awaitDisk(diskOf(name, ha))}; ${mount}`, { timeoutMs: 120_000 }),
          ),
        );
      }
    },
  };
}

/**
 * Returns a function that reads the writers' records from the LUN files: on both replicas with `ha`,
 * otherwise on the first server.
 */
export function storedInLuns(ha: boolean): ReplicaReader {
  const fileOf = (client: string): string => lunFiles(ha)[lunOf(client)] ?? '/dev/null';
  if (ha)
    return replicaReader(layout, (writers) =>
      printRecords(writers, (client) => relativeToMount(fileOf(client), layout)),
    );
  return async (lab, _active, writers, signal) => {
    const script = `set -e; sync; echo 3 > /proc/sys/vm/drop_caches\n${printRecords(writers, fileOf)}`;
    const { stdout } = await lab.machine(layout.preferred).exec(script, { timeoutMs: 180_000, signal });
    return { texts: parseEncoded(stdout, `server ${layout.preferred}`, writers) };
  };
}

async function sessionHealth(
  lab: Reachable,
  { iqn, address }: Portal,
  signal?: AbortSignal,
): Promise<Health> {
  const session = '/sys/class/iscsi_session/session*';
  const command = `cat ${session}/targetname /sys/class/iscsi_connection/connection*/persistent_address ${session}/state 2>&1 || :`;
  const loginMessages = [`is logged in at ${address}`, `is not logged in at ${address}`] as const;
  const mountMessages = [
    'has mounted the file system on its LUN',
    'has no writable file system on its LUN',
  ] as const;
  const wrongSession = (stdout: string): string[] => {
    const found = stdout.trim().replaceAll('\n', ', ');
    return found === `${iqn}, ${address}, LOGGED_IN` ? [] : [found];
  };
  const wrongMount = (stdout: string): string[] => {
    const found = stdout.split('\n').find((line) => line.includes(` ${mountPoint} ext4 `));
    return found !== undefined && / ext4 rw\b/.test(found) ? [] : [found ?? `nothing at ${mountPoint}`];
  };
  return [
    ...(await onEachClient(lab, loginMessages, () => command, signal, wrongSession)),
    ...(await onEachClient(lab, mountMessages, () => 'cat /proc/mounts', signal, wrongMount)),
  ];
}

/**
 * Checks that the clients can read each other's files over NFS, and that each can write to its LUN and read
 * the data back.
 */
async function writeHealth(lab: Reachable, signal?: AbortSignal): Promise<Health> {
  const token = hexToken('health', 16);
  const path = `${mountPoint}/.health`;
  const command = `echo ${token} > ${path} && sync ${path} && echo 3 > /proc/sys/vm/drop_caches && cat ${path}`;
  const messages = ['can write to its LUN and read it back', 'cannot use its LUN'] as const;
  const wrongContent = (stdout: string) => (stdout.trim() === token ? [] : ['the data read back is wrong']);
  return [
    ...(await clientsReadEachOther(lab, filesIn(`${layout.nfsMountPoint}/${layout.recordsFolder}`), signal)),
    ...(await onEachClient(lab, messages, () => command, signal, wrongContent)),
  ];
}

/**
 * `records <disk or file> <name>` prints a file of that file system as one line of base64, or `-` if the file
 * is missing. It mounts a copy, which replays the journal and leaves the original unchanged. After failed
 * writes, some data and file names may exist only in the journal.
 */
const records = `records() (
  set -e
  folder=$(mktemp -d -p /dev/shm)
  copy=$(mktemp -p /dev/shm)
  trap 'umount "$folder" 2>/dev/null || :; rm -f "$copy"; rmdir "$folder"' EXIT
  dd if="$1" of="$copy" bs=1M status=none
  mount -t ext4 -o loop "$copy" "$folder"
  if [ -r "$folder/$2" ]; then base64 -w0 "$folder/$2"; echo; else echo -; fi
)`;

function printRecords(writers: readonly WriterData[], diskOrFileOf: (client: string) => string): string {
  const calls = writers.map(
    ({ client, path }) =>
      `records ${shellQuote(diskOrFileOf(client))} ${shellQuote(path.slice(mountPoint.length + 1))}`,
  );
  return [records, ...calls].join('\n');
}
