import { commandToTry } from '../../../lab/advice/command-to-try.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { section } from '../../document/blocks.ts';
import type { Content } from '../../document/model.ts';
import { commandList } from '../../shared/commands.ts';

/** Returns undefined for a run in real time, which cannot be replayed. */
export function replayCommand({ id, accelerator }: RunRecord): string | undefined {
  return accelerator === 'virtual' ? `lab replay ${shellQuote(id)}` : undefined;
}

export function commandSection(record: RunRecord): Content {
  const commands = commandList([
    ['Run it again', commandToTry(record, [])],
    ['Replay it exactly', replayCommand(record)],
    ['Explain it in a terminal', `lab explain ${shellQuote(record.id)}`],
  ]);
  return section('Commands', commands, { id: 'commands' });
}
