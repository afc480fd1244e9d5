// The samples that pages of the manual can name. Each is what lab prints today for the record of a real run.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { auditCluster } from '../../lab/cli/audit/audit-cluster.ts';
import { parseConfig } from '../../lab/cli/labs/config.ts';
import { judgedAgain } from '../../lab/cli/results/records.ts';
import { failureOutcomes } from '../../lab/own-cluster/audit/outcomes.ts';
import { clusterSummary } from '../../lab/own-cluster/audit/summary.ts';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../lab/own-cluster/tools/sandbox.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { openStore } from '../../lab/store/open-store.ts';
import { auditText } from '../../reports/audit/text.ts';
import { terminalText } from '../../reports/document/terminal.ts';
import { eachServerSection } from '../../reports/runs/each-server.ts';
import { galleryRun } from '../fixtures/gallery.ts';
import { parseRecord } from '../fixtures/kept-records.ts';
import { inFolder, runLab } from './cli/run-lab.ts';

export const samples: Record<string, (tools: Tools) => string | Promise<string>> = {
  'hard-halt': () => outputOf('report', storedRun('manual/hard-halt')),
  'hard-halt-explained': () => outputOf('explain', storedRun('manual/hard-halt')),
  comparison: () => outputOf('compare', storedRun('manual/hard-halt'), storedRun('manual/short-deadtime')),
  'leftover-ban': () => outputOf('report', galleryRun('inspected-leftover-ban')),
  'lost-lock': () => outputOf('report', storedRun('manual/lost-lock')),
  measurement: () => outputOf('report', storedRun('measurements/heartbeat-halt')),
  'each-server': () => tableOfServers(['web1', 'web2', 'proxy']),
  tuning: () => reportOfTuning(unpacked('manual/tuning')),
  audit: (tools) => auditOf(join(import.meta.dirname, '..', '..', 'examples', 'lost-locks'), tools),
};

/** @param fixture its path in test/fixtures/, without the extension */
export function unpacked(fixture: string): string {
  return gunzipSync(readFileSync(new URL(`../fixtures/${fixture}.json.gz`, import.meta.url))).toString();
}

export function storedRun(fixture: string): RunRecord {
  return judgedAgain(parseRecord(unpacked(fixture), fixture));
}

/** Runs a command in a folder that has the results of these runs. */
function outputOf(command: string, ...records: RunRecord[]): Promise<string> {
  return inFolder(async (folder) => {
    const store = openStore(join(folder, 'lab-results'));
    for (const record of records) await store.keep(record);
    return await printed(folder, [command]);
  });
}

function reportOfTuning(tuning: string): Promise<string> {
  return inFolder((folder) => {
    mkdirSync(join(folder, 'tuning'));
    writeFileSync(join(folder, 'tuning', 'tuning.json'), tuning);
    return printed(folder, ['report', 'tuning']);
  });
}

async function printed(folder: string, argv: readonly string[]): Promise<string> {
  const { stdout, stderr } = await runLab(folder, argv);
  if (stdout === '') throw new Error(`lab ${argv.join(' ')} printed nothing: ${stderr}`);
  return stdout;
}

function tableOfServers(servers: readonly string[]): string {
  const records = servers.map((server) => storedRun(`projects/runs/halt-${server}`));
  return terminalText(eachServerSection(records), { colour: false, width: 100 });
}

/** Returns what `lab audit ./my-cluster` prints for a copy of a cluster with Pacemaker. */
async function auditOf(path: string, tools: Tools): Promise<string> {
  const cluster = await readCluster(await collect(path), tools);
  const { findings, answers, firstRun } = await auditCluster(
    { cluster, own: undefined, config: parseConfig(''), tools },
    { path, cwd: path, stackArguments: ['./my-cluster'] },
  );
  const [answer = {}] = answers;
  const understood = clusterSummary(cluster, answer);
  const consequences = failureOutcomes(cluster.configurations[0], answer, findings);
  return auditText({ understood, manager: 'Pacemaker', consequences, election: [], findings, firstRun }, 110);
}
