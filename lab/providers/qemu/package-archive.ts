import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostKind } from '../../machines/host/programs.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import { runProgram } from '../../util/run-program.ts';

/** What mmdebstrap needs to reach an archive of Debian packages. */
export interface PackageArchive {
  /** Lines of a sources.list; undefined for the public addresses. */
  sources: string[] | undefined;
  /** Lines of a configuration file of apt. */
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
 * Returns the sources.list of the finished guest. It has the public addresses, because the guest may be unable to reach the host's mirror.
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
 * Finds out where this host gets Debian packages, because mmdebstrap ignores apt's settings. A proxy in the environment needs nothing: apt
 * reads it itself. Signatures are always verified.
 * @param suite release of the image
 * @param files the folder that contains /etc; only tests override it
 */
export async function packageArchive(
  source: PackageSource,
  suite: string,
  host: Host,
  files = '/',
): Promise<PackageArchive> {
  const own =
    source.mirror === undefined
      ? await hostRepositories(suite, host)
      : [{ url: source.mirror.replace(/\/+$/, ''), suite }];
  const repositories = own ?? publicRepositories(suite);
  const configuration: string[] = [];
  const servers = new Map(repositories.map(({ url }) => [new URL(url).origin, url]));
  for (const url of servers.values()) {
    const proxy =
      source.proxy === undefined
        ? await hostProxy(url, host)
        : source.proxy === 'none'
          ? 'DIRECT'
          : source.proxy;
    const { protocol, hostname } = new URL(url);
    if (proxy !== undefined)
      configuration.push(`Acquire::${protocol.slice(0, -1)}::Proxy::${hostname} "${proxy}";`);
  }
  // An archive that is no longer updated needs this: its package lists are old.
  if (/^(false|0|no|off)$/.test((await aptSetting('Acquire::Check-Valid-Until', host)) ?? ''))
    configuration.push('Acquire::Check-Valid-Until "false";');
  return {
    sources: own?.map((each) => `deb [signed-by=${keyring}] ${withoutLogin(each.url)} ${each.suite} main`),
    configuration,
    logins: [...[...servers.values()].flatMap(loginOf), ...(await hostLogins(files))],
  };
}

/** Returns the lines of apt_auth.conf(5) on this host, as far as this user may read them. */
async function hostLogins(files: string): Promise<string[]> {
  const folder = join(files, 'etc/apt/auth.conf.d');
  const parts = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.conf')).sort();
  const texts = await Promise.all(
    [join(files, 'etc/apt/auth.conf'), ...parts.map((name) => join(folder, name))].map((file) =>
      readFile(file, 'utf8').catch(() => ''),
    ),
  );
  return texts.flatMap((text) => text.split('\n')).filter((line) => line.trim() !== '');
}

/** Replaces user names and passwords in addresses. */
export function withoutSecrets(text: string): string {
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
 * Returns the repositories of a Debian host, for the release of the image. The main archive is recognised by its `<release>-updates` suite,
 * because third-party repositories also have a suite named `<release>`.
 */
async function hostRepositories(suite: string, host: Host): Promise<Repository[] | undefined> {
  const release = /^VERSION_CODENAME="?([a-z]+)"?$/m.exec(host.osRelease)?.[1];
  if (!/^ID="?debian"?$/m.test(host.osRelease) || release === undefined) return undefined;
  const printed = await apt('apt-get', ['update', '--print-uris'], host);
  const found = [...printed.matchAll(/^'(https?:\/\/[^'\s"]+?)\/+dists\/([^'\s]+)\/InRelease'/gm)].map(
    ([, url = '', its = '']) => ({ url, suite: its }),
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

/** Returns the proxy that apt uses for an address, DIRECT for none, or undefined where its settings name none. */
async function hostProxy(url: string, host: Host): Promise<string | undefined> {
  // apt-helper takes per-host proxies into account, and runs the Proxy-Auto-Detect program.
  const printed = await apt('apt-helper', ['auto-detect-proxy', url], host);
  const scheme = new URL(url).protocol.slice(0, -1);
  const proxy =
    /^Using proxy '([^']+)'/m.exec(printed)?.[1] ??
    (await aptSetting(`Acquire::${scheme}::Proxy`, host)) ??
    (await aptSetting('Acquire::http::Proxy', host));
  return proxy === undefined || /["\s]/.test(proxy) ? undefined : proxy;
}

async function aptSetting(name: string, host: Host): Promise<string | undefined> {
  const printed = await apt('apt-config', ['dump', '--format', '%f=%v%n', name], host);
  const value = printed
    .split('\n')
    .find((line) => line.startsWith(`${name}=`))
    ?.slice(name.length + 1);
  return value === '' ? undefined : value;
}

/** Returns what a program of apt prints; nothing on a host without apt. */
async function apt(program: string, args: readonly string[], { path }: Host): Promise<string> {
  const options = { env: { PATH: `${path}:${helperFolder}`, LC_ALL: 'C' }, timeoutMs: 20_000 };
  const end = await runProgram(program, args, options).catch(() => undefined);
  return end?.succeeded === true ? end.stdout : '';
}
