import { audit } from '../../own-cluster/audit/audit.ts';
import type { Collected } from '../../own-cluster/input/collect.ts';
import { kindOf } from '../../own-cluster/input/file-kinds.ts';
import type { Source } from '../../own-cluster/source.ts';
import { LabError } from '../../util/errors.ts';
import type { CliContext } from '../program.ts';
import type { BuiltCluster } from '../../run/cluster/spec.ts';
import { printNote } from '../output.ts';
import { askAboutConfigurations, openCluster } from './open-cluster.ts';

/**
 * Audits the configuration files of a stack. If they cannot be read, prints a note and returns no findings.
 */
export async function auditStack(request: BuiltCluster, context: CliContext): Promise<{ id: string }[]> {
  const { stack, settings } = request;
  await stack.audit?.(settings);
  if (stack.twin !== undefined) return stack.twin(settings).findings ?? [];
  try {
    const { cluster, tools } = await openCluster(filesOfStack(request), context);
    return audit(cluster, await askAboutConfigurations(cluster, tools));
  } catch (error) {
    if (!(error instanceof LabError) || context.signal.aborted) throw error;
    printNote(context, `note: continuing without an audit: ${error.message}`);
    return [];
  }
}

/** Returns the files that a stack writes to its first server, as if a user had collected them there. */
export function filesOfStack({ stack, settings }: BuiltCluster): Collected {
  const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, 'secret']));
  const steps = stack.plan(settings, secrets).sections.flatMap((section) => section.steps);
  const sources = steps
    .filter(({ nodes }) => nodes.includes(stack.preferredActive()))
    .flatMap((step): Source[] => {
      const link =
        step.kind === 'run' ? /ln -s (\S+) \/var\/lib\/nfs\b/.exec(step.commands.join('\n'))?.[1] : undefined;
      if (link !== undefined) return [{ file: 'var/lib/nfs', kind: 'nfs-state', text: link }];
      if (step.kind !== 'file') return [];
      const kind = kindOf(step.path.slice(1), step.content);
      // Blank out the `first-place` constraint, because provisioning removes it once the service runs.
      const text = step.content.replace(/<rsc_location id="first-place"[^]*?<\/rsc_location>/, (found) =>
        found.replace(/.+/g, ''),
      );
      return kind === undefined ? [] : [{ file: step.path.slice(1), kind, text }];
    });
  const besides = { others: [], reactorFiles: [], sightings: [], serviceFiles: [], bootSettings: [] };
  return { sources, unchecked: [], unread: [], isWholeSystem: false, ...besides };
}
