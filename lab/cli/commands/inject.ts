import { UsageError, inQuotes } from '../../util/errors.ts';
import { howItEnds } from '../../faults/parts/how-it-ends.ts';
import { serversOf } from '../../machines/topology.ts';
import { inject } from '../../run/cluster/life-cycle.ts';
import { isOfProject } from '../../run/cluster/spec.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { faultNamed } from '../../faults/parts/catalogue.ts';
import { assignments } from '../options.ts';
import { printResult } from '../output.ts';
import { withProgress } from '../terminal/progress.ts';
import { existingLab } from '../labs/existing-lab.ts';
import { ensureNodeExists, specOf } from '../labs/request.ts';
import { durationSeconds } from '../../util/time/duration.ts';

/**
 * Some faults expire even without `lab heal`. They last this long, or twice the time of --for if that is
 * longer.
 */
const minimumTtlMs = 900_000;

export const examples: Examples = [
  ['lab inject halt nfs01', 'stop the kernel of a server'],
  ['lab inject partition nfs01 peer=nfs02', 'cut the network between the servers'],
  ['lab inject delay nfs01 ms=100 peer=nfs02 --for 60', 'add 100 ms of latency for one minute'],
  ['lab inject kill-daemon nfs01 daemon=heartbeat signal=STOP', 'freeze the cluster manager'],
  ['lab heal', 'undo all of these'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Break something on a running cluster, and check that it is broken. lab heal undoes it. ' +
        'The next lab up or lab scenario starts with a healthy cluster again.',
    )
    .argument('<fault>', 'what to break (see: lab list faults)')
    .argument('<node>', 'node to break it on, e.g. nfs01')
    .argument('[name=value...]', 'options of the fault')
    .option('--for <time>', 'heal the fault after this time, e.g. 30s or 1m (Ctrl-C heals it at once)')
    .action(async (name, node, words, _options, command) => {
      const options = command.optsWithGlobals();
      const faultType = faultNamed(name);
      const holdMs = options.for === undefined ? undefined : 1000 * durationSeconds(options.for, '--for');
      // A fault such as `flap` is driven by this process and cannot outlive it.
      if (faultType.endsWithProcess === true && holdMs === undefined)
        throw new UsageError(`${name} needs --for, because it ends with this command`, 'e.g. --for 30');
      const spec = await specOf(await existingLab(context, options), context);
      ensureNodeExists(spec, node);
      const targets = isOfProject(spec) ? undefined : spec.stack.faultTargets(spec.settings);
      const topology = spec.stack.topology(spec.settings);
      const ttlMs = Math.max(minimumTtlMs, 2 * (holdMs ?? 0));
      const fault = faultType.make(optionsOf(name, words), { node, targets, topology }, { ttlMs });
      const proof = await withProgress(context, options, async (progress) => {
        if (!isOfProject(spec))
          return await inject(spec, fault, node, { progress, signal: context.signal, holdMs });
        const { injectFault } = await import('../labs/project.ts');
        return await injectFault(context, spec.stack.project, { fault, node }, { progress, holdMs });
      });
      // Without --for, the fault stays in place after this command exits.
      const stands = holdMs === undefined;
      const endsAfterSeconds = stands && fault.ttlMs !== undefined ? fault.ttlMs / 1000 : null;
      const canBeFenced =
        targets?.fences === true &&
        targets.sbd === undefined &&
        serversOf(topology).some(({ name: server }) => server === node);
      const ending = stands ? howItEnds(fault, { node, isFenced: canBeFenced }) : null;
      const data = { fault: fault.name, node, title: fault.title, proof, stands, endsAfterSeconds, ending };
      const lines = [`${fault.title} on ${node}`, ...proof.map((each) => `  ${each}`), ending ?? 'Healed.'];
      printResult(context, options, data, lines.join('\n'));
    });
}

function optionsOf(fault: string, words: readonly string[]): Record<string, string> {
  const known = Object.keys(faultNamed(fault).options);
  const hint = known.length === 0 ? `${fault} has no options` : `options of ${fault}: ${known.join(', ')}`;
  return assignments(
    words,
    (word) => new UsageError(`an option of the fault needs name=value, not ${inQuotes(word)}`, hint),
  );
}
