import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { wordsOf } from '../model/heartbeat.ts';
import {
  isPromotable,
  kindOf,
  locationsOf,
  managerOf,
  membersOf,
  monitorsOf,
  movingWith,
  outermostOf,
  resourcesOf,
  serviceKinds,
} from '../resources.ts';
import { isOff, isOn, optionOf, valueOf } from '../source.ts';
import { attribute, descendantsOf } from '../../util/xml/element.ts';
import { listed } from '../../util/text/counted.ts';
import { servicesOf, type Simulation } from './ask/answers.ts';
import { canFailOver, outcomeOf, resourcesIn } from './ask/outcome.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { missingConstraintSeverity } from './placement.ts';
import { neverPromoted } from './storage.ts';
import { causeOf } from './takeover-causes.ts';
import { keepsData } from './data/keeps-data.ts';
import { isApartOnPurpose } from './kept-apart.ts';
import { unwatchedProgramOf } from './unwatched-service.ts';
import { managerFactsOf } from '../managers.ts';

export const noTakeover: Rule = (configuration, toolResults) => {
  const { byNode: simulations = [], otherPlacements = [] } = toolResults.simulations ?? {};
  if (simulations.length === 0) return [];
  if (neverPromoted(configuration).some(({ severity }) => severity === 'serious')) return [];
  const all = resourcesOf(configuration).filter(canFailOver);
  const started = new Set(
    simulations.flatMap(({ start, afterFailure }) => resourcesIn([...start, ...afterFailure])),
  );
  const notStartedIn = ({ start }: Simulation): Resource[] =>
    [...started].filter((one) => !start.some(({ resource }) => resource === one));
  // True if `holder` starts these resources after all when another node fails. The finding is then just a
  // warning.
  const canRunAllAlone = (holder: Simulation): boolean =>
    notStartedIn(holder).every((one) =>
      simulations.some(({ afterFailure }) =>
        afterFailure.some(({ resource, node }) => resource === one && node === holder.node),
      ),
    );
  const problems: { down: Resource[]; when: string; isMild?: boolean; failed?: string }[] = [
    { down: all.filter((each) => !started.has(each)), when: 'Pacemaker never starts' },
    ...[...simulations, ...otherPlacements].map((each) => ({
      down: outcomeOf(each).down,
      when: `If ${each.node} fails, no other node starts`,
      failed: each.node,
    })),
    ...simulations
      .filter(({ hasData }) => hasData)
      .map((each) => ({
        down: notStartedIn(each),
        when: `If only ${each.node} has current data, Pacemaker may not start`,
        isMild: canRunAllAlone(each),
      })),
  ];
  const worstSeverity = missingConstraintSeverity(configuration, toolResults);
  const reported = new Set<Resource>();
  return problems.flatMap(({ down: allDown, when, isMild, failed }) => {
    const down = allDown.filter((each) => !reported.has(each));
    const [first] = down;
    if (first === undefined) return [];
    for (const each of down) reported.add(each);
    const reversed = reversedColocation(configuration, worstSeverity);
    const cause = causeOf(configuration, down, failed);
    // A conditional ban, such as a ping rule, is common in working clusters. Do not blame it if there is a
    // better explanation.
    if (reversed.length > 0 && (cause === undefined || cause.isConditional === true)) return reversed;
    // Such a resource must at least start, as long as all nodes are there.
    const missed = down.filter((each) => !(started.has(each) && isApartOnPurpose(configuration, each)));
    const isSerious =
      cause?.isIntended !== true &&
      isMild !== true &&
      missed.some((each) => isEssential(configuration, each, down) || down.length === all.length);
    const names = down.map((each) => (isPromotable(each) ? `${each.id} as promoted` : each.id));
    const found = finding('no-takeover', isSerious ? worstSeverity : 'warning', cause?.at ?? first.at, {
      message: `${when} ${listed(names, 5)}.`,
      consequence: `${isSerious ? 'It' : 'Unless that is intended, it'} stays down until somebody steps in.`,
      remedy:
        cause === undefined
          ? "Check its constraints; 'crm_simulate --show-scores' shows where it may run."
          : `The likely cause is ${cause.text}.`,
      about: isSerious && failed !== undefined ? [failed] : [],
      isNotReproducedByTwin: cause?.isLeftOutOfTwin === true || missed.length === 0,
    });
    return reversed.concat(found);
  });
};

/**
 * Returns true if clients miss a resource that is down. One with an unknown agent may be a helper, unless its
 * address or storage then serves nothing.
 */
function isEssential(configuration: Configuration, resource: Resource, down: readonly Resource[]): boolean {
  if (kindOf(resource) !== 'other') return true;
  const group = movingWith(configuration, resource);
  const applications = group.filter(
    (each) => serviceKinds.includes(kindOf(each)) || (kindOf(each) === 'other' && keepsData(each) !== 'no'),
  );
  const hasClients = group.some((each) => ['address', 'filesystem', 'drbd'].includes(kindOf(each)));
  return hasClients && applications.includes(resource) && applications.every((each) => down.includes(each));
}

function reversedColocation(
  configuration: Configuration,
  severity: AuditFinding['severity'],
): AuditFinding[] {
  const isStorage = (id: string): boolean =>
    membersOf(configuration, id).some((each) => kindOf(each) === 'drbd');
  return (configuration.cib?.constraints ?? [])
    .filter(
      ({ kind, leader, follower }) =>
        kind === 'colocation' &&
        isStorage(follower) &&
        !isStorage(leader) &&
        membersOf(configuration, leader).some(canFailOver),
    )
    .map(({ leader, follower, at }) =>
      finding('storage-follows-service', severity, at, {
        message: `${follower} is placed where ${leader} runs, instead of the other way round.`,
        consequence:
          'Pacemaker can choose a server on which DRBD cannot be promoted, and the service stays down.',
        remedy: `Swap them: colocate ${leader} with the promoted role of ${follower}.`,
      }),
    );
}

const preferredNodeText = (node: string): string => (hasPlaceholder(node) ? 'its preferred node' : node);

export const failsBack: Rule = (configuration, { simulations }) => {
  const { haCf, haresources } = configuration;
  const consequence = 'Clients stall a second time, at an unplanned moment.';
  const option = optionOf(haCf, 'auto_failback', 'nice_failback');
  const at = (option ?? wordsOf(haCf, 'node')[0])?.at;
  const isFailbackOff = (option?.name === 'nice_failback' ? isOn : isOff)(option?.value);
  if (managerOf(configuration) === 'heartbeat' && at !== undefined && !isFailbackOff)
    return finding('fails-back', 'warning', at, {
      message: `The service moves back when ${preferredNodeText(haresources?.[0]?.node ?? '')} returns.`,
      consequence,
      remedy: 'Set auto_failback off.',
      set: ['autoFailback=off'],
    });
  const outcomes = [...(simulations?.byNode ?? []), ...(simulations?.otherPlacements ?? [])]
    .map((each) => ({ node: each.node, ...outcomeOf(each) }))
    .filter(({ down }) => down.length === 0);
  const moving = outcomes.flatMap(({ back, attracted }) => [...back, ...attracted]);
  const isFirstOfService = (resource: Resource): boolean =>
    moving.find((each) => movingWith(configuration, resource).includes(each)) === resource;
  return [...new Set(moving)].filter(isFirstOfService).map((resource) => {
    const movesBack = outcomes.some(({ back }) => back.includes(resource));
    const causes = outcomes.filter(({ back, attracted }) =>
      (movesBack ? back : attracted).includes(resource),
    );
    const nodes = [...new Set(causes.map(({ node }) => preferredNodeText(node)))].join(' or ');
    const { id } = outermostOf(resource);
    return finding('fails-back', 'warning', resource.at, {
      message: movesBack
        ? `${id} moves back when ${nodes} returns.`
        : `${id} moves to ${nodes} when that node returns.`,
      consequence: movesBack ? consequence : 'Its clients stall at an unplanned moment.',
      remedy:
        'Set a resource-stickiness above its location and colocation scores, and clear any constraints left by a manual move.',
      set: stickinessSetting(configuration, resource),
    });
  });
};

/**
 * Returns the `--set` argument that raises resource-stickiness above the sum of all scores that could move
 * it.
 */
function stickinessSetting(configuration: Configuration, resource: Resource): string[] {
  const keptApart = descendantsOf(configuration.cib?.configuration, 'rsc_colocation').filter((each) =>
    /^-\d/.test(attribute(each, 'score')),
  );
  const scores = [...locationsOf(configuration), ...keptApart]
    .flatMap((each) => [each, ...each.children])
    .map((each) => Math.abs(Number(attribute(each, 'score').replace(/^\+?INFINITY/, '1e6'))) || 0);
  const score = scores.reduce((sum, each) => sum + each, 100);
  const owner = [resource, ...resource.parents].find(({ meta }) => optionOf(meta, 'resource-stickiness'));
  return [`${owner?.id ?? 'rsc_defaults'}.resource-stickiness=${score < 1e6 ? score : 'INFINITY'}`];
}

export const notRestarted: Rule = (_, { simulations }) =>
  (simulations?.failures ?? [])
    .filter(({ to }) => to === undefined)
    .map(({ resource: { id, at } }) =>
      finding('not-restarted', 'warning', at, {
        message: `If ${id} fails, Pacemaker does not start it again.`,
        consequence: 'Unless that is intended, it stays down until somebody steps in.',
        remedy: 'Remove on-fail from its monitor, or set it to restart.',
        about: [id],
        set: [`${id}.monitor.on-fail=restart`],
      }),
    );

export const notMonitored: Rule = (configuration, _, cluster) => {
  const consequence = 'If it dies on a healthy server, nothing restarts or moves it.';
  const manager = managerOf(configuration);
  const services = servicesOf(configuration).filter(
    (each) => serviceKinds.includes(kindOf(each)) || each.agent.startsWith('systemd:'),
  );
  if (managerFactsOf(configuration)?.monitorsResources !== true) {
    const { instances = [], checks = [] } = configuration.keepalived ?? {};
    const tracks = instances.some(({ options }) =>
      options.some(
        ({ name, value }) =>
          name === 'track_process' ||
          (name === 'track_script' && checks.some((each) => each.name === value.split(' ')[0])),
      ),
    );
    const isWatched = tracks || resourcesOf(configuration).some(({ type }) => /^mon(?:it)?$/.test(type));
    // Without storage, any check would do, and `unwatchedService` asks for one.
    const hasOwnFinding = unwatchedProgramOf(cluster) !== undefined;
    return services.slice(0, isWatched || hasOwnFinding ? 0 : 1).map(({ id, at }) =>
      finding('unwatched', 'note', at, {
        message: `${manager ?? ''} watches the servers, but not ${id}.`,
        consequence: `Unless another program watches it, nothing restarts or moves it if it dies.`,
        remedy:
          manager === 'heartbeat'
            ? 'Let mon or monit watch it, or use Pacemaker.'
            : 'Define a vrrp_script, and name it in track_script.',
        about: [id],
      }),
    );
  }
  return [
    ...services
      .filter((each) => monitorsOf(each).length === 0)
      .map(({ id, at, operations }) =>
        finding('unwatched', 'warning', at, {
          message: `${id} has no monitor.`,
          consequence,
          remedy: 'Add: op monitor interval=20s.',
          about: [id],
          set: [`${id}.monitor.interval=20s`],
          ...(operations.some(
            (each) => valueOf(each, 'name') === 'monitor' && isOff(valueOf(each, 'enabled')),
          ) && { message: `The monitor of ${id} is disabled.`, remedy: 'Remove enabled=false.', set: [] }),
        }),
      ),
    ...resourcesOf(configuration, 'drbd')
      .filter(
        (each) =>
          isPromotable(each) && !monitorsOf(each).some(({ role }) => /^(?:Master|Promoted)$/i.test(role)),
      )
      .map(({ id, at }) =>
        finding('unwatched', 'warning', at, {
          message: `${id} has no monitor for its promoted role.`,
          consequence: 'Pacemaker does not notice when the active replica loses its disk or its role.',
          remedy: 'Add a monitor with role=Promoted (Master before Pacemaker 2.1) and a unique interval.',
        }),
      ),
  ];
};
