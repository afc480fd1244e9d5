import type { Lab } from '../../../lab/provider.ts';
import type { Settings, Stack, Takeover } from '../../../lab/stack.ts';
import type { Reachable } from '../../../provisioners/model/cluster-model.ts';

type Rest<F> = F extends (lab: Lab, ...rest: infer R) => unknown ? R : never;

/** The members of a stack as functions, for labs that only answer commands. */
export function membersOf(stack: Stack) {
  return {
    health: (lab: Reachable, ...rest: Rest<Stack['health']>) => stack.health(lab as Lab, ...rest),
    readBack: (lab: Reachable, ...rest: Rest<Stack['readBack']>) => stack.readBack(lab as Lab, ...rest),
    active: (lab: Reachable) => stack.active(lab as Lab),
    redundant: (lab: Reachable) => stack.redundant(lab as Lab),
    phases: (takeover: Takeover, settings: Settings) => stack.phases(takeover, settings),
    budget: (takeover: Takeover, settings: Settings) => stack.budget(takeover, settings),
    timeouts: (settings: Settings) => stack.timeouts(settings),
  };
}

/** Returns what a check of health runs on the first server. */
export async function healthScript(stack: Stack, settings: Settings): Promise<string> {
  const scripts: string[] = [];
  const exec = (script: string) => {
    scripts.push(script);
    return Promise.resolve({ stdout: '', stderr: '', status: 0 });
  };
  await membersOf(stack).health({ topology: stack.topology(), machine: () => ({ exec }) }, settings, {
    thorough: false,
  });
  return scripts[0] ?? '';
}
