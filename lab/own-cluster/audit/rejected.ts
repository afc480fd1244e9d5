import { sectionsOf } from '../formats/corosync.ts';
import { hasPlaceholder } from '../input/placeholders.ts';
import { membersOf, metaOf, outermostOf } from '../resources.ts';
import { linesOf, placeText, valueOf, type Place } from '../source.ts';
import { isOlderThan, versionOf } from '../versions.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { neverPromoted, runsTwice } from './storage.ts';

/** lab runs crm_verify from Pacemaker 2.1. If the user has another major release, the errors are reported as `not-checked`. */
export const rejectedByPacemaker: Rule = (configuration) => {
  const { cib } = configuration;
  const userVersion = versionOf(configuration, 'Pacemaker');
  // no-quorum-policy=fence is valid since Pacemaker 2.1.9, so the error that lab's older crm_verify reports about it is dropped.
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
  const { cib } = configuration;
  const userVersion = versionOf(configuration, 'resource-agents');
  // Skip what `runsTwice` and `neverPromoted` report, because they have clearer messages for the same mistakes.
  const reported = [...runsTwice(configuration, toolResults), ...neverPromoted(configuration)].map(placeText);
  return (cib?.refusals ?? []).flatMap(({ id, message: agentError, since: acceptedSince }) => {
    const [resource] = membersOf(configuration, id);
    if (resource === undefined || reported.includes(placeText(outermostOf(resource).at))) return [];
    const { type, params, at } = resource;
    const isOld = isOlderThan(configuration, 'resource-agents', acceptedSince ?? '4');
    if (
      params.some(({ value }) => hasPlaceholder(value)) ||
      (acceptedSince !== undefined && userVersion !== undefined && !isOld)
    )
      return [];
    const message = `${type} refuses ${id}: ${agentError.replace(/[.!]$/, '')}.`;
    // Red Hat and SUSE backport changes to their agents, so the version number is reliable only for Debian and Ubuntu.
    const hasDebianAgents =
      userVersion === '4.12.0' || (isOld && /Debian|Ubuntu/.test(versionOf(configuration, 'system') ?? ''));
    if (acceptedSince !== undefined && !hasDebianAgents)
      return finding('rejected', 'warning', at, {
        message,
        consequence: `It does not start unless your agent is from resource-agents ${acceptedSince} or later.`,
        remedy: 'Add the parameter; every version accepts it.',
      });
    const isSure =
      cib?.isPartial === false &&
      (acceptedSince !== undefined || !(isOld || isOlderThan(configuration, 'Pacemaker', '2'))) &&
      !/^stopped$/i.test(metaOf(configuration, resource, 'target-role')?.value ?? '');
    return finding(isSure ? 'rejected' : 'not-checked', seriousIf(isSure), at, {
      message,
      consequence: isSure ? 'It does not start.' : 'It may not start.',
      preventsStart: true,
      remedy: `Correct it; 'crm_resource --validate --resource ${id}' checks it with your installed agent.`,
    });
  });
};

/** Errors that only occur because the sandbox has neither the key nor the addresses of the servers. */
const sandboxOnlyErrors = /authkey|local host|No valid (?:name|address)|local node|bindnet|No interfaces/i;

export const rejectedByCorosync: Rule = (configuration, { corosyncErrors = '' }) => {
  const { corosync, sources } = configuration;
  const source = sources.find(({ kind }) => kind === 'corosync');
  const [quorum] = sectionsOf(corosync, 'quorum');
  const [, quorumError] = /for reason 'configuration error: (.*?)!?'/.exec(corosyncErrors) ?? [];
  const refusal = (severity: 'serious' | 'note', at: Place, reason: string, remedy: string): AuditFinding =>
    finding('rejected', severity, at, {
      message: `Corosync reports: ${reason.replace(/\.?\s*$/, '')}.`,
      consequence:
        severity === 'serious'
          ? 'It does not start.'
          : 'Corosync 3 does not start with this file; older releases may.',
      preventsStart: true,
      remedy,
    });
  // Corosync 2 refuses the same quorum options, so this is serious with any version.
  if (quorum !== undefined && quorumError !== undefined) {
    const { at } = quorum.options.find(({ name }) => quorumError.includes(name)) ?? quorum;
    return refusal('serious', at, quorumError, "See votequorum(5); 'corosync -t' does not notice this.");
  }
  const lastError = /error +\[MAIN *\] (.*)\n+.*Engine exiting with status 8/.exec(corosyncErrors)?.[1];
  const [, line, reason = lastError] =
    /parser? error(?: in config)?: (?:\/tmp\/corosync\.conf:(\d+): )?(.*)/.exec(corosyncErrors) ?? [];
  // Skip `invalidLines` (lines without a colon), because the finding unknown-option reports them.
  if (
    source === undefined ||
    reason === undefined ||
    sandboxOnlyErrors.test(reason) ||
    corosync?.invalidLines.some(({ at }) => at.line === Number(line)) === true
  )
    return [];
  const text = linesOf(source)[Number(line) - 1]?.text ?? '';
  const userVersion = versionOf(configuration, 'Corosync');
  const isVersion3 =
    userVersion?.startsWith('3') ??
    corosync?.options.some(({ name, value }) => /knet|linknumber/.test(`${name} ${value}`));
  // An invalid integer is certain to fail with Corosync 2 as well; other errors are certain only with Corosync 3.
  // If lab has filled in placeholders (as unknown-1 or 198.18.255.x), an error may be due to those values, not to the user's file.
  const isSure =
    !/unknown-\d|198\.18\.255/.test(source.text) &&
    (reason.includes('expected to be integer') ? userVersion?.startsWith('1') !== true : isVersion3 === true);
  if (!isSure && userVersion !== undefined) return [];
  const remedy = text.includes('#')
    ? 'Move the comment to its own line.'
    : "Correct it; 'corosync -t' tests the file.";
  return refusal(isSure ? 'serious' : 'note', { file: source.file, line: Number(line ?? 1) }, reason, remedy);
};
