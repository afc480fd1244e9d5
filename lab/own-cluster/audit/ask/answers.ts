import { z } from 'zod';
import type { Configuration } from '../../cluster.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { rehearse, type Rehearsals } from './scheduler.ts';

/** What the cluster's own programs say about a configuration. */
export interface Answers {
  /** Of Pacemaker; absent without it. */
  rehearsals?: Rehearsals;
  /** What Corosync prints when it tests its file, and when it starts with its quorum options. */
  corosyncSaid?: string;
}

export async function answersOn(configuration: Configuration, tools: Tools): Promise<Answers> {
  const { cib, corosync, sources } = configuration;
  const text = corosync && sources.find(({ kind }) => kind === 'corosync')?.text;
  const [rehearsals, judged] = await Promise.all([
    cib && rehearse(configuration, cib, tools),
    text === undefined ? { said: '' } : tools('ask-corosync.py', { text }),
  ]);
  return {
    ...(rehearsals && { rehearsals }),
    corosyncSaid: z.object({ said: z.string() }).parse(judged).said,
  };
}
