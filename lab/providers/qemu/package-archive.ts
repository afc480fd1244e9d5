import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostKind } from '../../machines/host/programs.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { runProgram } from '../../util/programs/run-program.ts';

/** What mmdebstrap needs to reach an archive of Debian packages. */
export interface PackageArchive {
  /**
   * Lines of a sources.list. Each names the keyring, because mmdebstrap can only work that out if gpg is
   * installed.
   */
  sources: string[];
  /** Lines for apt.conf(5). */
  configuration: string[];
  /** Lines for apt_auth.conf(5). */
  logins: string[];
}

type Host = Pick<HostKind, 'osRelease' | 'path'>;

interface Repository {
  url: string;
  suite: string;
}

const publicMirror = 'http://deb.debian.org/debian';
const publicSecurityMirror = 'http://security.debian.org/debian-security';
/** The folder of apt's internal programs, such as apt-helper. */
const helperFolder = '/usr/lib/apt';
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * Returns the image's final sources.list. It names Debian's public mirrors, because a guest may not reach the
 * host's mirror.
 */
export function publicSources(suite: string): string[] {
  return publicRepositories(suite).map((each) => `deb ${each.url} ${each.suite} main`);
}

function publicRepositories(suite: string): Repository[] {
  return [
    { url: publicMirror, suite },
    { url: publicMirror, suite: `${suite}-updates` },
    { url: publicSecurityMirror, suite: `${suite}-security` },
  ];
}

/**
 * Returns the mirrors, proxies and logins that apt uses on this host, because mmdebstrap ignores the host's
 * apt settings. Proxy variables such as http_proxy need no handling: apt reads them itself. Signatures are
 * always verified.
 * @param suite the Debian release of the image, e.g. bookworm
 * @param fsRoot the folder that contains /etc; only tests override it
 */
export async function packageArchive(
  source: PackageSource,
  suite: string,
  host: Host,
  fsRoot = '/',
): Promise<PackageArchive> {
  const mirrors =
    source.mirror === undefined
      ? await hostRepositories(suite, host)
      : [{ url: source.mirror.replace(/\/+$/, ''), suite }];
  const repositories = mirrors ?? publicRepositories(suite);
  const configuration: string[] = [];
  const servers = new Map(repositories.map(({ url }) => [new URL(url).origin, url]));
  const configuredProxy = source.proxy === 'none' ? 'DIRECT' : source.proxy;
  for (const url of servers.values()) {
    const proxy = configuredProxy ?? (await hostProxy(url, host));
    const { protocol, hostname } = new URL(url);
    if (proxy !== undefined)
      configuration.push(`Acquire::${protocol.slice(0, -1)}::Proxy::${hostname} "${proxy}";`);
  }
  // If the host accepts expired package lists, so does the build. Mirrors that are no longer updated need
  // this.
  if (/^(false|0|no|off)$/.test((await aptSetting('Acquire::Check-Valid-Until', host)) ?? ''))
    configuration.push('Acquire::Check-Valid-Until "false";');
  return {
    sources: repositories.map(
      (each) => `deb [signed-by=${keyring}] ${withoutLogin(each.url)} ${each.suite} main`,
    ),
    configuration,
    logins: [...new Set(repositories.flatMap(({ url }) => loginOf(url))), ...(await hostLogins(fsRoot))],
  };
}

/** Returns the lines of apt_auth.conf(5) on this host, as far as this user may read them. */
async function hostLogins(fsRoot: string): Promise<string[]> {
  const folder = join(fsRoot, 'etc/apt/auth.conf.d');
  const parts = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.conf')).sort();
  const files = [join(fsRoot, 'etc/apt/auth.conf'), ...parts.map((name) => join(folder, name))];
  return files.flatMap((file) => readOrEmpty(file).split('\n')).filter((line) => line.trim() !== '');
}

/** Masks user names and passwords in URLs. */
export function withMaskedLogins(text: string): string {
  return text.replace(/(\bhttps?:\/\/)[^/\s@'"]+@/g, '$1***@');
}

function withoutLogin(url: string): string {
  return url.replace(/^(https?:\/\/)[^/@]*@/, '$1');
}

function loginOf(url: string): string[] {
  const { origin, pathname, username, password } = new URL(url);
  if (username === '') return [];
  const [login, secret] = [username, password].map(decodeURIComponent);
  return [`machine ${origin}${pathname} login ${login} password ${secret}`];
}

/**
 * Returns the repositories of a Debian host, for the release of the image. The main archive is recognised by
 * its `<release>-updates` suite, because third-party repositories also have a suite named `<release>`.
 */
async function hostRepositories(suite: string, host: Host): Promise<Repository[] | undefined> {
  const release = /^VERSION_CODENAME="?([a-z]+)"?$/m.exec(host.osRelease)?.[1];
  if (!/^ID="?debian"?$/m.test(host.osRelease) || release === undefined) return undefined;
  const output = await apt('apt-get', ['update', '--print-uris'], host);
  const found = [...output.matchAll(/^'(https?:\/\/[^'\s"]+?)\/+dists\/([^'\s]+)\/InRelease'/gm)].map(
    ([, url = '', foundSuite = '']) => ({ url, suite: foundSuite }),
  );
  const updates = found.find((each) => each.suite === `${release}-updates`);
  if (updates === undefined) return undefined;
  const security = found.find((each) => each.suite === `${release}-security`);
  const wanted = [
    { url: updates.url, suite },
    { url: updates.url, suite: `${suite}-updates` },
    ...(security === undefined ? [] : [{ url: security.url, suite: `${suite}-security` }]),
  ];
  return wanted.every(({ url }) => url === publicMirror || url === publicSecurityMirror) ? undefined : wanted;
}

/**
 * Returns apt's proxy for a URL: DIRECT if proxies are explicitly disabled, undefined if nothing is
 * configured.
 */
async function hostProxy(url: string, host: Host): Promise<string | undefined> {
  // apt-helper takes per-host proxies into account, and runs the Proxy-Auto-Detect program.
  const output = await apt('apt-helper', ['auto-detect-proxy', url], host);
  const scheme = new URL(url).protocol.slice(0, -1);
  const proxy =
    /^Using proxy '([^']+)'/m.exec(output)?.[1] ??
    (await aptSetting(`Acquire::${scheme}::Proxy`, host)) ??
    (await aptSetting('Acquire::http::Proxy', host));
  return proxy === undefined || /["\s]/.test(proxy) ? undefined : proxy;
}

async function aptSetting(name: string, host: Host): Promise<string | undefined> {
  const output = await apt('apt-config', ['dump', '--format', '%f=%v%n', name], host);
  const line = output.split('\n').find((each) => each.startsWith(`${name}=`));
  const value = line?.slice(name.length + 1);
  return value === '' ? undefined : value;
}

/** Returns the output of an apt command, or '' if it fails or is not installed. */
async function apt(program: string, args: readonly string[], { path }: Host): Promise<string> {
  const options = { env: { PATH: `${path}:${helperFolder}`, LC_ALL: 'C' }, timeoutMs: 20_000 };
  const end = await runProgram(program, args, options).catch(() => undefined);
  return end?.succeeded === true ? end.stdout : '';
}
