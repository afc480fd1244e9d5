import { basename, dirname } from 'node:path/posix';
import type { Resource } from '../../lab/own-cluster/model/resource.ts';
import { kindOf, resourcesOf, isInNoClone } from '../../lab/own-cluster/resources.ts';
import { linesOf, statementsOf, uncommented, type Source } from '../../lab/own-cluster/source.ts';
import type { Script } from '../../lab/results/cluster/twin-facts.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { file, run } from '../parts/guest/steps.ts';
import type { Input } from './input.ts';
import type { Layout } from './layout.ts';
import { isSelfContained } from './real-agents.ts';
import { programOf } from './services/known-service.ts';
import { onActionOf } from './occasions.ts';
import { words } from '../../lab/util/text/words.ts';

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

/** Returns true if the twin can run the real agent, because the user or the image supplies it. */
export function runsUnchanged(input: Input, resource: Resource): boolean {
  return isProvided(input, resource) || isSelfContained(resource);
}

/**
 * Returns whether this is an uncloned resource that the twin replaces with a dummy. One of these may later be
 * chosen to run lab's test daemon.
 */
export function becomesDummy(input: Input, resource: Resource): boolean {
  return kindOf(resource) === 'other' && !runsUnchanged(input, resource) && isInNoClone(resource);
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
 * Returns true if a file is the resource's script or unit. Such files have the kind 'verbatim', because lab
 * does not parse them.
 */
function isScriptOf({ type }: Resource, source: Source): boolean {
  return source.kind === 'verbatim' && [type, `${type}.service`].includes(basename(source.file));
}

/**
 * Returns whether the user provides the resource's script, agent or unit, and also the program that it
 * starts.
 */
function isProvided(input: Input, resource: Resource): boolean {
  const script = input.configuration.sources.find((each) => isScriptOf(resource, each));
  return (
    input.options.keep?.includes(resource.id) === true ||
    (kindOf(resource) === 'other' && script !== undefined && missingProgramOf(input, script) === undefined)
  );
}

/** The programs of the image that units and scripts commonly start. */
const imagePrograms =
  words(`sh bash dash env perl python3 true false sleep echo test touch rm mkdir cp mv ln cat chown chmod kill logger
  date mount umount ip socat systemctl exportfs drbdadm nice timeout start-stop-daemon pkill pgrep killall fuser sync rmdir grep sed find
  install tail head tee dd printf chgrp mktemp sort cut tr tar gzip mountpoint`);

/** Matches the executable in an Exec line of a systemd unit, after prefixes such as `-` or `@`. */
const unitProgramPattern =
  /(?=[\w./])(?<=^\s*Exec(?:Start|Stop|Reload|Condition)\w*\s*=[-@+!:\s"']*)(?:(?<=["'][-@+!:]*)\/[^"']+|[\w./][\w./+-]*)/;
/** Matches the program that an init script names as its daemon. */
const daemonPattern = /(?=\/)(?<=^\s*(?:DAEMON|daemon|exec|prog)=["']?|--exec\s+)\/[\w./+-]+/;
/** Matches programs below /opt, /home and /usr/local, including scripts that are passed to an interpreter. */
const userProgramPattern =
  /(?<![\w$}./-])\/(?:opt|home|usr\/local)\/(?:[\w./+-]*\.(?:sh|py|pl|jar)|(?:[\w./+-]+\/)?s?bin\/[\w.+-]+)(?![\w./])/g;

/** Returns the first program that a unit or a script needs, and that neither the image nor the files have. */
function missingProgramOf(
  { configuration: { sources }, options }: Input,
  script: Source,
): string | undefined {
  // Assume that nothing is missing if the user adds packages, because they may contain any program.
  if ((options.debs ?? options.apt) !== undefined) return undefined;
  const patterns = [unitProgramPattern, daemonPattern, userProgramPattern];
  // Skip commands that begin with "-", because systemd ignores their failure. Never skip ExecStart, which is
  // the service itself.
  const optionalCommand = /^\s*Exec(?!Start\b)\w+\s*=[\s"']*-/;
  const isInImage = (path: string): boolean =>
    /^(?:(?:\/usr)?\/s?bin\/)?[^/]+$/.test(path) && imagePrograms.includes(basename(path));
  // systemd also looks for a bare program name in /usr/local/bin and /usr/local/sbin.
  const supplied = sources.flatMap(({ file }) => /\/usr\/local\/.*/.exec(`/${file}`) ?? []);
  const isInFiles = (path: string): boolean =>
    ['', '/usr/local/bin/', '/usr/local/sbin/'].some((folder) => supplied.includes(folder + path));
  return linesOf(script)
    .filter(({ text }) => !optionalCommand.test(text))
    .flatMap(({ text }) => patterns.flatMap((pattern) => uncommented(text).match(pattern) ?? []))
    .find((path) => !isInImage(path) && !isInFiles(path));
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
