import { addressOf, addressesOf, clientsOf, serversOf, type Topology } from '../../machines/topology.ts';
import type { Plan } from '../../stack/plans/plan.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { VagrantfileRequest } from '../request.ts';

/**
 * A setting of a standalone Vagrantfile, e.g. `client_prefix`, which users set with `--client-prefix` or
 * `LAB_CLIENT_PREFIX`.
 */
export interface Variable {
  name: string;
  value: string;
  /** A regular expression for valid values, without anchors. It must work in both JavaScript and Ruby. */
  pattern: string;
  /** Describes the valid values for error messages and comments, e.g. "the name of a box". */
  expected: string;
}

/**
 * Describes a cluster whose names and addresses follow the usual pattern, so that they can be found and
 * replaced in any script.
 */
export interface Scheme {
  /** The first three octets of the clients' network, e.g. 192.168.33. */
  network: string;
  clientPrefix: string;
}

const octet = '(25[0-5]|(2[0-4]|1\\d|[1-9])?\\d)';
const hostName = '[a-z]([a-z0-9-]{0,28}[a-z0-9])?';

/**
 * Returns undefined unless clients are numbered from 01 with addresses from .11, and the names of both
 * servers end in a digit.
 */
export function numberingSchemeOf(topology: Topology): Scheme | undefined {
  const clients = clientsOf(topology);
  const servers = serversOf(topology);
  const clientPrefix = clients[0]?.name.slice(0, -2);
  const network = clients[0]?.nics[0]?.address?.replace(/\.\d+\/24$/, '');
  if (clientPrefix === undefined || network === undefined) return undefined;
  const followsScheme =
    clients.every(
      ({ name, nics }, i) =>
        name === `${clientPrefix}0${i + 1}` &&
        nics.length === 1 &&
        nics[0]?.address === `${network}.1${i + 1}/24`,
    ) &&
    servers.length === 2 &&
    servers.every(({ name }) => /\d$/.test(name));
  return followsScheme ? { network, clientPrefix } : undefined;
}

/**
 * Returns the variables of a cluster, with the chosen values as their defaults.
 * @throws UsageError for a value that is invalid, or that is fixed for this cluster
 */
export function variablesOf(
  { topology, box, provider }: VagrantfileRequest,
  plan: Plan,
  chosen: Readonly<Record<string, string | undefined>>,
): Variable[] {
  const largest = (key: 'memoryMib' | 'cpus'): number => Math.max(...topology.nodes.map((node) => node[key]));
  // VirtualBox allows host-only networks only in 192.168.56.0/21, unless /etc/vbox/networks.conf names
  // others.
  const range = provider === 'virtualbox' && chosen['host_access'] === 'on' ? '192.168.56' : undefined;
  const variables = [
    variable(
      'memory',
      largest('memoryMib'),
      '[3-9]\\d\\d|[1-9]\\d{3,4}',
      'MiB for each machine, 300 to 99999',
    ),
    variable('cpus', largest('cpus'), '[1-9]\\d?', 'processors for each machine, 1 to 99'),
    variable('box', box.name, '[\\w.\\/-]+', 'the name of a box'),
    variable('console', 'off', 'on|off', 'on or off: a screen for each machine'),
    ...layoutVariables(topology, plan, range),
  ].map((each) => ({ ...each, value: chosen[each.name] ?? each.value }));
  for (const [name, value] of Object.entries(chosen)) if (value !== undefined) check(name, variables, plan);
  const valueOf = (name: string): string => variables.find((each) => each.name === name)?.value ?? '';
  const [one = '', other] = valueOf('servers').split(',');
  const clash = [one, other].find((name = '') =>
    new RegExp(`^${valueOf('client_prefix')}0[1-9]$`).test(name),
  );
  if (one === other || clash !== undefined)
    throw new UsageError(`two machines would be called ${clash ?? one}`, 'choose other names with --servers');
  return variables;
}

function layoutVariables(topology: Topology, plan: Plan, range: string | undefined): Variable[] {
  const scheme = numberingSchemeOf(topology);
  if (scheme === undefined) return [];
  const clients = clientsOf(topology).map(({ name }) => name);
  // Additional clients are copies of the last client. That is impossible if a step is for that client alone,
  // e.g. to set up its LUN.
  const canAddClients = plan.sections.every(({ steps }) =>
    steps.every(({ nodes }) => nodes.join() !== clients.at(-1)),
  );
  const limit = canAddClients ? 9 : clients.length;
  const used = topology.nodes
    .flatMap(addressesOf)
    .map(({ address }) => addressOf(address).replace(/\.\d+$/, ''));
  const taken = [...new Set(used)].filter((each) => each !== scheme.network);
  const notTakenPattern = taken.map((each) => `(?!${each.replaceAll('.', '\\.')}$)`).join('');
  const servers = serversOf(topology).map(({ name }) => name);
  return [
    variable('clients', clients.length, `[1-${limit}]`, `the number of clients, 1 to ${limit}`),
    variable(
      'client_prefix',
      scheme.clientPrefix,
      '[a-z][a-z0-9-]{0,28}',
      'the start of host names, in lower case',
    ),
    variable('servers', servers.join(), `${hostName},${hostName}`, 'two host names, like alpha,beta'),
    variable(
      'network',
      range ?? scheme.network,
      `${notTakenPattern}${octet}(\\.${octet}){2}`,
      ['a /24, like 192.168.56', ...taken].join(', but not '),
    ),
    variable('host_access', 'off', 'on|off', 'on or off: the host joins that network as .1'),
  ];
}

function variable(name: string, value: string | number, pattern: string, expected: string): Variable {
  return { name, value: String(value), pattern, expected };
}

function check(name: string, variables: readonly Variable[], { stack, edition }: Plan): void {
  const flag = `--${name.replace('_', '-')}`;
  const found = variables.find((each) => each.name === name);
  if (found === undefined)
    throw new UsageError(
      `the ${edition} edition of ${stack} has fixed machines and networks`,
      `leave out ${flag}`,
    );
  if (!new RegExp(`^(?:${found.pattern})$`).test(found.value))
    throw new UsageError(`${flag} cannot be ${inQuotes(found.value)}`, `give ${found.expected}`);
}

/** Replaces the names and addresses of the scheme with the {{placeholders}} that the Vagrantfile fills in. */
export function withPlaceholders(script: string, topology: Topology): string {
  const scheme = numberingSchemeOf(topology);
  if (scheme === undefined) return script;
  const servers = serversOf(topology).map(({ name }) => name);
  return script
    .replace(
      new RegExp(`\\b(?:${servers.join('|')})\\b`, 'g'),
      (name) => `{{server${servers.indexOf(name) + 1}}}`,
    )
    .replace(new RegExp(`\\b${scheme.clientPrefix}(?=0[1-9]\\b)`, 'g'), '{{client_prefix}}')
    .replaceAll(`${scheme.network}.`, '{{network}}.')
    .replace(/(?:^\{\{network\}\}\.1\d +\{\{client_prefix\}\}.*\n)+/gm, '{{client_hosts}}\n');
}
