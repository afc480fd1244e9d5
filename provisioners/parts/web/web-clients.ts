import type { Setting, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { guestProgram, perlCommand } from '../../../lab/util/programs/guest-program.ts';
import type { Clients } from '../../model/cluster-model.ts';
import { clientsReadEachOther, type SharedFiles } from '../cluster/clients.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { secondsBetween } from '../../../lab/stack/setting-values.ts';

/** Where clients reach a web server that accepts uploads. */
export interface WebService {
  /** All addresses serve the same pages. */
  addresses: readonly [string, ...string[]];
  port: number;
  /** The URL path that accepts uploads. */
  uploads: string;
}

export const httpTimeoutSetting: Setting = {
  name: 'http.timeoutSeconds',
  description:
    'How long a client waits for a response, including the time to connect, before it abandons a request.',
  unit: 's',
  defaults: { current: 5 },
  schema: secondsBetween(0.5, 60),
};

/** The limit on open requests, which stays well below a client's 1024 file descriptors. */
const maxOpenRequests = 500;

/** Checks that a client can keep all its requests open until they time out. */
export function httpTimeoutProblems(values: Settings): string[] {
  const openRequests =
    (1000 * numberSetting(values, 'http.timeoutSeconds')) / numberSetting(values, 'probe.intervalMs');
  if (openRequests <= maxOpenRequests) return [];
  return [
    contradiction(values, 'http.timeoutSeconds', 'probe.intervalMs') +
      `a client would have more than ${maxOpenRequests} open requests`,
  ];
}

/**
 * Returns the shell command that sends one request from a node; it prints the answer as http-request.pl
 * describes.
 */
export function httpRequest(
  { address, port }: { address: string; port: number },
  method: 'GET' | 'PUT',
  path: string,
  body = '',
): string {
  const program = guestProgram(new URL('http-request.pl', import.meta.url));
  return perlCommand(program, method, address, port, path, body);
}

/**
 * Describes clients that abandon a request after a timeout and send the next one. `setting` names that
 * timeout.
 */
export function clientsWithTimeout(settings: Settings, setting: string): Pick<Clients, 'phases' | 'terms'> {
  const seconds = numberSetting(settings, setting);
  const governedBy = `${setting}=${seconds}`;
  const advice = {
    change: `a smaller ${setting}: the client gives up sooner on requests that it sent to the failed server`,
    risk: 'requests to a slow server may fail',
    source: 'the description of the setting',
  };
  const from = `${governedBy}: a client waits this long for a request that it sent to the failed server`;
  return {
    phases: () => [phase('reconnect', { governedBy, shorten: [advice] })],
    terms: () => [{ name: 'timeout of the clients', seconds, from, phases: ['reconnect'] }],
  };
}

export function webClients(
  { addresses, port, uploads }: WebService,
  settings: Settings,
  timeout = 'http.timeoutSeconds',
): Clients {
  const get = (path: string, index: number): string =>
    httpRequest({ address: addresses.at(index % addresses.length) ?? addresses[0], port }, 'GET', path);
  // Uploads go to the first address, and are read from the last one.
  const files: SharedFiles = {
    write: (name, text) => httpRequest({ address: addresses[0], port }, 'PUT', `${uploads}/${name}`, text),
    read: (names) => names.map((name) => get(`${uploads}/${name}`, -1)).join(' && '),
  };
  return {
    ...clientsWithTimeout(settings, timeout),
    workload: {
      kind: 'http-put',
      addresses,
      port,
      directory: uploads,
      intervalMs: numberSetting(settings, 'probe.intervalMs'),
      timeoutMs: 1000 * numberSetting(settings, timeout),
      readEvery: 20,
    },
    health: async (lab, { thorough, signal }) =>
      thorough ? await clientsReadEachOther(lab, files, signal) : [],
    read: (writers, reader) => writers.map(({ path }) => get(path, reader)).join(' && '),
  };
}
