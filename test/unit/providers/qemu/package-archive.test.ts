import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import type { PackageSource } from '../../../../lab/machines/platforms/package-source.ts';
import {
  packageArchive,
  publicSources,
  withMaskedLogins,
  type PackageArchive,
} from '../../../../lab/providers/qemu/package-archive.ts';
import { inFakeHost } from '../../machines/host/fake-host.ts';

const debianRelease = 'ID=debian\nVERSION_CODENAME=bookworm\n';
const ubuntuRelease = 'ID=ubuntu\nID_LIKE=debian\nVERSION_CODENAME=noble\n';
const keyring = '[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]';

interface Case {
  osRelease?: string;
  /** Addresses and suites that `apt-get update --print-uris` lists. */
  repositories?: [string, string][];
  /** What apt-config knows. */
  settings?: Record<string, string>;
  /**
   * What apt-helper finds out about any address: from the proxies of single hosts, or from Proxy-Auto-Detect.
   */
  detected?: string;
}

function archiveOf(
  { osRelease = debianRelease, repositories = [], settings = {}, detected = '' }: Case,
  source: PackageSource = {},
): Promise<PackageArchive> {
  return inFakeHost(async (host) => {
    const uris = repositories.map(([url, suite]) => `'${url}/dists/${suite}/InRelease' some_name 0 `);
    await host.script('apt-get', uris.map((line) => `echo "${line}"`).join('\n'));
    const dump = Object.entries(settings).map(([name, value]) => `    ${name}) echo '${name}=${value}';;`);
    await host.script('apt-config', `case "$4" in\n${dump.join('\n')}\n    *) ;;\nesac`);
    await host.script('apt-helper', `echo "Using proxy '${detected}' for URL '$2'"`);
    return await packageArchive(source, 'trixie', { path: host.path, osRelease }, host.folder);
  });
}

/**
 * Without `signed-by`, apt finds no key on a host that has neither gpg nor Debian's keys in trusted.gpg.d.
 */
const signedPublicSources = [
  `deb ${keyring} http://deb.debian.org/debian trixie main`,
  `deb ${keyring} http://deb.debian.org/debian trixie-updates main`,
  `deb ${keyring} http://security.debian.org/debian-security trixie-security main`,
];

const companyMirror: [string, string][] = [
  ['https://packages.vendor.example/linux/debian', 'bookworm'],
  ['http://mirror.corp.example/debian', 'bookworm'],
  ['http://mirror.corp.example/debian', 'bookworm-updates'],
  ['http://mirror.corp.example/debian-security', 'bookworm-security'],
];

describe('the archive of the system image', () => {
  it('is the public one, with its keyring, for a host without settings, or without apt', async () => {
    const nothing = { sources: signedPublicSources, configuration: [], logins: [] };
    expect(await archiveOf({})).to.deep.equal(nothing);
    const noApt = await inFakeHost((host) =>
      packageArchive({}, 'trixie', { ...host, osRelease: 'ID=arch\n' }, host.folder),
    );
    expect(noApt).to.deep.equal(nothing);
  });

  it('is the mirror of a Debian host, not the repository of a third party', async () => {
    const { sources } = await archiveOf({ repositories: companyMirror });
    expect(sources).to.deep.equal([
      `deb ${keyring} http://mirror.corp.example/debian trixie main`,
      `deb ${keyring} http://mirror.corp.example/debian trixie-updates main`,
      `deb ${keyring} http://mirror.corp.example/debian-security trixie-security main`,
    ]);
  });

  it('is not the mirror of an Ubuntu host, but uses its proxy', async () => {
    const found = await archiveOf({
      osRelease: ubuntuRelease,
      repositories: [
        ['http://mirror.corp.example/ubuntu', 'noble'],
        ['http://mirror.corp.example/ubuntu', 'noble-updates'],
      ],
      settings: { 'Acquire::http::Proxy': 'http://proxy.corp.example:3128' },
    });
    expect(found.sources).to.deep.equal(signedPublicSources);
    expect(found.configuration).to.deep.equal([
      'Acquire::http::Proxy::deb.debian.org "http://proxy.corp.example:3128";',
      'Acquire::http::Proxy::security.debian.org "http://proxy.corp.example:3128";',
    ]);
  });

  it('is reached through what apt finds out for its address, before the proxy for all', async () => {
    const found = await archiveOf({
      repositories: companyMirror,
      settings: { 'Acquire::http::Proxy': 'http://proxy.corp.example:3128' },
      detected: 'DIRECT',
    });
    expect(found.configuration).to.deep.equal(['Acquire::http::Proxy::mirror.corp.example "DIRECT";']);
  });

  it('uses the HTTP proxy for HTTPS too, unless there is one for HTTPS', async () => {
    const http = { 'Acquire::http::Proxy': 'http://one.example:1' };
    const https = { 'Acquire::https::Proxy': 'http://two.example:2' };
    const source = { mirror: 'https://mirror.example/debian' };
    const proxyWith = async (settings: Record<string, string>) =>
      (await archiveOf({ settings }, source)).configuration;
    expect(await proxyWith(http)).to.deep.equal([
      'Acquire::https::Proxy::mirror.example "http://one.example:1";',
    ]);
    expect(await proxyWith({ ...http, ...https })).to.deep.equal([
      'Acquire::https::Proxy::mirror.example "http://two.example:2";',
    ]);
  });

  it('is that of lab.yaml, whatever the host has', async () => {
    const host = {
      repositories: companyMirror,
      settings: { 'Acquire::http::Proxy': 'http://proxy.corp.example:3128' },
    };
    const found = await archiveOf(host, { mirror: 'http://other.example:8080/debian/', proxy: 'none' });
    expect(found.sources).to.deep.equal([`deb ${keyring} http://other.example:8080/debian trixie main`]);
    expect(found.configuration).to.deep.equal(['Acquire::http::Proxy::other.example "DIRECT";']);
  });

  it('gets a login of the mirror in a file for logins, not in the list of sources', async () => {
    const found = await archiveOf({}, { mirror: 'https://ci:se%2Fcret@mirror.example/apt/debian' });
    expect(found.sources).to.deep.equal([`deb ${keyring} https://mirror.example/apt/debian trixie main`]);
    expect(found.logins).to.deep.equal([
      'machine https://mirror.example/apt/debian login ci password se/cret',
    ]);
  });

  it('gets a login for each archive on one server', async () => {
    const repositories = companyMirror.map(([url, suite]): [string, string] => [
      url.replace('//', '//ci:pw@'),
      suite,
    ]);
    expect((await archiveOf({ repositories })).logins).to.deep.equal([
      'machine http://mirror.corp.example/debian login ci password pw',
      'machine http://mirror.corp.example/debian-security login ci password pw',
    ]);
  });

  it('is opened with the logins that apt has on this host', async () => {
    const found = await inFakeHost(async (host) => {
      await mkdir(join(host.folder, 'etc/apt/auth.conf.d'), { recursive: true });
      await writeFile(join(host.folder, 'etc/apt/auth.conf'), 'machine a.example\n  login one\n\n');
      await writeFile(join(host.folder, 'etc/apt/auth.conf.d/b.conf'), 'machine b.example login two');
      await writeFile(join(host.folder, 'etc/apt/auth.conf.d/b.conf.old'), 'machine c.example login three');
      return await packageArchive({}, 'trixie', host, host.folder);
    });
    expect(found.logins).to.deep.equal(['machine a.example', '  login one', 'machine b.example login two']);
  });

  it('may have old package lists if the host accepts them', async () => {
    const allowed = await archiveOf({ settings: { 'Acquire::Check-Valid-Until': 'false' } });
    expect(allowed.configuration).to.deep.equal(['Acquire::Check-Valid-Until "false";']);
    expect((await archiveOf({ settings: { 'Acquire::Check-Valid-Until': 'true' } })).configuration).to.be
      .empty;
  });

  it('has public addresses in the guest', () => {
    expect(publicSources('trixie')[0]).to.equal('deb http://deb.debian.org/debian trixie main');
  });
});

describe('messages of the image build', () => {
  it('show no user names and passwords of addresses', () => {
    expect(withMaskedLogins('Err:1 http://ci:se%40cret@proxy.example:3128/x failed')).to.equal(
      'Err:1 http://***@proxy.example:3128/x failed',
    );
    expect(withMaskedLogins('see http://deb.debian.org/debian, mail a@b.example')).to.equal(
      'see http://deb.debian.org/debian, mail a@b.example',
    );
  });
});
