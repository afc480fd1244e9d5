import { dirname } from 'node:path/posix';
import { translateTo84 } from '../../../lab/own-cluster/formats/drbd/dialects.ts';
import { drbdConf, joinDrbdFiles } from '../../../lab/own-cluster/formats/drbd/includes.ts';
import type { DrbdResource } from '../../../lab/own-cluster/model/drbd.ts';
import type { PlanSection, PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { bootScriptSteps, managerUnits } from '../machines/boot-script.ts';
import type { Layout } from '../layout/layout.ts';
import { createGroupCommands, lvmConfSteps } from './lvm/steps.ts';
import { volumeGroupsOf } from './lvm/volume-groups.ts';
import type { Server } from '../layout/servers.ts';
import { sharedDisks } from './shared-disks.ts';
import { backingDisk, diskCommands, minorsOf, usualDiskMib } from '../layout/storage.ts';

/** @param initialData commands that put the data of the services on the mounted file systems */
export function storageSection(layout: Layout, settings: Settings, initialData: string[]): PlanSection {
  const { servers, nodes, storage } = layout;
  const isShared = storage.resources.length === 0;
  const diskMounts = storage.mounts
    .filter(({ type }) => type !== 'none')
    .sort((a, b) => a.directory.length - b.directory.length);
  const activated = volumeGroupsOf(layout);
  // Several resources may activate volumes of one group.
  const groups = [...new Map(activated.map((group) => [group.name, group])).values()];
  const deviceOf = (minor: number): string =>
    isShared ? `/dev/mapper/${backingDisk(minor)}` : `/dev/drbd${minor}`;
  const lvmSteps = lvmConfSteps(layout, activated, deviceOf(0).slice(0, -1));
  // Create the links by hand, because udev in the guests creates none for DRBD.
  const links = storage.devices
    .filter(({ path, minor, logical }) => logical === undefined && path !== deviceOf(minor))
    .map(({ path, minor }) => `mkdir -p ${dirname(path)}; ln -sfn ${deviceOf(minor)} ${path}`);
  const shared = sharedDisks(layout, settings);
  const sizeMib = numberSetting(settings, 'drbd.size');
  const atBoot = (server: Server): string[] => [
    'modprobe -a loop dm-mod',
    ...shared.attach(server.node),
    ...(storage.dataServers.includes(server)
      ? [...replicaCommands(storage.resources, server, sizeMib), ...links]
      : []),
  ];
  const disks = new Map(servers.map((server) => [server.node, atBoot(server)]));
  const diskSteps = [...shared.steps, ...bootScriptSteps('disks', disks, managerUnits)];
  const ifDrbd = (...commands: string[]): string[] => (isShared ? [] : commands);
  if (isShared && storage.devices.length === 0 && sizeMib !== usualDiskMib)
    layout.addCaveat(layout.mainFile, 'The twin does not use drbd.size, because it has no data disk.');
  // There is no data disk, but SBD may still need a shared disk.
  if (isShared && storage.devices.length === 0)
    return { title: 'Shared disks', steps: shared.steps.length === 0 ? [] : diskSteps };
  // A newer system may create a file system with features that the older one lacks.
  const oldestFirst = layout.systemGroups.flatMap((group) => group.servers);
  const creator = oldestFirst.find((server) => storage.dataServers.includes(server)) ?? servers[0];
  return {
    title: isShared ? 'Shared disks' : 'DRBD',
    text: `Your disks are links to files behind loop devices.${isShared ? '' : ' Both replicas start as zeroes, so they need no initial sync.'}`,
    steps: [
      ...lvmSteps,
      ...diskSteps,
      run(nodes, 'Make the mount points', [
        `mkdir -p /mnt ${storage.mounts.map(({ directory }) => directory).join(' ')}`,
        // The user's own script may name only the folder.
        ...diskMounts
          .filter(({ resource }) => resource.ownScript !== undefined)
          .map(
            ({ device, directory, type }) => `echo '${device} ${directory} ${type} noauto 0 0' >>/etc/fstab`,
          ),
      ]),
      ...(isShared ? [] : drbdSteps(layout)),
      run(
        [creator.node],
        'Create the file systems and the data of the services',
        [
          ...ifDrbd('drbdadm primary all'),
          'udevadm settle',
          ...groups.flatMap((group) => createGroupCommands(group, deviceOf(group.minor))),
          ...diskMounts.flatMap(({ device, directory, type }) => [
            `${makeFileSystem(type)} ${device}`,
            `mkdir -p ${directory}`,
            `mount ${device} ${directory}`,
          ]),
          ...storage.mounts.filter(({ type }) => type === 'none').map(({ device }) => `mkdir -p ${device}`),
          ...initialData,
          ...diskMounts.toReversed().map(({ directory }) => `umount ${directory}`),
          ...groups.map(({ name }) => `vgchange -an ${name}`),
          'udevadm settle',
          ...ifDrbd('drbdadm secondary all'),
        ],
        { timeoutMs: 600_000 },
      ),
    ],
  };
}

function drbdSteps({ storage }: Layout): PlanStep[] {
  const nodes = storage.dataServers.map(({ node }) => node);
  const count = storage.resources.flatMap(minorsOf).length;
  const everyDevice = (state: string): string =>
    `cat /proc/drbd; [ "$(grep -c ' ${state} ' /proc/drbd)" = ${count} ]`;
  return [
    ...storage.dataServers.flatMap((server) => drbdFileSteps(server, storage.added)),
    run(nodes, 'Write the meta-data and bring the resources up', [
      'drbdadm create-md --force all </dev/null',
      'drbdadm up all </dev/null',
    ]),
    wait(nodes, 'the servers to be Connected', everyDevice('cs:Connected')),
    run(nodes.slice(0, 1), 'Declare both replicas equal', ['drbdadm new-current-uuid --clear-bitmap all']),
    wait(nodes, 'both replicas to be UpToDate', everyDevice('ds:UpToDate/UpToDate')),
  ];
}

function makeFileSystem(type: string): string {
  // With these variables, mkfs.xfs accepts a disk of less than 300 MB.
  return type === 'xfs'
    ? 'TEST_DIR=1 TEST_DEV=1 QA_CHECK_FS=1 mkfs.xfs -q -f -K'
    : `mkfs.${type} -q -F -b 4096 -N 8192 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0`;
}

function replicaCommands(resources: readonly DrbdResource[], { host }: Server, sizeMib: number): string[] {
  const disks = new Map<string, { name: string; mib: number }>();
  for (const { disk, metaDisk, minor } of resources.flatMap(
    ({ hosts }) => hosts.find(({ name }) => name === host)?.volumes ?? [],
  )) {
    disks.set(disk, { name: backingDisk(minor), mib: sizeMib });
    const [path = '', index = '0'] = metaDisk.split(/[[\]]/);
    // Each index of a meta-disk has 128 MiB.
    const mib = Math.max(128 * (Number(index) + 1), disks.get(path)?.mib ?? 0);
    if (path !== 'internal') disks.set(path, { name: `lab-meta${minor}`, mib });
  }
  return [
    ...(disks.size > 0 ? ['modprobe drbd'] : []),
    ...[...disks].flatMap(([path, { name, mib }], n) => [
      ...diskCommands(name, mib, n),
      `mkdir -p ${dirname(path)}; ln -sf /dev/mapper/${name} ${path}`,
    ]),
  ];
}

function drbdFileSteps({ node, configuration }: Server, added: readonly DrbdResource[]): PlanStep[] {
  const dropMissingIncludes = (text: string): string =>
    text.replace(/\binclude\s*"?([^";\s]+)"?\s*;/g, (statement, name) =>
      configuration.drbd?.missing.some((each) => each.text === name) === true ? '' : statement,
    );
  const files = [...(configuration.drbd?.files ?? [])].map(
    ([path, source]) => [path, { ...source, text: dropMissingIncludes(source.text) }] as const,
  );
  const translated = (): string =>
    translateTo84(joinDrbdFiles(files.map(([, source]) => source)).lines)
      .map(({ text }) => `${text}\n`)
      .join('');
  const texts = new Map(
    configuration.drbd?.refusedBy84 === undefined
      ? files.map(([path, { text }]) => [path, text])
      : [[drbdConf, translated()]],
  );
  const includes = [...texts.keys()].map((path) => `include ${JSON.stringify(path)};\n`).join('');
  texts.set(drbdConf, [texts.get(drbdConf) ?? includes, ...added.map(resourceText)].join('\n'));
  return [
    run([node], 'Remove the sample files of DRBD', [
      'rm /etc/drbd.d/*',
      ...[...texts.keys()].map((path) => `mkdir -p ${shellQuote(dirname(path))}`),
    ]),
    ...[...texts].map(([path, text]) => file([node], path, text)),
  ];
}

function resourceText({ name, hosts }: DrbdResource): string {
  return [
    `resource ${name} {`,
    ...(hosts[0]?.volumes ?? []).map(
      ({ number, minor, disk }) =>
        `  volume ${number} { device minor ${minor}; disk ${disk}; meta-disk internal; }`,
    ),
    ...hosts.map((host) => `  on ${host.name} { address ${host.address}:${host.port}; }`),
    '}\n',
  ].join('\n');
}
