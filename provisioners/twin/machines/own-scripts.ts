import { basename, dirname } from 'node:path/posix';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { statementsOf, type Source } from '../../../lab/own-cluster/source.ts';
import type { Script } from '../../../lab/results/cluster/twin-facts.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { file, run } from '../../parts/guest/steps.ts';
import type { Layout } from '../layout/layout.ts';
import { programOf } from '../basics/known-service.ts';
import { onActionOf } from '../basics/occasions.ts';
import { isProvided, isScriptOf, missingProgramOf, runsUnchanged } from '../layout/provided-scripts.ts';

/**
 * Returns the unit of the daemon that stands in for the user's application. It stores the clients' records.
 */
export function testDaemonUnit(serviceNumber: number): string {
  return `lab-records${serviceNumber}`;
}

/** Returns the systemd unit that implements a resource in the twin, if there is one. */
export function unitOf(layout: Layout, resource: Resource): string | undefined {
  const replaced = layout.services.find(
    ({ serviceType }) => serviceType.protocol === 'records' && serviceType.resource === resource,
  );
  return replaced === undefined
    ? programOf(layout, resource)?.unit
    : testDaemonUnit(replaced.serviceType.number);
}

/** Returns whether a resource of heartbeat or keepalived needs a stand-in, and reports it if so. */
export function reportIfReplaced(layout: Layout, resource: Resource): boolean {
  const unit = unitOf(layout, resource);
  if (runsUnchanged(layout, resource) || (unit === undefined && kindOf(resource) !== 'other')) return false;
  const does = unit
    ? `is replaced by a script that starts and stops ${unit}.service`
    : 'is not installed in the twin, so its stand-in does nothing';
  const dummy = { what: 'a dummy', instead: resource.type, when: onActionOf(resource) };
  layout.addCaveat(resource.at, `${resource.type} ${does}.`, ...(unit === undefined ? [dummy] : []));
  return true;
}

/**
 * Copies the user's own scripts to the servers. Scripts for standard services such as NFS are left out in
 * favour of Debian's.
 */
export function ownScriptSteps(layout: Layout): PlanStep[] {
  const own = resourcesOf(layout.configuration).filter((each) => isProvided(layout, each));
  return layout.servers.flatMap(({ node, configuration }) =>
    configuration.sources
      .filter((source) => source.kind === 'verbatim' && !source.file.includes('etc/tgt/'))
      .flatMap((source) => {
        const path =
          /\/(?:etc|usr)\/.*/.exec(`/${source.file}`)?.[0] ?? `/etc/ha.d/resource.d/${basename(source.file)}`;
        if (/^\/usr\/local\/|\.service\.d\//.test(path) || own.some((each) => isScriptOf(each, source)))
          return [
            run([node], `Create ${dirname(path)}`, [`mkdir -p ${shellQuote(dirname(path))}`]),
            file([node], path, source.text, {
              mode: /\.service(?:$|\.d\/)/.test(path) ? 0o644 : 0o755,
              secret: true,
            }),
          ];
        const resource = resourcesOf(configuration).find((each) => isScriptOf(each, source));
        if (resource === undefined) return [];
        const missing = missingProgramOf(layout, source);
        const advice =
          missing === undefined
            ? `Only some servers have your ${resource.type}, so it gets a stand-in. Add it to the files of each server.`
            : `The twin does not seem to have ${missing}, so your ${resource.type} gets a stand-in. Supply what is missing, e.g. with twin.debs in lab.yaml, or add the resource to twin.keep to run it anyway.`;
        const caveat =
          kindOf(resource) === 'other'
            ? advice
            : `Debian's ${resource.type} runs instead of your copy; to run yours, add the resource to twin.keep in lab.yaml.`;
        const reliance = {
          what: `Debian's ${resource.type}`,
          instead: 'your copy',
          when: onActionOf(resource),
        };
        layout.addCaveat(resource.at, caveat, ...(kindOf(resource) === 'other' ? [] : [reliance]));
        return [];
      }),
  );
}

/**
 * Returns the lines of each distinct script, without comments (they may hold secrets) and without an agent's
 * XML metadata.
 */
export function quotableScripts(sources: readonly Source[]): Script[] {
  const codeIn = (line: string): string =>
    line.replace(/("[^"]*"|'[^']*')|(?<!\S)#.*|^\s*<[?/!a-z].*>$/g, '$1').replace(/\s+/g, ' ');
  const scripts = sources.filter(({ kind }) => kind === 'verbatim');
  return [...new Map(scripts.map((each) => [basename(each.file) + each.text, each])).values()].map((script) =>
    statementsOf(script, codeIn).map(({ text, at }) => ({ ...at, text })),
  );
}
