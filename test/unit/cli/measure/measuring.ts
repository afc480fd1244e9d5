// These drills run in real time. They are spread over several files, so that they wait side by side.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { until } from '../../real-cluster/rig.ts';

export const bin = fileURLToPath(new URL('../../../../bin/lab.js', import.meta.url));

export const latest = (folder: string, file: string) =>
  readFileSync(join(folder, 'lab-results', 'latest', file), 'utf8');

export const recordIn = (folder: string) => JSON.parse(latest(folder, 'record.json')) as RunRecord;

export const verdictOf = ({ checks }: RunRecord, name: string) =>
  checks.find((each) => each.name === name)?.verdict;

export const unwrapped = (text: string) => text.replaceAll('\n', ' ');

export function startMeasuring(folder: string, env: NodeJS.ProcessEnv, ...args: string[]) {
  const running = execa(bin, ['measure', ...args], { cwd: folder, env, reject: false, timeout: 80_000 });
  let progress = '';
  running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
  return { running, untilSaid: (text: string) => until(text, () => progress.includes(text)) };
}

export function csvRowIn(folder: string): Record<string, string | undefined> {
  const [head = [], row = []] = readFileSync(join(folder, 'reports', 'runs.csv'), 'utf8')
    .split('\r\n')
    .map((line) => line.split(','));
  return Object.fromEntries(head.map((name, n) => [name, row[n]]));
}

export const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : '');

export const commandIn = (json: string) => (JSON.parse(json) as RunRecord[])[0]?.measurement?.command;

export async function listening(port = 0) {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}
