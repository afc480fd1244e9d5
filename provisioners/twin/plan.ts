import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { valueOf } from '../../lab/own-cluster/source.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { listensCommand } from '../model/parts.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { file, wait } from '../parts/guest/steps.ts';
import { correctionSteps, correctsAgents, leftoverSteps } from './machines/corrections.ts';
import type { Design } from './design.ts';
import { mountPointsOf } from './layout/layout.ts';
import { machinesSection } from './machines/machines.ts';
import { clusterLog } from './layout/manager-design.ts';
import { ownScriptSteps } from './machines/own-scripts.ts';
import { prepareScriptFolders } from './services/script-folders.ts';
import { ensureTargetsServe } from './services/iscsi-targets.ts';
import { storageSection } from './storage/steps.ts';
import { minorsOf, drbdResourcesFor } from './layout/storage.ts';
import { twinServices } from './services/twin-services.ts';

export function sectionsOf(design: Design, settings: Settings, secrets: Secrets): PlanSection[] {
  const { nodes, networks, testedServices, manager, topology } = design;
  const [{ clientSetup }] = testedServices;
  const clients = testedServices.flatMap((each) => each.clientSetup.clients);
  const hasOwnPackages = (design.options.debs ?? design.options.apt) !== undefined;
  for (const { layout } of testedServices)
    ensureTargetsServe(layout, (bug) => !correctsAgents(settings, bug) && !hasOwnPackages);
  const prepared = [
    ...twinServices.flatMap((service) => service.prepare?.(design, settings) ?? []),
    ...testedServices.flatMap((each) => each.clientSetup.preparation ?? []),
    prepareScriptFolders(design),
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
      ...prepared.flatMap(({ initialData }) => initialData),
      ...tickleFolders.map(({ folder }) => `mkdir -p ${folder}`),
    ]),
    {
      title: manager.title,
      steps: [...manager.steps(settings, secrets, servesCommand(design)), ...leftoverSteps(design, settings)],
    },
    // Clients with a mount (`attach`) stay connected. Wait until portblock has saved their connections, which
    // it resets after a failover. Other clients do not stay connected.
    {
      title: 'Clients',
      steps: [
        ...testedServices.flatMap((each) => each.clientSetup.steps?.(settings) ?? []),
        ...(clientSetup.model(settings).attach === undefined ? [] : connectionListWaits),
      ],
    },
  ].filter(({ steps }) => steps.length > 0);
}

/** Returns a command that succeeds on a server that runs the whole service. */
function servesCommand(design: Design): string {
  const { networks, storage, group, testedServices } = design;
  return [
    ...drbdResourcesFor(storage, group)
      .flatMap(minorsOf)
      .map((minor) => `grep -q '^ *${minor}: .* ro:Primary/' /proc/drbd`),
    `[ -n "$(ip -o address show to ${networks.service})" ]`,
    ...mountPointsOf(design).map((folder) => `grep -q ' ${folder} ' /proc/mounts`),
    listensCommand(testedServices[0].clientSetup.port, '-qs'),
  ].join(' && ');
}
