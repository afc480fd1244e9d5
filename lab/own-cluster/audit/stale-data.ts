import type { Configuration } from '../cluster.ts';
import { resourcesOf } from '../resources.ts';
import { nameOf, optionOf, valueOf, type Option } from '../source.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { drbdOptionLists, quorumOf } from './replication.ts';
import { managers, managerFactsOf, type ManagerFacts } from '../managers.ts';

/** What protects one DRBD resource against a takeover with old data. */
interface Protection {
  configuration: Configuration;
  manager: ManagerFacts | undefined;
  /** Undefined if the files only have a `common` section. */
  resource: NonNullable<Configuration['drbd']>['resources'][number] | undefined;
  options: Option[];
  policy: Option | undefined;
  handler: Option | undefined;
  quorum: Option | undefined;
  /**
   * A missing include file may contain an option, so most findings are serious only if all files are present.
   */
  hasAllFiles: boolean;
}

/** Each resource gets the first of these findings that applies. */
const checks = [
  quorumOfTwo,
  policyWithoutHandler,
  handlerWithoutDopd,
  neverUnfenced,
  unknownHandler,
  handlerNeverCalled,
  noProtection,
];

/**
 * Checks that a standby with old data cannot take over. That needs a fencing policy with its handler, or
 * quorum.
 */
export const staleDataProtection: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options, n) => {
    const policy = optionOf(options, 'fencing');
    const protection: Protection = {
      configuration,
      manager: managerFactsOf(configuration),
      resource: configuration.drbd?.resources[n],
      options,
      policy: policy?.value === 'dont-care' ? undefined : policy,
      handler: optionOf(options, 'fence-peer', 'outdate-peer'),
      quorum: quorumOf(options),
      hasAllFiles: configuration.drbd?.missing.length === 0,
    };
    return checks.flatMap((check) => check(protection) ?? []).slice(0, 1);
  });

const unfencing = 'unfence-peer=/usr/lib/drbd/crm-unfence-peer.sh';
const packagedUnfencing = /(?<![^\s;&])(?:\/usr)?\/lib\/drbd\/crm-unfence-peer(?:\.9)?\.sh(?![^\s;&])/;
const packagedFencing =
  /(?<![^\s;&])(?:(?:\/usr)?\/lib\/drbd\/(?:crm-fence-peer(?:\.9)?\.sh|stonith_admin-fence-peer\.sh|outdate-peer\.sh|rhcs_fence)|(?:\/usr\/(?:lib(?:64)?\/heartbeat|sbin)\/)?drbd-peer-outdater)(?![^\s;&])/;
const staleTakeover = 'A standby with old data can take over, and acknowledged writes are lost.';
const addPolicy =
  "Add 'fencing resource-and-stonith;' (resource-only if you have no fence device) to the disk section for DRBD 8.4, or the net section for DRBD 9.";
const keepalivedRemedy =
  'DRBD has no handler for keepalived. Write one that outdates or powers off the peer, or move to Pacemaker. Without the policy, a standby with old data can take over.';

const unlessMissing = ({ hasAllFiles }: Protection): string =>
  hasAllFiles ? '' : ', unless a missing file sets one';

/** Returns undefined if DRBD has no handler for the cluster manager. An unknown one counts as Pacemaker. */
const suitableHandler = ({ manager = managers.pacemaker }: Protection): string | undefined =>
  manager.fencePeerHandler;

function handlerRemedy(verb: 'Add' | 'Use', protection: Protection): string {
  const handler = suitableHandler(protection);
  return handler === undefined ? keepalivedRemedy : `${verb} the handler ${handler}.`;
}

/**
 * Returns the arguments of `--set` that try options of DRBD. Only a twin with Pacemaker has their handlers.
 */
function twinSettings({ configuration }: Protection, ...options: string[]): string[] {
  return configuration.cib === undefined ? [] : options.map((each) => `drbd.${each}`);
}

function quorumOfTwo({ quorum, resource }: Protection): AuditFinding | undefined {
  if (quorum === undefined || resource?.hosts.length !== 2) return undefined;
  return finding('quorum-of-two', 'serious', quorum.at, {
    message: `${resource.name} needs quorum, and has only two replicas.`,
    consequence: 'When one server fails, the other has no majority, and cannot be promoted or write.',
    remedy: 'Add a third node without a disk, or use a fencing policy instead.',
  });
}

function policyWithoutHandler(protection: Protection): AuditFinding | undefined {
  const { configuration, manager, policy, handler, hasAllFiles } = protection;
  const runsWithoutPacemaker = manager !== undefined && configuration.cib === undefined;
  const lacksPacemaker = runsWithoutPacemaker && handler?.value.includes('crm-fence-peer') === true;
  if (policy === undefined || (handler !== undefined && !lacksPacemaker)) return undefined;
  const qualifier = lacksPacemaker ? ' that works without Pacemaker' : unlessMissing(protection);
  return finding('policy-without-handler', seriousIf(hasAllFiles), policy.at, {
    message: `DRBD has the fencing policy ${policy.value}, but no fence-peer handler${qualifier}.`,
    consequence: 'It cannot mark a lost peer as outdated, so it refuses the promotion or blocks all writes.',
    remedy: handlerRemedy('Add', protection),
    about: resourcesOf(configuration, 'drbd').flatMap(({ id, type }) => [id, type]),
    set: twinSettings(protection, 'fence-peer=/usr/lib/drbd/crm-fence-peer.sh', unfencing),
  });
}

/**
 * dopd runs only under heartbeat. Without it, the handler reports the peer as unreachable, and DRBD carries
 * on.
 */
function handlerWithoutDopd(protection: Protection): AuditFinding | undefined {
  const { policy, handler } = protection;
  if (policy === undefined || handler?.value.includes('drbd-peer-outdater') !== true) return undefined;
  if (!lacksDopd(protection)) return undefined;
  return finding('stale-takeover', 'serious', handler.at, {
    message: 'This handler needs dopd, which the cluster does not start.',
    consequence: staleTakeover,
    remedy: remedyWithoutDopd(protection),
  });
}

function lacksDopd(protection: Protection): boolean {
  const { haCf, corosync } = protection.configuration;
  if (haCf === undefined) return corosync !== undefined || suitableHandler(protection) === undefined;
  return !haCf.some(({ name, value }) => name === 'respawn' && value.includes('dopd'));
}

function remedyWithoutDopd(protection: Protection): string {
  if (protection.configuration.haCf !== undefined)
    return "Add 'respawn hacluster /usr/lib/heartbeat/dopd' and 'apiauth dopd gid=haclient uid=hacluster' to ha.cf.";
  return handlerRemedy('Use', protection);
}

function neverUnfenced(protection: Protection): AuditFinding | undefined {
  const { configuration, options, policy, handler, hasAllFiles } = protection;
  if (policy === undefined || handler?.value.includes('crm-fence-peer') !== true) return undefined;
  const onResync = ['unfence-peer', 'after-resync-target'].flatMap((name) => valueOf(options, name) ?? []);
  if (onResync.some((each) => packagedUnfencing.test(each))) return undefined;
  const isSupplied = (command: string): boolean =>
    configuration.sources.some((each) => each.kind === 'verbatim' && command.includes(`/${nameOf(each)}`));
  const ownScript = onResync.find((each) => !each.startsWith('/usr/lib/drbd/') || isSupplied(each));
  const misspelt = onResync.find((each) => each !== ownScript && each.includes('unfence'));
  const exception = ownScript ? `, unless ${ownScript} does` : unlessMissing(protection);
  const cause = misspelt === undefined ? '' : ` drbd-utils has no ${misspelt}.`;
  return finding('never-unfenced', seriousIf(hasAllFiles && !ownScript), handler.at, {
    message: `This handler bans the peer when replication fails, and no handler lifts the ban${exception}.${cause}`,
    consequence: ownScript
      ? 'At the next failure the takeover may be blocked, even if the replicas are in sync again.'
      : 'At the next failure nothing takes over, even if the replicas are in sync again.',
    remedy:
      'Set the handler unfence-peer to /usr/lib/drbd/crm-unfence-peer.sh (crm-unfence-peer.9.sh for DRBD 9).',
    set: twinSettings(protection, unfencing),
  });
}

/** The result of the handler decides whether DRBD is promoted. */
function unknownHandler({ policy, handler }: Protection): AuditFinding | undefined {
  if (policy === undefined || handler === undefined || packagedFencing.test(handler.value)) return undefined;
  return finding('not-checked', 'warning', handler.at, {
    message: `The fence-peer handler ${handler.value} is none of those that come with DRBD.`,
    consequence: 'If it is missing or does not work, nothing takes over, or a standby with old data does.',
    remedy:
      'Check its path on each server. If it is your own, try it on a twin, and then accept this line in lab.yaml.',
  });
}

function handlerNeverCalled(protection: Protection): AuditFinding | undefined {
  const { options, policy, handler, quorum, hasAllFiles } = protection;
  if (policy !== undefined || handler === undefined) return undefined;
  const exception = hasAllFiles ? '' : ', unless a missing file sets a policy';
  const message = `DRBD has a fence-peer handler, but no fencing policy, so the handler is never called${exception}.`;
  // A handler that is now called needs the one that lifts its ban.
  const lacksUnfencing =
    handler.value.includes('crm-fence-peer') && !options.some(({ value }) => value.includes('unfence-peer'));
  const set = twinSettings(protection, 'fencing=resource-only', ...(lacksUnfencing ? [unfencing] : []));
  if (quorum !== undefined)
    return finding('handler-never-called', 'note', handler.at, {
      message,
      consequence: 'DRBD quorum protects the data anyway.',
      remedy: 'Remove the handler.',
      set,
    });
  // With a policy, the handlers that come with DRBD would fail under keepalived.
  const isUseless =
    suitableHandler(protection) === undefined && /crm-fence-peer|drbd-peer-outdater/.test(handler.value);
  return finding('handler-never-called', seriousIf(hasAllFiles), handler.at, {
    message,
    consequence: staleTakeover,
    remedy: isUseless ? 'Remove the handler, which does not work with keepalived.' : addPolicy,
    set,
  });
}

function noProtection(protection: Protection): AuditFinding | undefined {
  const { manager, resource, policy, quorum, hasAllFiles } = protection;
  if (resource === undefined || policy !== undefined || quorum !== undefined) return undefined;
  // There is no fence-peer handler for keepalived; `promotesStaleData` in keepalived.ts covers that case.
  if (suitableHandler(protection) === undefined) return undefined;
  return finding('stale-takeover', seriousIf(hasAllFiles && manager !== undefined), resource.at, {
    message: `${resource.name} has neither a fencing policy nor quorum${unlessMissing(protection)}.`,
    consequence:
      'If replication fails first, a standby with old data can take over, and acknowledged writes are lost.',
    remedy: `${addPolicy} ${handlerRemedy('Use', protection)}`,
    set: twinSettings(protection, 'fencing=resource-only'),
  });
}
