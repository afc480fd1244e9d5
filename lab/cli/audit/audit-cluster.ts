import { NoTwinError } from '../../../provisioners/twin/basics/input.ts';
import { withAccepted } from '../../own-cluster/audit/accept.ts';
import type { Answers } from '../../own-cluster/audit/ask/answers.ts';
import { audit } from '../../own-cluster/audit/audit.ts';
import { catalogue } from '../../own-cluster/audit/catalogue.ts';
import { finding, keepsFromStarting, type AuditFinding } from '../../own-cluster/audit/finding.ts';
import { takenOnTrust } from '../../own-cluster/audit/trust.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { asSentence } from '../../util/text/sentence.ts';
import { checkpoint } from '../../util/time/checkpoint.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { LabConfig } from '../labs/config.ts';
import type { BuiltCluster } from '../../run/cluster/spec.ts';
import { twinFrom } from '../load/load-twin.ts';
import { askAboutConfigurations, type OpenedCluster } from '../load/open-cluster.ts';
import { scenarioNamed } from '../registry/scenarios.ts';
import { ownVagrantHint } from '../../own-cluster/input/no-configuration.ts';

export interface AuditRequest {
  /** The folder or archive with the files. */
  path: string;
  cwd: string;
  /** The built-in stack that the files belong to, if any. */
  builtIn?: BuiltCluster | undefined;
  /** The words that follow `--stack` in suggested commands. */
  stackArguments: readonly string[];
  signal?: AbortSignal;
}

export interface AuditResult {
  findings: AuditFinding[];
  /** What the tools reported about the files of each server. */
  answers: Answers[];
  /** The command that measures a failover of this cluster, if it can start. */
  firstRun: string | undefined;
}

/**
 * Returns the findings as users see them: with suggested commands, the notes on the twin, and what lab.yaml
 * accepts.
 */
export async function auditCluster(opened: OpenedCluster, request: AuditRequest): Promise<AuditResult> {
  const { path, cwd, builtIn, stackArguments, signal } = request;
  await checkpoint(signal);
  const answers = await askAboutConfigurations(opened.cluster, opened.tools);
  const { subject, twinNotes } =
    builtIn === undefined ? await planTwin(opened, request) : { subject: builtIn, twinNotes: [] };
  await checkpoint(signal);
  const found = audit(opened.cluster, answers);
  await checkpoint(signal);
  const canStart = !found.some(keepsFromStarting);

  const commandFor = (scenario: string | undefined): string | undefined => {
    if (scenario === undefined || subject === undefined || !canStart) return undefined;
    if (scenarioNamed(scenario).unsuited?.(subject) !== undefined) return undefined;
    return `lab scenario ${scenario} --stack ${stackArguments.map(shellQuote).join(' ')}`;
  };
  const withCommands = found.map((each) => {
    if (each.severity === 'note' || each.isNotReproducedByTwin === true) return each;
    const command = commandFor(catalogue[each.id].scenario);
    return command === undefined ? each : { ...each, command };
  });

  const configs = path === cwd || opened.own === undefined ? [opened.config] : [opened.own, opened.config];
  const all = [...withCommands, ...twinNotes, ...takenOnTrust(opened.cluster)];
  const findings = withAccepted(all, configs.flatMap(acceptancesOf));
  return { findings, answers, firstRun: commandFor('hard-halt') };
}

/** Returns the entries of `accept`, each with its line in lab.yaml. */
function acceptancesOf({ accept = [], lineNumberOf }: LabConfig) {
  return accept.map((entry, n) => {
    const line = lineNumberOf?.(['accept', n]) ?? 1;
    return { ...entry, at: { file: 'lab.yaml', line } };
  });
}

/**
 * Derives the twin's stack (`subject`), with a note for each stand-in, i.e. a substitute for something that
 * the twin cannot copy. If no twin can be built, returns only a note with the reason.
 */
async function planTwin(
  opened: OpenedCluster,
  { path, cwd, signal }: AuditRequest,
): Promise<{ subject?: BuiltCluster; twinNotes: AuditFinding[] }> {
  try {
    const stack = await twinFrom(opened, path, cwd);
    await checkpoint(signal);
    const settings = resolveSettings({ ...stack, validate: () => [] }, {});
    const twinNotes = (stack.twin?.(settings).standIns ?? []).map((each) =>
      finding('stand-in', 'note', each, {
        message: each.text,
        consequence: 'The twin may behave differently here.',
        remedy: 'Keep it in mind when you read its results.',
        isRoutine: each.isRoutine === true,
      }),
    );
    return { subject: { stack, settings }, twinNotes };
  } catch (error) {
    if (!(error instanceof NoTwinError)) throw error;
    const { cib } = opened.cluster.configurations[0];
    const isPartial = cib?.isPartial === true && cib.resources.length > 0;
    const reason = finding('no-twin', 'note', error.at, {
      message: `lab cannot build a twin${isPartial ? ' from the part that it could read' : ''}: ${error.reason}.`,
      consequence: 'No scenario can run on these files.',
      remedy: `${asSentence(error.hint ?? '')} Or, ${ownVagrantHint}.`,
    });
    return { twinNotes: [reason] };
  }
}
