import type { Lab } from '../../provider.ts';
import type { Stage } from '../../scenario.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';
import { timeoutAsNotRecovered, type WaitContext } from './cluster-waits.ts';
import type { StageLog } from './stage-log.ts';
import type { OperatorCommand } from '../../stack/fault-targets.ts';

/** The part of the scenario's API (`Stage`) that runs commands on the machines. */
export type StageCommands = Pick<Stage, 'runCommand' | 'read' | 'see'>;

const commandTimeoutMs = 120_000;
const pollTimeoutMs = 20_000;

async function runCommandOn(
  lab: Lab,
  { node, title, command, input, timeoutMs = commandTimeoutMs, before, mayFail = false }: OperatorCommand,
  log: Pick<StageLog, 'step' | 'note'>,
  signal: AbortSignal,
): Promise<void> {
  if (before !== undefined) await runCommandOn(lab, before, log, signal);
  await log.step(`${title}: ${command}`, async () => {
    await lab.machine(node).exec(command, { input, timeoutMs, signal, allowFailure: mayFail });
    // Records store an operator's command as `order`.
    log.note(`${title}: ${command}`, 'order', node, undefined, { title, command });
  });
}

export function stageCommands(
  lab: Lab,
  seeMs: number,
  log: Pick<StageLog, 'step' | 'note'>,
  { signal, everyMs = 1000 }: WaitContext,
): StageCommands {
  return {
    runCommand: (command) => runCommandOn(lab, command, log, signal),
    read: async (node, command) =>
      (await lab.machine(node).exec(command, { timeoutMs: commandTimeoutMs, signal })).stdout,
    /** Polls one or more nodes until a command's output matches `prints`, and returns that output. */
    see: async ({ node, what, command, prints }, { timeoutMs = seeMs } = {}) => {
      const nodes = typeof node === 'string' ? [node] : node;
      const poll = async (each: string): Promise<{ each: string; text: string }> => {
        const options = { timeoutMs: pollTimeoutMs, signal, allowFailure: true };
        return { each, text: (await lab.machine(each).exec(command, options)).stdout.trim() };
      };
      const pollAll = async (): Promise<PollResult<{ each: string; text: string }>> => {
        const seen = await Promise.all(nodes.map(poll));
        const found = seen.find((one) => prints.test(one.text));
        return found === undefined
          ? { done: false, state: seen.map((one) => `${one.each}: ${one.text.slice(-400)}`).join('; ') }
          : { done: true, value: found };
      };
      const awaited = `${what} on ${nodes.join(' or ')}`;
      const { each, text } = await log.step(`wait for ${awaited}`, () =>
        timeoutAsNotRecovered(waitFor(awaited, pollAll, { timeoutMs, everyMs, signal })),
      );
      log.note(`${what}: ${text.slice(0, 1000)}`, 'seen', each);
      return text;
    },
  };
}
