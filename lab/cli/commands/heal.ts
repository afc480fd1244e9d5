import { healLab } from '../../faults/parts/heal-lab.ts';
import { onRunningLab } from '../../run/run.ts';
import { letSettle } from '../../run/settle.ts';
import type { CliContext } from '../context.ts';
import { examples } from '../help.ts';
import { printResult } from '../output.ts';
import type { Program } from '../program.ts';
import { withProgress } from '../terminal/progress.ts';
import { existingLab, specOf } from '../labs/request.ts';

export function defineHeal(program: Program, context: CliContext): void {
  program
    .command('heal')
    .description(
      'Undo all faults on a running cluster, including those left by an interrupted scenario. ' +
        'Recovery is then up to the cluster.',
    )
    .addHelpText(
      'after',
      examples([
        ['lab heal', 'after lab inject'],
        ['lab status --health', 'check whether the cluster has recovered'],
      ]),
    )
    .action(async (_options, command) => {
      const options = command.optsWithGlobals();
      const spec = await specOf(await existingLab(context, options), context);
      const healed = await withProgress(context, options, (progress) =>
        progress.step('find and heal faults', () =>
          onRunningLab(spec, 'healing it', context.signal, async (lab) => {
            const found = await healLab(lab, context.signal);
            await letSettle(lab, spec, { progress, signal: context.signal });
            return found;
          }),
        ),
      );
      printResult(
        context,
        options,
        { healed },
        healed.length === 0 ? 'nothing was broken' : healed.join('\n'),
      );
    });
}
