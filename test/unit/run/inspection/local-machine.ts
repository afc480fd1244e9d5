import { execa } from 'execa';
import type { InspectedMachine } from '../../../../lab/run/inspection/replies.ts';

/** A machine that runs its commands on this host. */
export function localMachine(name: string): InspectedMachine {
  return {
    name,
    exec: async (command) => {
      const { stdout, stderr, exitCode } = await execa('sh', ['-c', command], {
        reject: false,
        env: { TZ: 'CET-1' },
      });
      return { stdout, stderr, status: exitCode ?? null };
    },
  };
}
