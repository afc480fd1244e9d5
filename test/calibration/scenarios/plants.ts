// Faults with known answers. They act below the service, through an operator's commands, so no check knows of
// them.
import {
  faultsProven,
  neverTwoActive,
  partition,
  redundancyRestored,
  replicasIdentical,
  type Stage,
} from '../../../index.ts';

export const checks = [faultsProven, neverTwoActive, replicasIdentical, redundancyRestored];

/** The number of the record of sv01 that is damaged. */
export const damagedRecord = 3;

export type Plants = Awaited<ReturnType<typeof plantsOn>>;

export async function plantsOn(stage: Stage) {
  const server = await stage.active();
  const standby = stage.peerOf(server);
  const both = [server, standby];
  const { replication, networks, clusterService } = stage.faultTargets();
  const disk = replication.backingDisk;
  const intervalMs = Number(stage.settings['probe.intervalMs']);
  const on = async (nodes: string[], title: string, ...commands: string[]) => {
    const command = ['set -e', ...commands].join('\n');
    await Promise.all(nodes.map((node) => stage.runCommand({ node, title, command })));
  };
  const ask = (what: string, command: string) => stage.see({ node: server, what, command, prints: /\S/ });
  const minor = await ask('the DRBD device', "sed -n 's/^ *\\([0-9]*\\): cs:Connected.*/\\1/p' /proc/drbd");

  const { mountPoint } = replication;
  // heartbeat monitors nothing, so its scripts can be called directly. That is quicker than the whole group.
  const scripts = (action: string) =>
    `for word in $(grep -v '^#' /etc/ha.d/haresources); do script=/etc/ha.d/resource.d/$word; [ ! -f "$script" ] || "$script" ${action}; done`;
  const role = (name: string) => [
    `crm_resource -r service --meta -p target-role -v ${name}`,
    'crm_resource --wait',
  ];
  const [stop, start] = clusterService.startsWith('heartbeat')
    ? [
        [
          scripts('stop'),
          `findmnt -no OPTIONS ${mountPoint} >/run/mount.options`,
          `until umount ${mountPoint}; do sleep 0.2; done`,
        ],
        [`mount -o "$(cat /run/mount.options)" /dev/drbd${minor} ${mountPoint}`, scripts('start')],
      ]
    : [role('Stopped'), role('Started')];

  /**
   * From now on, the disks of these servers keep new data only in memory. Returns after so many writes of
   * each client.
   */
  const forgetWrites = async (nodes: string[], writes: number) => {
    await on(
      nodes,
      'prepare a snapshot',
      'if [ ! -e /run/disk.table ]; then',
      `  dmsetup table ${disk} >/run/disk.table; dmsetup create origin </run/disk.table`,
      '  truncate -s 64M /dev/shm/changes; losetup /dev/loop50 /dev/shm/changes',
      'fi',
      `dmsetup load ${disk} --table "0 $(cut -d' ' -f2 /run/disk.table) snapshot /dev/mapper/origin /dev/loop50 N 8"`,
    );
    // Both clients write at about the same moments, and this wait ends up to 100 ms after one. Begin halfway
    // to the next.
    await stage.clientsWrite();
    await stage.observe(intervalMs / 2 - 50);
    await Promise.all([
      on(nodes, 'forget writes', `dmsetup resume --nolockfs --noudevsync ${disk}`),
      stage.observe(writes * intervalMs),
    ]);
  };

  /**
   * Restarts the service. The clients are cut off at once, so that it acknowledges nothing more before it
   * stops.
   */
  const restart = async (whileStopped: () => Promise<unknown> = () => Promise.resolve()) => {
    const cuts = stage.clients.map((peer) => partition({ networks: [networks.service], peer }));
    await Promise.all(cuts.map((cut) => stage.inject(cut, server)));
    await on([server], 'stop the service', ...stop);
    await whileStopped();
    await on([server], 'start the service', ...start);
    for (const cut of cuts) await stage.heal(cut, server);
    await stage.clientsWrite();
    await stage.caughtUp();
  };

  const header = `lab1 sv01 ${String(damagedRecord).padStart(10, '0')} `;
  /** InnoDB refuses a page whose checksum is wrong, so there the row itself is changed. */
  const isInnodb = mountPoint === '/var/lib/mysql';
  const damage = () =>
    on(
      both,
      'damage a record',
      `blockdev --flushbufs /dev/mapper/${disk}`,
      `for at in $(LC_ALL=C grep -abo -F '${header}' /dev/mapper/${disk} | cut -d: -f1); do`,
      `  printf '#' | dd of=/dev/mapper/${disk} bs=1 seek=$((at + 60)) conv=notrunc,fsync status=none`,
      'done',
    );

  return {
    server,
    restart,

    /** Both replicas return to their state before the last writes of each client. */
    rollBack: async (writes: number, { damages = false } = {}) => {
      await forgetWrites(both, writes);
      await restart(async () => {
        await on(
          both,
          'roll back',
          `dmsetup load ${disk} /run/disk.table`,
          `dmsetup resume --nolockfs ${disk}`,
        );
        if (damages && !isInnodb) await damage();
      });
      if (damages && isInnodb)
        await on(
          [server],
          'damage a record',
          `table=$(mariadb -NB -e "SHOW TABLES FROM lab LIKE 'records_sv01%'")`,
          `mariadb -e "UPDATE lab.$table SET record = INSERT(record, 61, 1, '#') WHERE record LIKE '${header}%'"`,
        );
    },

    /** The disk of the standby drops the last writes of the run. */
    loseOnStandby: (writes: number) => forgetWrites([standby], writes),

    /** The last block is unused. */
    changeOneBlock: async () => {
      const bytes = Number(await ask('its size', `blockdev --getsize64 /dev/drbd${minor}`));
      await on(
        [standby],
        'change a block',
        `yes | dd of=/dev/mapper/${disk} bs=4096 seek=${bytes / 4096 - 1} count=1 iflag=fullblock oflag=direct status=none`,
      );
    },

    /** The server forgets the lock of sv01, which nobody tells. */
    dropLock: async () => {
      // Until the grace period of the last restart is over, no client gets a lock.
      await stage.observe(1000 * Number(stage.settings['nfs.graceTime']) + 2000);
      await stage.see({
        node: server,
        what: 'the lock',
        command: 'cat /proc/locks',
        prints: /POSIX.*WRITE.* 0 EOF/,
      });
      await on(
        [server],
        'drop the lock',
        stage.settings['nfs.version'] === '3'
          ? `echo ${mountPoint} >/proc/fs/nfsd/unlock_filesystem`
          : 'echo expire >"$(dirname "$(grep -l sv01 /proc/fs/nfsd/clients/*/info)")/ctl"',
      );
    },

    /** The standby has the service address for 100 ms, and is then primary for 100 ms. */
    twoActive: async () => {
      const address = await ask(
        'the service address',
        "ip -4 -o address show secondary | awk '{ print $4; exit }'",
      );
      const alias = `${address.replace(/\/.*/, '')}/32 dev lo`;
      await on(
        [standby],
        'take the address',
        `ip address add ${alias}; sleep 0.1; ip address delete ${alias}`,
      );
      await on(both, 'allow two primaries', 'drbdadm net-options --allow-two-primaries=yes all');
      await on(
        [standby],
        'become primary',
        `drbdsetup primary ${minor}; sleep 0.1; drbdsetup secondary ${minor}`,
      );
      await on(both, 'allow one primary', 'drbdadm net-options --allow-two-primaries=no all');
    },
  };
}

/** Runs steps in a window that allows for any stall. */
export async function withPlants(stage: Stage, steps: (plants: Plants) => Promise<void>) {
  const plants = await plantsOn(stage);
  await stage.baseline(2000);
  await stage.window(
    {
      name: 'plants',
      title: 'the service restarts',
      from: plants.server,
      cause: 'none',
      outageMs: 600_000,
      minOutageMs: 0,
    },
    () => steps(plants),
  );
}
