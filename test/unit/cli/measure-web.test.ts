import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import type { RunRecord } from '../../../lab/results/record.ts';
import { until } from '../real-cluster/rig.ts';
import { inFolder, runLab } from './run-lab.ts';

const bin = fileURLToPath(new URL('../../../bin/lab.js', import.meta.url));
const latest = (folder: string, file: string) =>
  readFileSync(join(folder, 'lab-results', 'latest', file), 'utf8');

/** Returns the status for request `n`; undefined leaves it unanswered, and `cut` breaks off its page. */
type Answer = (n: number, request: IncomingMessage) => number | 'cut' | undefined;

async function webServer(healthy: Answer) {
  let answer = healthy;
  let requests = 0;
  const server = createServer((request, response) => {
    const status = answer(requests++, request);
    if (status === 'cut') response.writeHead(200).write('<html>', () => request.socket.destroy());
    else if (status !== undefined) response.writeHead(status).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://localhost:${(server.address() as AddressInfo).port}`,
    requests: () => requests,
    change: (next: Answer) => {
      answer = next;
      requests = 0;
    },
    close: () => {
      server.close().closeAllConnections();
    },
  };
}

/** Measures a web server that changes its answers, and presses Enter after so many further requests. */
async function measure(folder: string, healthy: Answer, broken: Answer, requests: number) {
  const server = await webServer(healthy);
  const options = { cwd: folder, reject: false, timeout: 80_000 };
  const running = execa(bin, ['measure', server.url, '--max-stall', '10'], options);
  let progress = '';
  running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
  try {
    await until('the measurement to begin', () => progress.includes('Cause the failover now'));
    server.change(broken);
    await until(`${requests} requests`, () => server.requests() >= requests);
    running.stdin.write('\n');
    const { exitCode, stdout } = await running;
    const record = JSON.parse(latest(folder, 'record.json')) as RunRecord;
    return { exitCode, record, text: stdout.replaceAll('\n', ' ') };
  } finally {
    running.kill('SIGKILL');
    server.close();
  }
}

describe('lab measure on a web server', function () {
  this.timeout(90_000);

  it('refuses one that fails some requests from the start, and names the status', () =>
    inFolder(async (folder) => {
      const server = await webServer((n) => (n % 2 === 0 ? 200 : 502));
      const env = { PATH: process.env['PATH'] };
      const { code, stderr } = await runLab(folder, ['measure', server.url, '--', 'touch ran'], env);
      server.close();
      expect(stderr).to.match(/cannot get \/ from localhost:\d+: the answer has HTTP status 502\nhint: /);
      expect([code, server.requests()]).to.deep.equal([69, 2]);
      expect(readdirSync(folder)).to.not.include('ran');
    }));

  for (const status of [400, 404, 410, 421])
    it(`refuses one that only answers ${status}`, () =>
      inFolder(async (folder) => {
        const server = await webServer(() => status);
        const env = { PATH: process.env['PATH'] };
        const { code, stderr } = await runLab(folder, ['measure', server.url, '--', 'touch ran'], env);
        server.close();
        expect(stderr).to.contain(`status ${status}, which does not show that the service works`);
        expect(code).to.equal(69);
        expect(readdirSync(folder)).to.not.include('ran');
      }));

  it('sends a query, but has it in no result, message or process list, and keeps its series apart', () =>
    inFolder(async (folder) => {
      const [secret, other] = [randomUUID(), randomUUID()];
      const seen = new Set<string>();
      const server = await webServer((_, { url = '' }) => {
        seen.add(url);
        return url.startsWith('/helth') ? 404 : 200;
      });
      const listProcesses = `cat /proc/[0-9]*/cmdline >>${join(folder, 'processes')}`;
      const drill = async (path: string) => {
        const args = ['measure', server.url + path, '--for', '1s', '--', listProcesses];
        return (await execa(bin, args, { cwd: folder, reject: false, all: true })).all;
      };
      const paths = [`/?sig=${secret}`, `/?sig=${other}`, `/?sig=${secret}`, `/helth?sig=${secret}`];
      const printed = await Promise.all(paths.map(drill)).finally(server.close);
      expect([...seen]).to.have.members([...new Set(paths)]);
      expect(printed[3]).to.contain('cannot get /helth?sig=… from');
      expect(printed.join()).to.not.contain(secret);
      expect(readFileSync(join(folder, 'processes'), 'utf8')).to.contain('lab measure (keeper)');
      expect((await execa('grep', ['-rl', secret, folder], { reject: false })).stdout).to.equal('');
      const series = printed.slice(0, 3).map((text) => /series-\w+/.exec(text)?.[0]);
      expect(series[0]).to.equal(series[2]).and.not.equal(series[1]);
    }));

  it('fails if its pages begin to break off', () =>
    inFolder(async (folder) => {
      const { exitCode, text } = await measure(
        folder,
        () => 200,
        () => 'cut',
        5,
      );
      expect(exitCode, text).to.equal(1);
      expect(text).to.contain('failed with EPARTIAL (the page broke off)');
    }));

  it('fails if the named site becomes 404, and names both statuses everywhere', () =>
    inFolder(async (folder) => {
      const site: Answer = (_, { method, headers, socket }) =>
        method === 'GET' && headers.host === `localhost:${socket.localPort}` ? 200 : 404;
      const { exitCode, record, text } = await measure(folder, site, () => 404, 5);
      expect(exitCode, text).to.equal(1);
      expect(record.clients[0]?.healthyStatuses).to.deep.equal([200]);
      expect(record.clients[0]?.errors).to.have.all.keys('HTTP404');
      for (const report of [text, latest(folder, 'report.html')])
        expect(report).to.contain('failed with HTTP404. Before the fault, local got HTTP status 200.');
    }));

  it('fails if 1 of 20 requests keeps failing', () =>
    inFolder(async (folder) => {
      const flaky: Answer = (n) => (n % 20 === 0 ? 503 : 200);
      const { exitCode, record, text } = await measure(folder, () => 200, flaky, 5);
      expect(exitCode, text).to.equal(1);
      expect(record.windows.flatMap(({ stalls }) => stalls.map(({ open }) => open))).to.deep.equal([true]);
      expect(text).to.contain('local worked on and off').and.contain('HTTP503');
    }));

  it('passes a clean failover of one that answers 301 and 401, and sends no burst afterwards', () =>
    inFolder(async (folder) => {
      const healthy: Answer = (n) => (n % 2 === 0 ? 301 : 401);
      const failover: Answer = (n, request) => (n === 0 ? undefined : healthy(n, request));
      const { exitCode, record, text } = await measure(folder, healthy, failover, 5);
      const [client] = record.clients;
      expect(client?.errors).to.deep.equal({ ETIMEDOUT: 1 });
      expect(client?.healthyStatuses).to.deep.equal([301, 401]);
      expect(record.stallSeconds).to.be.closeTo(2, 1);
      // A busy host can make the verdict unknown.
      expect(exitCode, text).to.equal(record.verdict === 'unknown' ? 2 : 0);
      const { dueMs = [], endMs = [] } = client?.samples ?? {};
      expect(dueMs.filter((due, n) => due < (endMs[n - 1] ?? 0) - 50)).to.deep.equal([]);
    }));
});
