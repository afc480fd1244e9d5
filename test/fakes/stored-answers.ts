// Answers of drbdadm, Corosync and Pacemaker's tools, with which unit tests run the audit without a sandbox.
// `test/own-clusters/16-stored-answers.test.ts` compares each of them with the answer of the real tools.
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { toolsIn, type Tools } from '../../lab/own-cluster/tools/sandbox.ts';
import { silent } from '../../lab/util/progress.ts';

export interface Exchange {
  program: Parameters<Tools>[0];
  request: unknown;
  answer: unknown;
}

const folder = join(import.meta.dirname, '..', 'fixtures', 'tool-answers');
/** Most requests differ in one line. Unlike gzip, Brotli finds repetitions that are far apart. */
const extension = '.json.br';
const fileOf = (name: string): string => join(folder, name + extension);

export function storeNames(): string[] {
  return readdirSync(folder).map((file) => basename(file, extension));
}

export function readExchanges(name: string): Exchange[] {
  if (!existsSync(fileOf(name))) return [];
  return JSON.parse(brotliDecompressSync(readFileSync(fileOf(name))).toString()) as Exchange[];
}

export function writeExchanges(name: string, exchanges: readonly Exchange[]): void {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
  writeFileSync(fileOf(name), brotliCompressSync(JSON.stringify(exchanges), { params }));
}

/**
 * Asks the real tools. The times in Corosync's log are removed, so that the same request always has the same
 * answer.
 */
export const askRealTools: Tools = async (program, request) => {
  const { signal } = new AbortController();
  const tools = toolsIn(await ensureTools(silent, signal), signal);
  const answer = JSON.stringify(await tools(program, request));
  return JSON.parse(answer.replaceAll(/[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)? /g, '')) as unknown;
};
