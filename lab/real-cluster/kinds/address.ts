import { addressRequestProgram, clientProgram, hostHeaderOf } from '../../run/writers/client-program.ts';
import { HostError } from '../../util/errors.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { printable } from '../../util/text/printable.ts';
import { shownUrl } from '../../util/text/shown-url.ts';
import { preparationMs, programOn } from '../clients/client-machine.ts';
import type { OnClient, Usage } from '../clients/usage.ts';
import type { UrlKind } from './target.ts';
import { badUrl, endpointOf, type Endpoint, type UrlParts } from './url.ts';

interface Address extends Endpoint {
  protocol: keyof typeof defaultPorts;
  /** With its query. */
  path: string;
}

export const addresses: UrlKind = {
  schemes: ['tcp', 'http', 'https'],
  passwordHint: 'name a page that needs no login, or use --client with curl and ~/.netrc',
  proposals: {
    80: (hosts) => hosts.map((host) => `http://${host}/`),
    443: (hosts) => hosts.map((host) => `https://${host}/`),
  },
  parse: (parts) => {
    const address = parseAddress(parts);
    return {
      writesData: false,
      reach: { hosts: [address.host] },
      // A request starts curl, and needs several round trips.
      ...(address.protocol === 'https' && { defaults: { 'probe.intervalMs': '250' } }),
      prepare: (client, signal) => prepareAddress(address, client, signal),
    };
  },
};

/** A connection or a request that takes longer than this has failed. The clients of a twin wait as long. */
const requestTimeoutMs = 2000;
/** These answers of a web server show how it answers when healthy. A measurement begins only after them. */
const firstAnswers = 20;
const defaultPorts = { tcp: 0, http: 80, https: 443 };

const hints = new Map([
  [
    'ECERT',
    "use the name in the certificate, and let the client trust its CA: in the system's store, or with CURL_CA_BUNDLE",
  ],
  ['ENOPAGE', 'check the path and the name of the site; lab needs status 2xx, 401 or 403'],
  ['EREDIRECT', 'name the URL of the page itself; a redirect does not show that the service works'],
  ['ENOEXEC', 'install the package curl there'],
  ['EFBIG', 'name a smaller page; lab reads all of it in each request, to see whether it breaks off'],
  [
    'ETIMEDOUT',
    'the service must work before the measurement begins, and send its whole answer in that time',
  ],
]);

/** Reads `tcp://`, `http://` and `https://`. @throws UsageError */
export function parseAddress(parts: UrlParts): Address {
  const { url, scheme, user, hosts, query } = parts;
  const protocol = scheme === 'tcp' || scheme === 'http' ? scheme : 'https';
  const endpoint = endpointOf(hosts.join(), defaultPorts[protocol]);
  const path = (parts.path || '/') + query;
  const isPathValid = protocol === 'tcp' ? path === '/' : /^[!-~]+$/.test(path);
  if (endpoint !== undefined && user === undefined && isPathValid) return { protocol, ...endpoint, path };
  const form = protocol === 'tcp' ? 'tcp://host:port' : `${protocol}://host[:port][/path], in ASCII`;
  throw badUrl(url, `write ${form}; an IPv6 address goes in brackets`);
}

/** Shows that the service answers. @throws HostError if it does not */
async function prepareAddress(address: Address, site: OnClient, signal: AbortSignal): Promise<Usage> {
  const { protocol, host, port, path } = address;
  if (protocol === 'https') await programOn(site, ['curl'], 'the package curl', signal);
  const inUrl = host.includes(':') ? `[${host}]` : host;
  const authority = hostHeaderOf(inUrl, port, defaultPorts[protocol]);
  const pathFile = `${site.keeper.folder}/path`;
  await site.machine.exec(`cat >${shellQuote(pathFile)}`, { input: path, timeoutMs: preparationMs, signal });
  const request = [protocol, host, port, authority, pathFile, requestTimeoutMs];
  const trial = `${addressRequestProgram()}\n${guestProgram(new URL('try-address.pl', import.meta.url))}`;
  const { status, stdout, stderr } = await site.machine.exec(`exec ${perlCommand(trial, ...request)}`, {
    timeoutMs: preparationMs,
    signal,
    allowFailure: true,
  });
  if (status !== 0) {
    const [error = '', ...reason] = printable(stderr.trim()).split(' ');
    const action = status === 2 ? `get ${shownUrl(path)} from` : 'connect to';
    throw new HostError(
      `${site.where} cannot ${action} ${inUrl}:${port}: ${reason.join(' ')}`,
      hints.get(error) ?? 'the service must work before the measurement begins',
    );
  }
  return {
    workload: 'connect',
    endpoints: [{ host, port }],
    address: stdout.trim() || undefined,
    program: {
      program: clientProgram('address-probe', { skipsMissed: true }),
      path: '',
      extraArguments: [firstAnswers, ...request],
    },
  };
}
