import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { fencingSchema } from '../../../machines/fabric/fencing.ts';
import { networkEventSchema } from '../../../machines/fabric/network-event.ts';

/**
 * Returns the files through which `lab` and the fencing process of a cluster talk. The folder exists only if
 * the cluster uses fencing.
 */
export function fencingFiles(directory: string) {
  const folder = join(directory, 'fencing');
  return {
    folder,
    config: join(folder, 'config.json'),
    lock: join(folder, 'lock'),
    events: join(folder, 'events.jsonl'),
    log: join(folder, 'fencing.log'),
  };
}

/** The content of config.json, which configures the fencing process. The process exits when it is removed. */
export const FenceConfig = z.strictObject({
  provider: z.enum(['virtualbox', 'libvirt']),
  /** The ids of all machines of the cluster. */
  machines: z.array(z.string()),
  servers: z.array(
    z.strictObject({
      node: z.string(),
      id: z.string(),
      ssh: z.object({
        host: z.string(),
        port: z.int(),
        user: z.string(),
        privateKey: z.string(),
        hostKey: z.string(),
      }),
    }),
  ),
});
export type FenceConfig = z.infer<typeof FenceConfig>;

/** One line of events.jsonl. `result` is set if the event reports a completed power action. */
const FenceEvent = z.strictObject({ event: networkEventSchema, result: fencingSchema.optional() });
export type FenceEvent = z.infer<typeof FenceEvent>;

/** Returns the events since the fencing process started, ignoring an incomplete last line. */
export async function readFenceEvents(directory: string): Promise<FenceEvent[]> {
  const text = await readFile(fencingFiles(directory).events, 'utf8').catch(() => '');
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => FenceEvent.parse(JSON.parse(line)));
}
