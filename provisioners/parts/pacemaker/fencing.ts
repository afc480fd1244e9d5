import { fenceAgentPath, fenceDevice } from '../../../lab/machines/fabric/fencing.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { textSetting } from '../../../lab/stack/settings.ts';
import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import { element, type Element } from '../../../lab/util/xml/element.ts';
import { fencingPolicies, type DrbdFencing } from '../cluster/drbd.ts';
import { wholeSeconds } from '../../../lab/stack/setting-values.ts';
import { file, run } from '../guest/steps.ts';
import { primitive, timeouts } from './pacemaker-cib.ts';

/**
 * Returns the lab's fence agent (ClusterLabs, FenceAgentAPI.md). It reads options from standard input, or
 * from arguments when run by hand. It exits with 0 for success or "on", 2 for "off", and 1 for an error. It
 * sends requests to the host through a port; see lab/machines/fabric/fence-request.ts for the protocol. It is
 * written in Perl, which all the articles' systems have.
 */
export function fenceAgent(): string {
  return guestProgram(new URL('fence-agent.pl', import.meta.url), { fenceDevice });
}

export function fenceAgentSteps(servers: readonly string[]): PlanStep[] {
  const testCommands = [`test -c ${fenceDevice}`, `${fenceAgentPath} -o list`];
  return [
    file(servers, fenceAgentPath, fenceAgent(), {
      mode: 0o755,
      why: 'Pacemaker finds its agents by their names, fence_*, in this folder.',
    }),
    run(servers, 'Ask the host for the servers that it can power off', testCommands, {
      // On a replacement server, Pacemaker has already failed to run the missing agent, so clear those
      // failures.
      onReplacement: [...testCommands, 'crm_resource --cleanup'],
    }),
  ];
}

export function fences(values: Settings): boolean {
  return textSetting(values, 'fencing') === 'host';
}

export function drbdFencing(values: Settings): DrbdFencing {
  const policy = textSetting(values, 'drbd.fencing');
  return fencingPolicies.find((each) => each === policy) ?? 'dont-care';
}

export function fenceDeviceOf(server: string): string {
  return `fence-${server}`;
}

export function fenceResource(server: string): Element {
  return primitive(fenceDeviceOf(server), 'stonith:fence_lab', {
    params: { pcmk_host_list: server, pcmk_host_check: 'static-list' },
    operations: [...timeouts({ start: 60 }), { name: 'monitor', interval: 60, timeout: 60 }],
  });
}

/** Returns the constraint that keeps a fence device off the server that it fences. */
export function fenceBan(server: string): Element {
  const rsc = fenceDeviceOf(server);
  return element('rsc_location', { id: `${rsc}-not-on-${server}`, rsc, node: server, score: '-INFINITY' });
}

/**
 * Returns no-quorum-policy. With `ignore`, a server fenced during a partition would boot alone and fence the
 * active server. With `stop`, it waits until it has seen its peer (two_node implies wait_for_all), and the
 * survivor keeps quorum (votequorum(5)).
 */
export function quorumPolicy(fenced: boolean): 'ignore' | 'stop' {
  return fenced ? 'stop' : 'ignore';
}

export function fencingDelaySetting(seconds: number): Setting {
  return {
    name: 'fencing.delay',
    description:
      'How long the standby waits before it fences the active server. In a partition, this lets the active server win ' +
      'the fence race. The failover after a crash of the active server takes this much longer.',
    ...wholeSeconds({ current: seconds }, { min: 0, max: 60 }),
  };
}
