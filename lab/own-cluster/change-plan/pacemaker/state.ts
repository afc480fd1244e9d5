// The health of a running Pacemaker, and the port that portblock closes.
import { everyServer } from '../../../results/change-plan.ts';
import type { Configuration } from '../../cluster.ts';
import { editsOfKind, type Edit, type NewResource } from '../../formats/edit.ts';
import { movingWith, resourcesOf } from '../../resources.ts';
import { valueOf, type Option } from '../../source.ts';
import { allOf, type Step } from '../part.ts';

/**
 * The plan's own maintenance mode does not count as trouble.
 * @param added further resources that must run
 */
export function pacemakerIsHealthy(configuration: Configuration, added: readonly string[] = []): string {
  const isWanted = ({ meta }: { meta: readonly Option[] }): boolean =>
    valueOf(meta, 'target-role')?.toLowerCase() !== 'stopped';
  const services = resourcesOf(configuration, 'address')
    .map((address) => movingWith(configuration, address))
    .filter((service) => service.every((each) => [each, ...each.parents].every(isWanted)));
  const ids = new Set([...services.flat().map(({ id }) => id), ...added]);
  return ['is_healthy', ...ids].join(' ');
}

export const setMaintenanceMode = 'crm_attribute --type crm_config --name maintenance-mode';

/** See `in_our_maintenance` in functions/pacemaker.sh for the spelling. */
export const beginMaintenance = `maintenance_mode || ${setMaintenanceMode} --update TruE`;

export const isPortblock = ({ params }: NewResource): boolean => 'portno' in params;

export function addedPortblocks(edits: readonly Edit[]): NewResource[] {
  return editsOfKind(edits, 'resource')
    .map(({ resource }) => resource)
    .filter(isPortblock);
}

function rulesOf(portblocks: readonly NewResource[]): string[] {
  const rules = portblocks.map(
    ({ params: { ip = '', portno = '' } }) => `INPUT -p tcp -d ${ip} -m multiport --dports ${portno} -j DROP`,
  );
  return [...new Set(rules)];
}

/** iptables ends with 1 only if it has looked, and not found the rule. */
const isOpen = (rule: string): string => `test "$(iptables -C ${rule} 2>/dev/null || echo $?)" = 1`;
const open = (rule: string): string => `while iptables -D ${rule} 2>/dev/null; do :; done`;

export function portsAreOpen(portblocks: readonly NewResource[]): Step {
  return {
    title: 'Check that the port is open',
    on: everyServer,
    command: allOf(...rulesOf(portblocks).map(isOpen)),
  };
}

/** Does what the stop of these resources would do in the end, without closing the port first. */
export function releasePorts(portblocks: readonly NewResource[]): Step {
  const rules = rulesOf(portblocks);
  const states = portblocks.map(({ id }) => `/run/resource-agents/${id}`);
  return {
    title: 'Open the port, and remove the state of portblock',
    on: everyServer,
    command: [...rules.map(open), `rm -f ${states.join(' ')}`].join('\n'),
    check: allOf(...rules.map(isOpen), ...states.map((state) => `test ! -e ${state}`)),
  };
}

/** A cluster that Pacemaker still manages stays so, unless its port is closed: a server may just have died. */
export function rescueSteps(portblocks: readonly NewResource[]): Step[] {
  const rules = rulesOf(portblocks);
  const openPorts: Step = {
    title: 'Open the port',
    on: everyServer,
    command: [
      'timeout 120 crm_resource --wait || true',
      ...rules.map((rule) => `! iptables -C ${rule} 2>/dev/null || ${beginMaintenance}\n${open(rule)}`),
    ].join('\n'),
    check: allOf(...rules.map(isOpen)),
  };
  const sayMode: Step = {
    title: 'Ask for the mode of the cluster',
    on: everyServer,
    command: "if maintenance_mode; then echo 'The cluster is in maintenance mode: nothing fails over.'; fi",
  };
  return [...(rules.length === 0 ? [] : [openPorts]), sayMode];
}
