import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import type { PackageSource } from '../../../../lab/machines/platforms/package-source.ts';
import { ensureImage } from '../../../../lab/providers/qemu/image.ts';
import { HostError } from '../../../../lab/util/errors.ts';
import type { Progress } from '../../../../lab/util/progress.ts';
import { failureOf } from '../../../fakes/failure.ts';

/**
 * What a server on the loopback interface was asked for, and what the host and the user could see meanwhile.
 */
interface Attempt {
  requests: IncomingMessage[];
  /** Arguments of all processes at the time of the first request. */
  processes: string;
  notes: string;
  message: string;
  hint: string | undefined;
}

/** Builds the image from a server that answers every request with this status. */
async function buildFrom(status: number, sourceAt: (address: string) => PackageSource): Promise<Attempt> {
  const requests: IncomingMessage[] = [];
  let processes = '';
  const server = createServer((request, response) => {
    if (requests.length === 0) processes = argumentsOfAll();
    requests.push(request);
    response.writeHead(status).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const bound = server.address();
  if (bound === null || typeof bound === 'string') throw new Error('the server has no port');
  const notes: string[] = [];
  const progress: Progress = {
    step: (_title, work) => work(progress),
    note: (text) => notes.push(text),
  };
  const cache = process.env['XDG_CACHE_HOME'];
  process.env['XDG_CACHE_HOME'] = await mkdtemp(join(tmpdir(), 'lab-download-'));
  try {
    const source = sourceAt(`ci:se%2Fcret@127.0.0.1:${bound.port}`);
    const error = await failureOf(ensureImage(debian12, progress, AbortSignal.timeout(50_000), source));
    const hint = error instanceof HostError ? error.hint : undefined;
    return { requests, processes, notes: notes.join('\n'), message: error.message, hint };
  } finally {
    if (cache === undefined) delete process.env['XDG_CACHE_HOME'];
    else process.env['XDG_CACHE_HOME'] = cache;
    server.closeAllConnections();
    server.close();
  }
}

function argumentsOfAll(): string {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      } catch {
        return '';
      }
    })
    .join('\n');
}

const login = `Basic ${Buffer.from('ci:se/cret').toString('base64')}`;

function expectNoSecret({ processes, notes, message }: Attempt): void {
  expect(processes).to.contain('mmdebstrap');
  expect(notes).to.contain('downloading package lists');
  for (const text of [processes, notes, message]) expect(text).not.to.match(/se(%2F|\/)cret/);
}

describe('the download of the system image', function () {
  this.timeout(60_000);

  it('goes through the proxy of lab.yaml, and keeps its password to itself', async () => {
    const attempt = await buildFrom(403, (address) => ({ proxy: `http://${address}` }));
    const [first] = attempt.requests;
    expect(first?.url).to.match(/^http:\/\/.*\/dists\/bookworm\/InRelease$/);
    expect(first?.headers['proxy-authorization']).to.equal(login);
    expectNoSecret(attempt);
    expect(attempt.hint).to.match(/refuses access/);
  });

  it('uses the mirror of lab.yaml, and keeps its password to itself', async () => {
    const attempt = await buildFrom(404, (address) => ({
      mirror: `http://${address}/debian`,
      proxy: 'none',
    }));
    const [first] = attempt.requests;
    expect(first?.url).to.equal('/debian/dists/bookworm/InRelease');
    expect(first?.headers.authorization).to.equal(login);
    expectNoSecret(attempt);
    expect(attempt.hint).to.match(/lacks this release/);
  });
});
