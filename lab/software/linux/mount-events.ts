import type { Monitor } from '../../stack.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';

/**
 * Reports when a server mounts or unmounts a shared disk. A mount counts as a promotion, because only one
 * server may mount it.
 */
export function mountEvents(node: string, folders: readonly string[]): Monitor {
  return {
    node,
    command: `exec ${perlCommand(guestProgram(new URL('mount-events.pl', import.meta.url)), ...folders)}`,
    parse: (line) => {
      const [, guestMs, isMounted, subject] = /^([\d.]+) ([01]) (\S+)$/.exec(line) ?? [];
      if (subject === undefined) return undefined;
      const [kind, state] = isMounted === '1' ? ['promoted', 'mounted'] : ['demoted', 'not mounted'];
      return { source: 'kernel', kind, subject, text: `${subject} is ${state}`, guestMs: Number(guestMs) };
    },
  };
}
