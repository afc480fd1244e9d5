// The shell functions that the commands of a plan call on the servers.
import { guestProgram } from '../../util/programs/guest-program.ts';

const files = ['files.sh', 'pacemaker.sh', 'corosync.sh', 'drbd.sh', 'daemons.sh'];

/** Returns the text of each file that defines a function which one of these commands calls. */
export function functionsFor(commands: readonly string[]): string {
  const words = new Set(commands.flatMap((command) => command.match(/\w+/g) ?? []));
  return files
    .map((name) => guestProgram(new URL(`functions/${name}`, import.meta.url)).trimEnd())
    .filter((text) => text.match(/^\w+(?=\(\))/gm)?.some((name) => words.has(name)))
    .join('\n\n');
}
