import type { PlanSection } from '../../lab/plans/plan.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { Settings } from '../../lab/stack.ts';
import { serversOf } from '../../lab/machines/topology.ts';
import { drbdResourceStep, equalReplicas } from '../parts/cluster/drbd-steps.ts';
import { coverCommands, createImagesStep, dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { run } from '../parts/guest/steps.ts';
import { drbdFencing } from '../parts/pacemaker/fencing.ts';
import { section } from './article.ts';
import { layout, topology } from './layout.ts';
import { hasNfsdcld, hasPortblock } from './safeguards.ts';

const machines = topology();
const servers = serversOf(machines).map((node) => node.name);
const first = layout.preferred;
const { device, mountPoint, resource } = layout;

export function drbdSection(settings: Settings): PlanSection {
  const disks = [dataDisk(settings, layout.dataImage)];
  return {
    title: 'DRBD',
    articleSection: section.drbd,
    text: 'DRBD replicates a file behind a loop device, which also holds its meta-data. It is set up here once; from then on Pacemaker starts it.',
    steps: [
      ...(flagSetting(settings, 'autostart')
        ? loopDiskSteps(servers, disks, ['pacemaker.service'])
        : [
            createImagesStep(servers, disks),
            run(servers, 'Attach the loop device', [
              'modprobe -a loop dm-mod',
              `losetup /dev/loop0 ${layout.dataImage}`,
              ...coverCommands(disks),
            ]),
          ]),
      drbdResourceStep(machines, settings, layout, { fencing: drbdFencing(settings) }),
      ...equalReplicas(servers, resource),
      run([first], 'Create the file system', [`drbdadm primary ${resource}`, `mkfs.xfs -q -K ${device}`], {
        why: 'XFS, as in the article. -K skips discarding blocks, which is useless on a new file.',
      }),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
      run(
        [first],
        'Create the directories of the export and of the NFS state',
        [
          `mount -t xfs ${device} ${mountPoint}`,
          `mkdir -p ${layout.exported}/${layout.recordsFolder} ${layout.infoDirectory}/sm ${layout.infoDirectory}/sm.bak`,
          `touch ${layout.infoDirectory}/state`,
          `chown -R statd ${layout.infoDirectory}/sm ${layout.infoDirectory}/sm.bak ${layout.infoDirectory}/state`,
          ...(hasNfsdcld(settings) ? [`mkdir -p ${layout.clientsDirectory}`] : []),
          ...(hasPortblock(settings) ? [`mkdir -p ${layout.connectionsDirectory}`] : []),
          `umount ${mountPoint}`,
          `drbdadm secondary ${resource}`,
        ],
        {
          why: 'On Debian statd runs as the owner of these files. The resource agent expects the user rpcuser of CentOS and would fail to start statd.',
        },
      ),
      run(servers, 'Stop DRBD', [`drbdadm down ${resource}`], { why: 'Pacemaker will start it.' }),
    ],
  };
}
