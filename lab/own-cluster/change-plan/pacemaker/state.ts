// The health of a running Pacemaker, its maintenance mode, and the port that portblock closes.
import { everyServer, oneServer } from '../../../results/change-plan.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import type { Configuration } from '../../cluster.ts';
import { editsOfKind, type Edit, type NewResource } from '../../formats/edit.ts';
import { movingWith, resourcesOf } from '../../resources.ts';
import { valueOf, type Option } from '../../source.ts';
import { allOf, type Step } from '../part.ts';
import { cibHas, cibLacks } from './cib-checks.ts';

const troubles = [
  'online="false"',
  '(standby|maintenance|maintenance.mode|unclean|pending|failed)="true"',
  'with_quorum="false"',
  '<failure ',
].join('|');

/** @param added further resources that must run */
export function pacemakerIsHealthy(configuration: Configuration, added: readonly string[] = []): string {
  const isWanted = ({ meta }: { meta: readonly Option[] }): boolean =>
    valueOf(meta, 'target-role')?.toLowerCase() !== 'stopped';
  const services = resourcesOf(configuration, 'address')
    .map((address) => movingWith(configuration, address))
    .filter((service) => service.every((each) => [each, ...each.parents].every(isWanted)));
  const ids = new Set([...services.flat().map(({ id }) => id), ...added]);
  return allOf(
    'status=$(crm_mon --output-as=xml 2>/dev/null || crm_mon --as-xml)',
    `! echo "$status" | grep -E ${shellQuote(troubles)}`,
    [
      `(for id in ${[...ids].join(' ')}; do`,
      String.raw`  echo "$status" | grep -Eq "<resource id=\"$id[:\"].* active=\"true\".* managed=\"true\"" ||`,
      '    { echo "$id does not run, or is not managed"; exit 1; }',
      'done)',
    ].join('\n'),
  );
}

const maintenancePair = '//crm_config/*/nvpair[@name="maintenance-mode"][@value="true"]';
const maintenanceCommand = 'crm_attribute --type crm_config --name maintenance-mode';
const waitUntilIdle = 'crm_resource --wait';

export const enterMaintenance: Step = {
  title: 'Enter maintenance mode',
  on: oneServer,
  command: `${maintenanceCommand} --update true\n${waitUntilIdle}`,
  check: cibHas(maintenancePair),
  why: 'Until this mode ends, Pacemaker monitors nothing, and nothing fails over.',
};

/** Leaves the property as it was collected. @param isHealthy the check of the cluster afterwards */
export function leaveMaintenance({ cib }: Configuration, isHealthy: string): Step {
  const written = valueOf(cib?.properties, 'maintenance-mode');
  const how =
    written === undefined ? '--delete' : `--update ${/^(?:no|off|n|0)$/i.test(written) ? written : 'false'}`;
  return {
    title: 'Leave maintenance mode',
    on: oneServer,
    command: `${maintenanceCommand} ${how}\n${waitUntilIdle}`,
    check: allOf(cibLacks(maintenancePair), isHealthy),
    // Pacemaker has finished by then, and a failed service should not wait for its undo.
    waitSeconds: 5,
  };
}

/** A failed start would keep the service from its server. */
export const clearFailures: Step = {
  title: 'Clear the failures',
  on: oneServer,
  command: 'crm_resource --cleanup',
  check: cibLacks('//status//nvpair[starts-with(@name, "fail-count-")]'),
};

export function addedPortblocks(edits: readonly Edit[]): NewResource[] {
  return editsOfKind(edits, 'resource').flatMap(({ resource }) =>
    'portno' in resource.params ? resource : [],
  );
}

function rulesOf(portblocks: readonly NewResource[]): string[] {
  const rules = portblocks.map(
    ({ params: { ip = '', portno = '' } }) => `INPUT -p tcp -d ${ip} -m multiport --dports ${portno} -j DROP`,
  );
  return [...new Set(rules)];
}

const isOpen = (rule: string): string => `! iptables -C ${rule} 2>/dev/null`;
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
      `timeout 120 ${waitUntilIdle} || true`,
      ...rules.map((rule) => `${isOpen(rule)} || ${maintenanceCommand} --update true\n${open(rule)}`),
    ].join('\n'),
    check: allOf(...rules.map(isOpen)),
  };
  const sayMode: Step = {
    title: 'Ask for the mode of the cluster',
    on: everyServer,
    command: `if ${cibHas(maintenancePair)} 2>&1; then echo 'The cluster is in maintenance mode: nothing fails over.'; fi`,
  };
  return [...(rules.length === 0 ? [] : [openPorts]), sayMode];
}
