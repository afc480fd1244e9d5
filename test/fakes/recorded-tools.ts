import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';

export const examples = [
  'heartbeat-mariadb',
  'heartbeat-nfs',
  'pacemaker-iscsi',
  'pacemaker-postgres',
] as const;

export const folderOf = (name: string) =>
  fileURLToPath(new URL(`../fixtures/clusters/${name}`, import.meta.url));

/**
 * What drbdadm, crmsh and pcs say about an example. `test/own-clusters/15-recorded-tools.test.ts` keeps it
 * current.
 */
export const answersOf = (name: string) => new URL(`../golden/tool-answers/${name}.json`, import.meta.url);

/**
 * Reads an example without the image that has the tools.
 * @param edit changes the files that `lab` reads itself, such as ha.cf
 */
export async function exampleCluster(
  name: (typeof examples)[number],
  edit = (text: string) => text,
  editAnswers = (text: string) => text,
): Promise<OwnCluster> {
  const answers = JSON.parse(editAnswers(readFileSync(answersOf(name), 'utf8'))) as Record<string, unknown>;
  const collected = await collect(folderOf(name));
  const sources = collected.sources.map((source) => ({ ...source, text: edit(source.text) }));
  return await readCluster({ ...collected, sources }, (program) => Promise.resolve(answers[program]));
}
