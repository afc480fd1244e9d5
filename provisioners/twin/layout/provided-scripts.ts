// Decides whether the user's own script, agent or unit can run in the twin.
import { basename } from 'node:path/posix';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf, isInNoClone } from '../../../lab/own-cluster/resources.ts';
import { linesOf, uncommented, type Source } from '../../../lab/own-cluster/source.ts';
import type { Input } from '../basics/input.ts';
import { isSelfContained } from '../basics/real-agents.ts';
import { words } from '../../../lab/util/text/words.ts';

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

/**
 * Returns true if a file is the resource's script or unit. Such files have the kind 'verbatim', because lab
 * does not parse them.
 */
export function isScriptOf({ type }: Resource, source: Source): boolean {
  return source.kind === 'verbatim' && [type, `${type}.service`].includes(basename(source.file));
}

/**
 * Returns whether the user provides the resource's script, agent or unit, and also the program that it
 * starts.
 */
export function isProvided(input: Input, resource: Resource): boolean {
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
export function missingProgramOf(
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
