import { messageOf } from '../../../lab/util/errors.ts';
import type { Health } from '../../../lab/stack.ts';
import { condition, unlessWrong, type Condition } from '../guest/conditions.ts';
import { describeDrbd, drbdProblems } from './drbd.ts';
import type { DrbdState } from './drbd.ts';
import { peerOf, serverNames } from './servers.ts';
import type { Reachable } from './servers.ts';

/** What one look at a server of a heartbeat cluster shows. */
export interface ServerView {
  /** What heartbeat says of the other server, e.g. `active`, and of each link to it, e.g. `up`. */
  peer: string;
  links: readonly { name: string; state: string }[];
  /** Each part of the service: whether it is here, in words and as a flag. */
  parts: readonly { found: string; here: boolean }[];
  drbd: DrbdState | undefined;
}

export interface Expectation {
  preferred: string;
  /** False: the service may be on either server, as long as it is on one. */
  failsBack: boolean;
}

/** Checks the servers. A server that does not respond fails its checks; no error is thrown. */
export async function serverHealth(
  lab: Reachable,
  look: (server: string) => Promise<ServerView>,
  { preferred, failsBack }: Expectation,
): Promise<Health> {
  const views = await Promise.all(
    serverNames(lab).map(async (name) => {
      try {
        return { name, view: await look(name) };
      } catch (error) {
        return { name, error: messageOf(error) };
      }
    }),
  );
  const holder = views.find(({ view }) => view !== undefined && servesWhole(view))?.name;
  const expected = failsBack ? preferred : (holder ?? preferred);
  return views.flatMap(({ name, view, error }) =>
    view === undefined
      ? [silent(name, error)]
      : serverConditions(name, peerOf(lab, name), view, name === expected),
  );
}

/** It has every part of the service. */
export function servesWhole({ parts }: ServerView): boolean {
  return parts.every((part) => part.here);
}

/** Checks one server, which should be active or on standby. */
export function serverConditions(name: string, peer: string, view: ServerView, holds: boolean): Condition[] {
  const { parts, links, drbd } = view;
  const idle = parts.every((part) => !part.here) && drbd?.role === 'Secondary';
  const contact = [`${peer} ${view.peer}`, ...links.map((link) => `link ${link.name} ${link.state}`)].join(
    ', ',
  );
  const isHeard = view.peer === 'active' && links.every((link) => link.state === 'up');
  const has = [...parts.map((part) => part.found), `DRBD ${drbd?.role ?? 'unconfigured'}`].join(', ');
  const serves = servesWhole(view) && drbd?.role === 'Primary';
  return [
    condition(
      `${name} sees ${peer}`,
      contact,
      !isHeard && `${name} misses heartbeats of ${peer}: ${contact}`,
    ),
    holds
      ? condition(`${name} is active`, has, !serves && `${name} is not active: ${has}`)
      : condition(`${name} is on standby`, has, !idle && `${name} is not on standby: ${has}`),
    replicaCondition(name, peer, drbd),
  ];
}

export function replicaCondition(name: string, peer: string, drbd: DrbdState | undefined): Condition {
  const problem = drbdProblems(drbd, name, peer).join('; ');
  return condition(`${name}: both replicas are connected and up to date`, describeDrbd(drbd), problem);
}

/** The condition of a server that does not answer. */
export function silent(name: string, error: string): Condition {
  return unlessWrong(`${name} responds`, `${name} does not respond`, [error]);
}

/** The condition of a cluster in which either server may be active. @param othersIdle no other server has a part of the service */
export function rolesCondition(active: readonly string[], othersIdle: boolean, found: string): Condition {
  const wrong =
    active.length === 1
      ? !othersIdle && 'the other server is not on standby'
      : `${active.length === 0 ? 'no server is' : 'both servers are'} active`;
  return condition(
    'one server is active, the other on standby',
    found,
    wrong !== false && `${wrong}: ${found}`,
  );
}
