import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { execa } from 'execa';
import { folderWith, type Files } from '../own-clusters/files.ts';

/** Builds a Debian package, and returns its path. */
export async function buildPackage(name: string, depends: string, files: Files): Promise<string> {
  const control = `Package: ${name}\nVersion: 1\nArchitecture: all\nDepends: ${depends}\nMaintainer: none\nDescription: for a test\n`;
  const tree = folderWith({ ...files, 'DEBIAN/control': control });
  const deb = `${folderWith({})}/${name}.deb`;
  await execa('chmod', ['-R', 'a+rX', tree]);
  await execa('dpkg-deb', ['--root-owner-group', '--build', tree, deb]);
  return deb;
}

const sha256 = (data: string | Buffer) => createHash('sha256').update(data).digest('hex');

async function signWithNewKey(input: string) {
  const inHome = execa({ env: { GNUPGHOME: folderWith({}) }, timeout: 60_000 });
  try {
    await inHome`gpg --batch --passphrase ${''} --quick-generate-key test ed25519`;
    const { stdout: signed } = await inHome({ input })`gpg --batch --clearsign`;
    const { stdout: key } = await inHome`gpg --export --armor`;
    return { signed, key };
  } finally {
    await inHome`gpgconf --kill all`;
  }
}

/** Serves a signed apt source with one package on loopback. The caller closes the server. */
export async function servePackage(path: string) {
  const deb = readFileSync(path);
  const { stdout: control } = await execa('dpkg-deb', ['--field', path]);
  const index = `${control}\nFilename: one.deb\nSize: ${deb.length}\nSHA256: ${sha256(deb)}\n`;
  const { signed, key } = await signWithNewKey(
    `Date: ${new Date().toUTCString()}\nSHA256:\n ${sha256(index)} ${index.length} Packages\n`,
  );
  const files: Record<string, string | Buffer> = {
    InRelease: `${signed}\n`,
    Packages: index,
    'one.deb': deb,
  };
  const server = createServer(({ url = '' }, response) => {
    const content = files[basename(url)];
    response.statusCode = content === undefined ? 404 : 200;
    response.end(content);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, key, source: `http://127.0.0.1:${(server.address() as AddressInfo).port} ./` };
}
