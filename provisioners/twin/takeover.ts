import type { Resource } from '../../lab/own-cluster/cluster.ts';
import { kindOf, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import { placeText, valueOf } from '../../lab/own-cluster/source.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import type { Budget, Patience, PhaseMarker, Settings, Takeover } from '../../lab/stack.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import { budgetOf, patienceFor, sum } from '../parts/cluster/takeover.ts';
import type { Design } from './design.ts';
import { settingLines } from './tunables.ts';

const phaseOfKind: Partial<Record<ResourceKind, PhaseName>> = {
  drbd: 'promote',
  volumes: 'mount',
  filesystem: 'mount',
  nfs: 'serve',
  apache: 'serve',
  nginx: 'serve',
  target: 'serve',
  export: 'export',
  lun: 'lun',
  mariadb: 'database',
  postgresql: 'database',
};

/** Returns each phase with the last resource that starts in it. A resource without a phase counts for the next one. */
function startsOf({ group, address }: Design): { name: PhaseName; resource: Resource }[] {
  const nameOf = (resource: Resource): PhaseName | undefined => {
    if (resource === address) return 'address';
    if (kindOf(resource) === 'portblock')
      return valueOf(resource.params, 'action') === 'unblock' ? 'unblock' : undefined;
    return kindOf(resource) === 'other' ? 'other-resources' : phaseOfKind[kindOf(resource)];
  };
  return group.flatMap((resource) => {
    const name = nameOf(resource);
    return name !== undefined && group.findLast((each) => nameOf(each) === name) === resource
      ? [{ name, resource }]
      : [];
  });
}

/** Each phase names the line of the user's files that governs it. */
export function phases(design: Design, takeover: Takeover, settings: Settings): PhaseMarker[] {
  const { manager, usage } = design;
  const on = takeover.to;
  const lines = new Map(Object.entries(settingLines(design.configuration)));
  const withLine = (marker: PhaseMarker): PhaseMarker => {
    const line = lines.get(/([\w.-]+)=/.exec(marker.governedBy ?? '')?.[1] ?? '');
    return line === undefined
      ? marker
      : { ...marker, governedBy: `${marker.governedBy ?? ''} (${placeText(line)})` };
  };
  const starts = startsOf(design).map(({ name, resource }) =>
    phase(name, {
      on,
      ends: manager.started(resource),
      governedBy: `${resource.type} (${placeText(resource.at)})`,
    }),
  );
  return [
    ...manager.begins(takeover, settings),
    ...(takeover.failed === true ? [phase('give-up', { on })] : starts),
    ...usage.phases(takeover, settings),
  ].map(withLine);
}

export function budget(design: Design, takeover: Takeover, settings: Settings): Budget {
  const away = design.manager.awayTerms(
    takeover,
    settings,
    startsOf(design).map(({ name }) => name),
  );
  return budgetOf([...away, ...design.usage.terms(sum(away), takeover, settings)]);
}

/** DRBD's default, in MiB/s. */
const slowestResync = 0.25;

export function patience(design: Design, settings: Settings): Patience {
  const seconds = (cause: Takeover['cause']): number =>
    budget(design, { cause, from: design.manager.preferred.node, to: '', emulated: true }, settings).seconds;
  return patienceFor({
    lostSeconds: seconds('node-lost'),
    plannedSeconds: seconds('planned'),
    joinSeconds: design.manager.anatomy(settings).bootAlone.waitMs / 1000,
    resyncSeconds: numberSetting(settings, 'drbd.size') / slowestResync,
  });
}
