import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { expect } from 'chai';
import { recordOf } from '../../lab/store/read-record.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { lab, processesLeft, workFolder } from '../e2e/rig.ts';
import { borrow, setOptions } from '../frozen-clusters.ts';

after(() => {
  expect(processesLeft()).to.deep.equal([]);
});

export interface Cluster {
  name?: string;
  stack: string;
  settings?: Record<string, string | number>;
}

/** In virtual time, clusters do not disturb each other. Each takes one core. */
let freeCores = Math.min(4, availableParallelism());
const waiting: (() => void)[] = [];
let clusters = 0;

/** Builds a cluster as soon as a core is free, runs files of `scenarios/` on it, and removes it. */
async function runOn(cluster: Cluster, ...scenarios: string[]): Promise<RunRecord[]> {
  const { name = `calibration-${String(++clusters)}`, stack, settings = {} } = cluster;
  if (freeCores-- <= 0) await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    await borrow(name, workFolder);
    const { status, stdout, stderr } = await lab(
      'scenario',
      ...scenarios.map((file) => fileURLToPath(new URL(`scenarios/${file}.ts`, import.meta.url))),
      ...['--stack', stack, '--name', name, '--time', 'virtual', '--json'],
      ...setOptions(settings),
    );
    expect(status, stderr.slice(-3000)).to.be.oneOf([0, 1]);
    return (JSON.parse(stdout) as unknown[]).map((json) => recordOf(json, name));
  } finally {
    await lab('down', '--name', name, '--purge');
    freeCores += 1;
    waiting.shift()?.();
  }
}

const planned = new Map<Mocha.Suite, () => Promise<unknown>>();

before(() => {
  // All suites that --grep chooses start now, so that no core is idle while the tests of one wait.
  const { grep = '' } = parseArgs({ options: { grep: { type: 'string' } }, strict: false }).values;
  const chosen = new RegExp(String(grep));
  for (const [suite, start] of planned) if (chosen.test(suite.fullTitle())) start().catch(() => undefined);
});

/** Returns the records for the tests of a suite. */
export function runsFor(suite: Mocha.Suite, cluster: () => Cluster, ...scenarios: string[]) {
  let records: Promise<RunRecord[]> | undefined;
  const start = () => (records ??= runOn(cluster(), ...scenarios));
  planned.set(suite, start);
  return start;
}

export const verdictsOf = ({ checks }: RunRecord) =>
  Object.fromEntries(
    checks.filter(({ verdict }) => verdict !== 'pass').map(({ name, verdict }) => [name, verdict]),
  );
