import type { Machine } from '../../../machines/machine.ts';
import { CommandError } from '../../../util/errors.ts';
import { perlCommand } from '../../../util/programs/guest-program.ts';
import { within } from '../../../util/time/wait.ts';

/** A process in a guest that waits to switch dormant rules on. Starting one takes seconds in a busy guest. */
export interface RuleSwitch {
  /** Returns as soon as the guest reports that the rules are in force. */
  switchOn(): Promise<void>;
  close(): void;
}

/** Runs `wake` of rules.pl, and waits until that is ready. @throws CommandError with its complaint */
export async function openRuleSwitch(
  machine: Machine,
  program: string,
  ids: readonly string[],
  timeoutMs: number,
): Promise<RuleSwitch> {
  const ready = Promise.withResolvers<undefined>();
  const on = Promise.withResolvers<undefined>();
  const complaints: string[] = [];
  const running = await machine.stream(`exec ${perlCommand(program, 'wake', ...ids)} 2>&1`, (line) => {
    if (line === 'ready') ready.resolve(undefined);
    else if (line === 'on') on.resolve(undefined);
    else complaints.push(line);
  });
  const close = (): void => void running.stop(timeoutMs);
  const until = async (what: string, reported: Promise<undefined>): Promise<void> => {
    const failure = running.ended.then(
      (status) => new CommandError(machine.name, 'rules.pl wake', status, complaints.join('\n')),
    );
    const error = await within(`${machine.name} ${what}`, timeoutMs, Promise.race([reported, failure]));
    if (error !== undefined) throw error;
  };
  await until('to prepare its network rules', ready.promise).catch((error: unknown) => {
    close();
    throw error;
  });
  return {
    close,
    switchOn: () => {
      running.write('now\n');
      return until('to switch its network rules on', on.promise).finally(close);
    },
  };
}
