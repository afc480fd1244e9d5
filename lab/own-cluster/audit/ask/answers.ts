import { z } from 'zod';
import type { Configuration } from '../../cluster.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { simulate, type Simulations } from './scheduler.ts';

/** What Pacemaker and Corosync report when they are run on a configuration in the sandbox. */
export interface Answers {
  /** The results of crm_simulate; absent if the cluster does not use Pacemaker. */
  simulations?: Simulations;
  /** The output of Corosync when it tests corosync.conf, and when it starts with the quorum options of that file. */
  corosyncSaid?: string;
}

export async function askPacemakerAndCorosync(configuration: Configuration, tools: Tools): Promise<Answers> {
  const { cib, corosync, sources } = configuration;
  const text = corosync && sources.find(({ kind }) => kind === 'corosync')?.text;
  const [simulations, corosyncAnswer] = await Promise.all([
    cib && simulate(configuration, cib, tools),
    text === undefined ? { said: '' } : tools('ask-corosync.py', { text }),
  ]);
  return {
    ...(simulations && { simulations }),
    corosyncSaid: z.object({ said: z.string() }).parse(corosyncAnswer).said,
  };
}
