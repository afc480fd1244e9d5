import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { sectionsOf } from '../model/corosync.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { membersOf, metaOf, outermostOf } from '../resources.ts';
import { linesOf, placeText, valueOf, type Place, type Source } from '../source.ts';
import { isOlderThan, versionOf } from '../versions.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { neverPromoted, runsTwice } from './storage.ts';

/**
 * lab runs crm_verify from Pacemaker 2.1. If the user has another major release, the errors are reported as
 * `not-checked`.
 */
export const rejectedByPacemaker: Rule = (configuration) => {
  const { cib } = configuration;
  const userVersion = versionOf(configuration, 'Pacemaker');
  // no-quorum-policy=fence is valid since Pacemaker 2.1.9, so the error that lab's older crm_verify reports
  // about it is dropped.
  const hasNewerQuorumPolicy =
    valueOf(cib?.properties, 'no-quorum-policy') === 'fence' &&
    !isOlderThan(configuration, 'Pacemaker', '2.1.9');
  const hasOldClass = cib?.resources.some(({ agent }) => agent.startsWith('heartbeat:')) === true;
  const isSure = cib?.isPartial === false && (userVersion?.startsWith('2.') ?? !hasOldClass);
  return (cib?.errors ?? [])
    .filter(({ text }) => !(hasNewerQuorumPolicy && text.includes('no-quorum-policy')))
    .map(({ text, at }) =>
      finding(isSure ? 'rejected' : 'not-checked', seriousIf(isSure), at, {
        message: `crm_verify reports: ${text.replace(/\.$/, '')}.`,
        consequence: `Pacemaker 2.1 ignores this part, or refuses the configuration${isSure ? '' : '; on your servers it may be valid'}.`,
        remedy: "Correct it; 'crm_verify --live-check -V' shows what your version says.",
      }),
    );
};

export const rejectedByAgent: Rule = (configuration, toolResults) => {
  // Skip what `runsTwice` and `neverPromoted` report, because they have clearer messages for the same
  // mistakes.
  const reported = [...runsTwice(configuration, toolResults), ...neverPromoted(configuration)].map(placeText);
  return (configuration.cib?.refusals ?? []).flatMap((refusal) => {
    const [resource] = membersOf(configuration, refusal.id);
    if (resource === undefined || reported.includes(placeText(outermostOf(resource).at))) return [];
    if (resource.params.some(({ value }) => hasPlaceholder(value))) return [];
    return agentRefusal(refusal, resource, configuration) ?? [];
  });
};

type Refusal = NonNullable<Configuration['cib']>['refusals'][number];

function agentRefusal(
  refusal: Refusal,
  resource: Resource,
  configuration: Configuration,
): AuditFinding | undefined {
  const { id, since: acceptedSince } = refusal;
  const message = `${resource.type} refuses ${id}: ${refusal.message.replace(/[.!]$/, '')}.`;
  if (acceptedSince !== undefined) {
    const version = versionOf(configuration, 'resource-agents');
    const isOld = isOlderThan(configuration, 'resource-agents', acceptedSince);
    if (version !== undefined && !isOld) return undefined;
    // Red Hat and SUSE backport changes to their agents, so the version number is reliable only for Debian
    // and Ubuntu.
    const isDebian = /Debian|Ubuntu/.test(versionOf(configuration, 'system') ?? '');
    const hasDebianAgents = version === '4.12.0' || (isOld && isDebian);
    if (!hasDebianAgents)
      return finding('rejected', 'warning', resource.at, {
        message,
        consequence: `It does not start unless your agent is from resource-agents ${acceptedSince} or later.`,
        remedy: 'Add the parameter; every version accepts it.',
      });
  }
  const isSure = isCertainRefusal(refusal, resource, configuration);
  return finding(isSure ? 'rejected' : 'not-checked', seriousIf(isSure), resource.at, {
    message,
    consequence: isSure ? 'It does not start.' : 'It may not start.',
    preventsStart: true,
    remedy: `Correct it; 'crm_resource --validate --resource ${id}' checks it with your installed agent.`,
  });
}

/**
 * Much older agents may accept what those in the sandbox refuse, and a stopped resource never runs its agent.
 */
function isCertainRefusal({ since }: Refusal, resource: Resource, configuration: Configuration): boolean {
  const isMuchOlder =
    isOlderThan(configuration, 'resource-agents', '4') || isOlderThan(configuration, 'Pacemaker', '2');
  const isStopped = /^stopped$/i.test(metaOf(configuration, resource, 'target-role')?.value ?? '');
  return configuration.cib?.isPartial === false && (since !== undefined || !isMuchOlder) && !isStopped;
}

/** Errors that only occur because the sandbox has neither the key nor the addresses of the servers. */
const sandboxOnlyErrors = /authkey|local host|No valid (?:name|address)|local node|bindnet|No interfaces/i;

export const rejectedByCorosync: Rule = (configuration, { corosyncErrors = '' }) =>
  quorumRefusal(configuration, corosyncErrors) ?? fileRefusal(configuration, corosyncErrors) ?? [];

function corosyncRefusal(
  severity: 'serious' | 'note',
  at: Place,
  reason: string,
  remedy: string,
): AuditFinding {
  return finding('rejected', severity, at, {
    message: `Corosync reports: ${reason.replace(/\.?\s*$/, '')}.`,
    consequence:
      severity === 'serious'
        ? 'It does not start.'
        : 'Corosync 3 does not start with this file; older releases may.',
    preventsStart: true,
    remedy,
  });
}

/** Corosync 2 refuses the same quorum options, so this is serious with any version. */
function quorumRefusal({ corosync }: Configuration, errors: string): AuditFinding | undefined {
  const [quorum] = sectionsOf(corosync, 'quorum');
  const [, reason] = /for reason 'configuration error: (.*?)!?'/.exec(errors) ?? [];
  if (quorum === undefined || reason === undefined) return undefined;
  const { at } = quorum.options.find(({ name }) => reason.includes(name)) ?? quorum;
  return corosyncRefusal('serious', at, reason, "See votequorum(5); 'corosync -t' does not notice this.");
}

function fileRefusal(configuration: Configuration, errors: string): AuditFinding | undefined {
  const { corosync, sources } = configuration;
  const source = sources.find(({ kind }) => kind === 'corosync');
  const { line, reason } = fileErrorIn(errors);
  if (source === undefined || reason === undefined || sandboxOnlyErrors.test(reason)) return undefined;
  // The finding unknown-option reports the lines without a colon.
  if (corosync?.invalidLines.some(({ at }) => at.line === line) === true) return undefined;
  const isSure = failsOnServers(reason, source, configuration);
  if (!isSure && versionOf(configuration, 'Corosync') !== undefined) return undefined;
  const hasComment = line !== undefined && linesOf(source)[line - 1]?.text.includes('#') === true;
  const remedy = hasComment
    ? 'Move the comment to its own line.'
    : "Correct it; 'corosync -t' tests the file.";
  return corosyncRefusal(isSure ? 'serious' : 'note', { file: source.file, line: line ?? 1 }, reason, remedy);
}

function fileErrorIn(errors: string): { line: number | undefined; reason: string | undefined } {
  const lastError = /error +\[MAIN *\] (.*)\n+.*Engine exiting with status 8/.exec(errors)?.[1];
  const [, line, reason = lastError] =
    /parser? error(?: in config)?: (?:\/tmp\/corosync\.conf:(\d+): )?(.*)/.exec(errors) ?? [];
  return { line: line === undefined ? undefined : Number(line), reason };
}

/**
 * Returns true if the user's version of Corosync is certain to have the same error as the one in the sandbox.
 */
function failsOnServers(reason: string, source: Source, configuration: Configuration): boolean {
  // The error may be due to the values with which lab has filled in placeholders.
  if (/unknown-\d|198\.18\.255/.test(source.text)) return false;
  const version = versionOf(configuration, 'Corosync');
  if (reason.includes('expected to be integer')) return version?.startsWith('1') !== true;
  if (version !== undefined) return version.startsWith('3');
  const options = configuration.corosync?.options ?? [];
  return options.some(({ name, value }) => /knet|linknumber/.test(`${name} ${value}`));
}
