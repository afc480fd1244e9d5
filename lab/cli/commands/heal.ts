import { healLab } from '../../faults/parts/heal-lab.ts';
import { onRunningLab } from '../../run/cluster/life-cycle.ts';
import { letSettle } from '../../run/cluster/settle.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { printResult } from '../output.ts';
import { withProgress } from '../terminal/progress.ts';
import { existingLab } from '../labs/existing-lab.ts';
import { specOf } from '../labs/request.ts';
import { isOfProject, type AnySpec } from '../../run/cluster/spec.ts';
import type { Progress } from '../../util/progress.ts';

export const examples: Examples = [
  ['lab heal', 'after lab inject'],
  ['lab status --health', 'check whether the cluster has recovered'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Undo all faults on a running cluster, including those left by an interrupted scenario. ' +
        'Recovery is then up to the cluster.',
    )
    .action(async (_options, command) => {
      const options = command.optsWithGlobals();
      const spec = await specOf(await existingLab(context, options), context);
      const healed = await withProgress(context, options, (progress) =>
        progress.step('find and heal faults', () => heal(context, spec, progress)),
      );
      const text = healed.length === 0 ? 'found no fault to heal' : healed.join('\n');
      printResult(context, options, { healed }, text);
    });
}

async function heal(context: CliContext, spec: AnySpec, progress: Progress): Promise<string[]> {
  if (isOfProject(spec))
    return await (await import('../labs/project.ts')).healFaults(context, spec.stack.project, progress);
  return await onRunningLab(spec, { lockPurpose: 'healing it' }, context.signal, async (lab) => {
    const found = await healLab(lab, context.signal);
    await letSettle(lab, spec, { progress, signal: context.signal });
    return found;
  });
}
