import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { valueOf } from '../../lab/own-cluster/source.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { listensCommand } from '../model/parts.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { file, wait } from '../parts/guest/steps.ts';
import { correctionSteps } from './corrections.ts';
import type { Design } from './design.ts';
import { foldersOf } from './layout.ts';
import { machinesSection } from './machines.ts';
import { clusterLog } from './manager.ts';
import { ownScriptSteps } from './own-scripts.ts';
import { prepareDatabases } from './services/database-servers.ts';
import { prepareIscsi } from './services/iscsi-targets.ts';
import { prepareNfs } from './services/nfs-server.ts';
import { storageSection } from './storage-steps.ts';
import { minorsOf, replicatedFor } from './storage.ts';

export function sectionsOf(design: Design, settings: Settings, secrets: Secrets): PlanSection[] {
  const { nodes, networks, used, manager, topology } = design;
  const [{ usage }] = used;
  const clients = used.flatMap((each) => each.usage.clients);
  const prepared = [
    prepareNfs(design, settings),
    prepareIscsi(design),
    ...prepareDatabases(design),
    ...used.flatMap((each) => each.usage.preparation ?? []),
  ];
  const tickleFolders = resourcesOf(design.configuration, 'portblock').flatMap((resource) => {
    const folder = valueOf(resource.params, 'tickle_dir');
    return folder === undefined ? [] : [{ resource, folder: shellQuote(folder) }];
  });
  const time = timeSection(topology, clusterLog);
  const connectionListWaits = tickleFolders
    .filter(
      ({ resource: { params, operations } }) =>
        valueOf(params, 'ip') === networks.service &&
        valueOf(params, 'action') === 'unblock' &&
        operations.some((each) => valueOf(each, 'name') === 'monitor'),
    )
    .map(({ folder }) =>
      wait(
        [manager.preferred.node],
        'portblock to list the connections of the clients',
        `[ "$(wc -l <${folder}/${networks.service})" -ge 2 ]`,
      ),
    );
  return [
    machinesSection(design, clients),
    {
      ...time,
      steps: [
        file(nodes, '/etc/rsyslog.d/11-lab.conf', `*.*;kern,local0.none\t-${clusterLog}\n`),
        ...time.steps,
      ],
    },
    {
      title: 'Services',
      steps: [
        ...correctionSteps(design, settings),
        ...ownScriptSteps(design),
        ...prepared.flatMap(({ steps }) => steps),
      ],
    },
    storageSection(design, settings, [
      ...prepared.flatMap(({ fill }) => fill),
      ...tickleFolders.map(({ folder }) => `mkdir -p ${folder}`),
    ]),
    manager.section(settings, secrets, servesCommand(design)),
    // portblock can list only clients that mount something, because other clients do not stay connected.
    {
      title: 'Clients',
      steps: [
        ...used.flatMap((each) => each.usage.steps(settings)),
        ...(usage.model(settings).attach === undefined ? [] : connectionListWaits),
      ],
    },
  ].filter(({ steps }) => steps.length > 0);
}

/** Succeeds on a server that has the whole service. */
function servesCommand(design: Design): string {
  const { networks, storage, group, used } = design;
  return [
    ...replicatedFor(storage, group)
      .flatMap(minorsOf)
      .map((minor) => `grep -q '^ *${minor}: .* ro:Primary/' /proc/drbd`),
    `[ -n "$(ip -o address show to ${networks.service})" ]`,
    ...foldersOf(design).map((folder) => `grep -q ' ${folder} ' /proc/mounts`),
    listensCommand(used[0].usage.port, '-qs'),
  ].join(' && ');
}
