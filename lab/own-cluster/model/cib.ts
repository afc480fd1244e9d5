import type { Corosync } from './corosync.ts';
import type { Resource } from './resource.ts';
import type { Line, Option, Place, Source } from '../source.ts';
import { attribute, type Element } from '../../util/xml/element.ts';
import { words } from '../../util/text/words.ts';

/** The configuration of Pacemaker. */
export interface Cib extends AgentAnswers {
  /** The first file of this configuration. */
  source: Source;
  /**
   * True if parts were skipped or have placeholders. Something that seems to be missing may then exist on the
   * real servers.
   */
  isPartial: boolean;
  configuration: Element;
  nodes: { name: string; addresses: string[]; at: Place }[];
  /**
   * What `pcs cluster setup` writes to corosync.conf; undefined without that command, or if it is unknown.
   */
  impliedCorosync: Corosync | undefined;
  /** The commands of pcs that change the quorum options or the quorum device. */
  quorumCommands: PcsCommand[];
  /** What the commands of pcs set for SBD, under the names of `Configuration.sbd`. */
  sbd: Option[];
  properties: Option[];
  /** The meta attributes in rsc_defaults. */
  defaults: Option[];
  operationDefaults: Option[];
  resources: Resource[];
  constraints: Constraint[];
  separations: Separation[];
  /** The errors that crm_verify reports. */
  errors: Line[];
  /** The names of the cluster properties that the Pacemaker in the sandbox knows. */
  knownProperties: string[];
}

/** The results of validating the resources with the OCF agents of Debian 12. */
export interface AgentAnswers {
  /** The parameters of each agent; null if the agent is not installed in the sandbox. */
  knownParams: Record<string, string[] | null>;
  /**
   * The agents' error messages. `since` is the version of resource-agents from which the parameters are
   * valid, if any.
   */
  refusals: { id: string; message: string; since?: string }[];
  /** The resources whose agent did not answer in time. */
  unanswered: Resource[];
}

/** In a colocation, `follower` runs where `leader` runs. In an order constraint, it starts after `leader`. */
export interface Constraint {
  kind: 'colocation' | 'order';
  leader: string;
  follower: string;
  /**
   * True if the constraint has rsc-role. Also true if it has resource sets, which may name roles that lab
   * does not read.
   */
  hasRole?: boolean;
  at: Place;
}

/** A colocation that keeps `follower` away from the node on which `leader` serves. */
export interface Separation extends Constraint {
  isMandatory: boolean;
}

/** The words of a command after `pcs`. */
export interface PcsCommand {
  words: string[];
  at: Place;
}

/**
 * The properties that Pacemaker 3.0.2 renamed, with their older names. If both are set, the newer name takes
 * precedence.
 */
export const oldNameByNewName: ReadonlyMap<string, string> = new Map([
  ['fencing-enabled', 'stonith-enabled'],
  ['fencing-action', 'stonith-action'],
  ['fencing-timeout', 'stonith-timeout'],
  ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'],
  ['fencing-max-attempts', 'stonith-max-attempts'],
  ['fencing-reaction', 'fence-reaction'],
]);

/** Returns a property by its newer name, or else by its older one. */
export function propertyOf(properties: readonly Option[], newerName: string): Option | undefined {
  const named = (wanted?: string): Option | undefined => properties.find(({ name }) => name === wanted);
  return named(newerName) ?? named(oldNameByNewName.get(newerName));
}

/** The meta attributes in Pacemaker Explained 1.1 to 3.0. No tool lists them. */
export const metaAttributes = words(`
  priority critical target-role is-managed maintenance resource-stickiness requires migration-threshold failure-timeout multiple-active
  allow-migrate allow-unhealthy-nodes container-attribute-target remote-node remote-port remote-addr remote-connect-timeout provides
  clone-max clone-node-max clone-min notify globally-unique ordered interleave promotable promoted-max promoted-node-max master-max
  master-node-max collocated restart-type description`);

/** Pacemaker 2.1 has renamed the roles, and crmsh translates the old names. */
export const currentRole = (role = ''): string =>
  role.replace(/^Master$/i, 'Promoted').replace(/^Slave$/i, 'Unpromoted');

/** @param agent such as ocf:pacemaker:Dummy or systemd:nginx */
export function setAgent(primitive: Element, agent: string): Element {
  const [standard = '', provider = '', type] = agent.split(':');
  primitive.attributes = {
    id: attribute(primitive, 'id'),
    class: standard,
    ...(type === undefined ? { type: provider } : { provider, type }),
  };
  return primitive;
}
