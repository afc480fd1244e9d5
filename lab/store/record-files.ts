import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { z } from 'zod';
import { InfrastructureError, messageOf } from '../util/errors.ts';
import { reasonOf } from '../util/input/strict-schema.ts';
import { recordOf } from './read-record.ts';
import type { RunRecord } from '../results/record.ts';
import { replaceFile } from '../util/files/files.ts';

export const recordFile = 'record.json';
/** Samples are stored in a separate, compressed file, because they make up most of a record. */
export const samplesFile = 'samples.json.gz';
/**
 * This limit exceeds what two clients write in a day at 10 ms intervals, so a larger file cannot be from lab.
 */
const maxSampleBytes = 1024 * 1024 * 1024;

/** A record on disk, with the name of the file of samples instead of the samples. */
const WithoutSamples = z.looseObject({
  id: z.string(),
  clients: z.array(z.looseObject({ samples: z.literal(samplesFile) })).min(1),
});

const SamplesOfRun = z.strictObject({
  run: z.string(),
  /** In the order of the record's clients. */
  clients: z.array(z.strictObject({ name: z.string(), samples: z.unknown() })),
});

/** Writes a record into the folder of its run. record.json is written last, atomically. */
export async function writeRecord(
  directory: string,
  record: RunRecord,
  { flush = true }: { flush?: boolean } = {},
): Promise<void> {
  const clients = record.clients.map(({ name, samples }) => ({ name, samples }));
  const packed = await promisify(gzip)(JSON.stringify({ run: record.id, clients }));
  if (clients.length > 0) await writeFile(join(directory, samplesFile), packed, { flush });
  await replaceRecordJson(directory, record, { flush });
}

/**
 * Replaces record.json atomically, and leaves the samples alone. If it fails, the folder still has the
 * previous record.
 */
export async function replaceRecordJson(
  directory: string,
  record: RunRecord,
  { flush = true }: { flush?: boolean } = {},
): Promise<void> {
  const bare = { ...record, clients: record.clients.map((client) => ({ ...client, samples: samplesFile })) };
  await replaceFile(join(directory, recordFile), `${JSON.stringify(bare)}\n`, { flush });
}

/**
 * Reads a record and its samples.
 * @throws InfrastructureError with the file that is missing, damaged or of a newer schema
 */
export async function readRecordFile(file: string): Promise<RunRecord> {
  let json: unknown;
  try {
    json = JSON.parse(await readFile(file, 'utf8'));
  } catch (error) {
    throw new InfrastructureError(`${file}: not a record: ${messageOf(error)}`);
  }
  const bare = WithoutSamples.safeParse(json);
  return recordOf(bare.success ? await withSamples(bare.data, join(dirname(file), samplesFile)) : json, file);
}

async function withSamples(bare: z.infer<typeof WithoutSamples>, file: string): Promise<unknown> {
  const { run, clients } = await readSamples(file);
  if (run !== bare.id) throw new InfrastructureError(`${file} belongs to run ${run}, not to ${bare.id}`);
  return {
    ...bare,
    clients: bare.clients.map((client, i) => {
      const own = clients[i];
      if (own === undefined || own.name !== client['name'])
        throw new InfrastructureError(`${file} has no samples of client ${String(client['name'])}`);
      return { ...client, samples: own.samples };
    }),
  };
}

async function readSamples(file: string): Promise<z.infer<typeof SamplesOfRun>> {
  try {
    const text = await promisify(gunzip)(await readFile(file), { maxOutputLength: maxSampleBytes });
    return SamplesOfRun.parse(JSON.parse(text.toString('utf8')));
  } catch (error) {
    throw new InfrastructureError(`cannot read the samples in ${file}: ${reasonOf(error)}`);
  }
}
