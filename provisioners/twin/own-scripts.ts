import { basename, dirname } from 'node:path/posix';
import type { Resource } from '../../lab/own-cluster/cluster.ts';
import { kindOf, resourcesOf, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import type { Source } from '../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { file, run } from '../parts/guest/steps.ts';
import type { Input } from './input.ts';
import type { Layout } from './layout.ts';
import { missingProgramOf } from './missing-programs.ts';

/** The unit of each service in the twin. Other systems have other names for them. */
const units: Partial<Record<ResourceKind, string>> = {
  nfs: 'nfs-server',
  samba: 'smbd',
  apache: 'apache2',
  nginx: 'nginx',
  mariadb: 'mariadb',
  postgresql: 'lab-postgresql',
  target: 'tgt',
};

export function recordUnit(service: number): string {
  return `lab-records${service}`;
}

/** Returns the unit that runs for a resource, if one does. */
export function unitOf({ services }: Layout, resource: Resource): string | undefined {
  const replaced = services.find(({ offer }) => offer.use === 'records' && offer.resource === resource);
  return replaced === undefined ? units[kindOf(resource)] : recordUnit(replaced.offer.number);
}

/** Agents, scripts and units that the image has, and that need nothing outside of the twin. */
const harmless =
  /^(?:Dummy|Delay|Stateful|IPsrcaddr|SendArp|symlink|nfsnotify|nfs-mountd|nfs-idmapd|rpcbind|rpc-statd)(?:\.service)?$/;

/** Tells whether it runs in the twin as it is. */
export function staysAsItIs(input: Input, resource: Resource): boolean {
  return (
    isProvided(input, resource) ||
    (harmless.test(resource.type) && !/^heartbeat:(?!Delay|IPsrcaddr|SendArp)/.test(resource.agent))
  );
}

/** Tells whether the twin has nothing like it. */
export function doesNothing(input: Input, resource: Resource): boolean {
  return (
    kindOf(resource) === 'other' &&
    !staysAsItIs(input, resource) &&
    !resource.parents.some(({ kind }) => kind !== 'group')
  );
}

function isScriptOf({ type }: Resource, source: Source): boolean {
  return source.kind === 'copied' && [type, `${type}.service`].includes(basename(source.file));
}

/** Tells whether the user provides its script, agent or unit, with the program that it starts. */
function isProvided(input: Input, resource: Resource): boolean {
  const script = input.configuration.sources.find((each) => isScriptOf(resource, each));
  return (
    input.options.keep?.includes(resource.id) === true ||
    (kindOf(resource) === 'other' && script !== undefined && lackOf(input, script) === undefined)
  );
}

/** The user's own packages may have any program. */
function lackOf({ configuration, options }: Input, script: Source): string | undefined {
  return (options.debs ?? options.apt) === undefined
    ? missingProgramOf(script, configuration.sources)
    : undefined;
}

/** Copies the user's own scripts to the servers. Those of another system's packages would not work there. */
export function ownScriptSteps(layout: Layout): PlanStep[] {
  const own = resourcesOf(layout.configuration).filter((each) => isProvided(layout, each));
  return layout.servers.flatMap(({ node, configuration }) =>
    configuration.sources
      .filter((source) => source.kind === 'copied' && !source.file.includes('etc/tgt/'))
      .flatMap((source) => {
        const path =
          /\/(?:etc|usr)\/.*/.exec(`/${source.file}`)?.[0] ?? `/etc/ha.d/resource.d/${basename(source.file)}`;
        if (/^\/usr\/local\/|\.service\.d\//.test(path) || own.some((each) => isScriptOf(each, source)))
          return [
            run([node], `Create ${dirname(path)}`, [`mkdir -p ${shellQuote(dirname(path))}`]),
            file([node], path, source.text, {
              mode: path.includes('.service') ? 0o644 : 0o755,
              secret: true,
            }),
          ];
        const user = resourcesOf(configuration).find((each) => isScriptOf(each, source));
        if (user === undefined) return [];
        const change =
          kindOf(user) === 'other'
            ? `The twin does not have ${lackOf(layout, source) ?? ''}, so your ${user.type} gets a stand-in`
            : `Debian's ${user.type} runs instead of your copy`;
        layout.standIn(user.at, `${change}; twin.keep in lab.yaml changes that.`);
        return [];
      }),
  );
}
