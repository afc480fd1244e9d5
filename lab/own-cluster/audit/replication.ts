import type { Configuration } from '../cluster.ts';
import { managerOf, resourcesOf } from '../resources.ts';
import { optionOf, valueOf, type Option } from '../source.ts';
import { possibleDrbdVersions, versionOf } from '../versions.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';

/** Returns the options of each DRBD resource, or the options of `common` if the files have no resource. */
export function drbdOptionLists({ drbd }: Configuration): Option[][] {
  if (drbd === undefined) return [];
  return drbd.resources.length === 0 ? [drbd.common] : drbd.resources.map(({ options }) => options);
}

/** Ignores `quorum 1`, with which each replica has quorum alone. */
export function quorumOf(options: readonly Option[]): Option | undefined {
  return [optionOf(options, 'quorum')].find((each) => each?.value !== 'off' && each?.value !== '1');
}

const keepalivedRemedy =
  'DRBD has no handler for keepalived. Write one that outdates or powers off the peer, or move to Pacemaker. Without the policy, a standby with old data can take over.';

/** Checks that a standby with old data cannot take over. That needs a fencing policy with its handler, or quorum. */
export const staleDataProtection: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options, n): AuditFinding | [] => {
    const resource = configuration.drbd?.resources[n];
    const [handler, quorum] = [optionOf(options, 'fence-peer', 'outdate-peer'), quorumOf(options)];
    const policy = [optionOf(options, 'fencing')].find((each) => each?.value !== 'dont-care');
    const consequence = 'A standby with old data can take over, and acknowledged writes are lost.';
    const addPolicy =
      "'fencing resource-and-stonith;' (resource-only if you have no fence device) to the disk section for DRBD 8.4, or the net section for DRBD 9";
    const manager = managerOf(configuration);
    const script =
      manager === 'heartbeat'
        ? 'drbd-peer-outdater, with dopd in ha.cf'
        : 'crm-fence-peer.sh, or crm-fence-peer.9.sh for DRBD 9';
    const twinSetting = (setting: string): string[] =>
      configuration.cib === undefined ? [] : [`drbd.${setting}`];
    const set = twinSetting('fencing=resource-only');
    // A missing include file may contain the option, so the findings are serious only if all files are present.
    const hasAllFiles = configuration.drbd?.missing.length === 0;
    const unlessMissing = hasAllFiles ? '' : ', unless a missing file sets one';
    if (quorum !== undefined && resource?.hosts.length === 2)
      return finding('quorum-of-two', 'serious', quorum.at, {
        message: `${resource.name} needs quorum, and has only two replicas.`,
        consequence: 'When one server fails, the other has no majority, and cannot be promoted or write.',
        remedy: 'Add a third node without a disk, or use a fencing policy instead.',
      });
    const runsWithoutPacemaker = manager === 'heartbeat' || manager === 'keepalived';
    const lacksPacemaker = runsWithoutPacemaker && handler?.value.includes('crm-fence-peer') === true;
    if (policy !== undefined && (handler === undefined || lacksPacemaker))
      return finding('policy-without-handler', seriousIf(hasAllFiles), policy.at, {
        message: `DRBD has the fencing policy ${policy.value}, but no fence-peer handler${lacksPacemaker ? ' that works without Pacemaker' : unlessMissing}.`,
        consequence:
          'It cannot mark a lost peer as outdated, so it refuses the promotion or blocks all writes.',
        remedy: manager === 'keepalived' ? keepalivedRemedy : `Add the handler ${script}.`,
        about: resourcesOf(configuration, 'drbd').flatMap(({ id, type }) => [id, type]),
        set: ['fence-peer', 'unfence-peer'].flatMap((name) =>
          twinSetting(`${name}=/usr/lib/drbd/crm-${name}.sh`),
        ),
      });
    // dopd runs only under heartbeat. Without it, the handler reports the peer as unreachable, and DRBD carries on.
    const { haCf, corosync } = configuration;
    const lacksDopd =
      haCf?.every(({ name, value }) => name !== 'respawn' || !value.includes('dopd')) ??
      (corosync !== undefined || manager === 'keepalived');
    const otherHandlerRemedy = manager === 'keepalived' ? keepalivedRemedy : `Use the handler ${script}.`;
    if (policy && handler?.value.includes('drbd-peer-outdater') && lacksDopd)
      return finding('stale-takeover', 'serious', handler.at, {
        message: 'This handler needs dopd, which the cluster does not start.',
        consequence,
        remedy:
          haCf === undefined
            ? otherHandlerRemedy
            : "Add 'respawn hacluster /usr/lib/heartbeat/dopd' and 'apiauth dopd gid=haclient uid=hacluster' to ha.cf.",
      });
    const onResync = ['unfence-peer', 'after-resync-target'].flatMap((name) => valueOf(options, name) ?? []);
    const customScript = onResync.find((each) => !each.startsWith('/usr/lib/drbd/'));
    if (policy && handler?.value.includes('crm-fence-peer') && !onResync.join().includes('crm-unfence-peer'))
      return finding('never-unfenced', seriousIf(hasAllFiles && !customScript), handler.at, {
        message: `This handler bans the peer when replication fails, and no handler lifts the ban${customScript ? `, unless ${customScript} does` : unlessMissing}.`,
        consequence: `At the next failure ${customScript ? 'the takeover may be blocked' : 'nothing takes over'}, even if the replicas are in sync again.`,
        remedy: 'Add the handler unfence-peer, with crm-unfence-peer.sh (crm-unfence-peer.9.sh for DRBD 9).',
        set: twinSetting('unfence-peer=/usr/lib/drbd/crm-unfence-peer.sh'),
      });
    const unusedHandlerSeverity = quorum === undefined ? seriousIf(hasAllFiles) : 'note';
    // With a policy, the handlers that come with DRBD would fail under keepalived.
    const isUseless =
      manager === 'keepalived' && /crm-fence-peer|drbd-peer-outdater/.test(handler?.value ?? '');
    const unusedHandlerRemedy = isUseless
      ? 'Remove the handler, which does not work with keepalived.'
      : `Add ${addPolicy}.`;
    if (policy === undefined && handler !== undefined)
      return finding('handler-never-called', unusedHandlerSeverity, handler.at, {
        message: `DRBD has a fence-peer handler, but no fencing policy, so the handler is never called${hasAllFiles ? '' : ', unless a missing file sets a policy'}.`,
        consequence: quorum === undefined ? consequence : 'DRBD quorum protects the data anyway.',
        remedy: quorum === undefined ? unusedHandlerRemedy : 'Remove the handler.',
        set,
      });
    // There is no fence-peer handler for keepalived; the finding no-fencing covers that case.
    if (resource === undefined || (policy ?? quorum) !== undefined || manager === 'keepalived') return [];
    return finding('stale-takeover', seriousIf(hasAllFiles && manager !== undefined), resource.at, {
      message: `${resource.name} has neither a fencing policy nor quorum${unlessMissing}.`,
      consequence: `If replication fails first, ${consequence.toLowerCase()}`,
      remedy: `Add ${addPolicy}. Use the handler ${script}.`,
      set,
    });
  });

const discardingPolicies = /^(?:discard-(?!zero)|violently|call-pri-lost)/;

export const riskyOptions: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options) => {
    const discards = ['0', '1', '2']
      .map((n) => optionOf(options, `after-sb-${n}pri`))
      .find((each) => discardingPolicies.test(each?.value ?? ''));
    const unfence = optionOf(options, 'after-resync-target');
    const wait = optionOf(options, 'wfc-timeout');
    const hasFencingPolicy = (valueOf(options, 'fencing') ?? 'dont-care') !== 'dont-care';
    return [
      discards &&
        finding('discards-writes', 'warning', discards.at, {
          message: `${discards.name} is ${discards.value}.`,
          consequence:
            'Unless fencing prevents every split brain, DRBD can discard acknowledged writes before an operator can review them.',
          remedy:
            'Use disconnect or consensus, with after-sb-0pri discard-zero-changes, and resolve split brains by hand.',
          set: [`drbd.${discards.name}=disconnect`],
        }),
      unfence?.value.includes('unfence-peer') === true &&
        finding('racy-unfencing', 'note', unfence.at, {
          message: 'after-resync-target lifts the fence.',
          consequence: 'It can run before all volumes are in sync, or after the link has failed again.',
          remedy: 'Call the script from unfence-peer instead (DRBD 8.4.7 or later).',
        }),
      wait !== undefined &&
        Number(wait.value) > 0 &&
        managerOf(configuration) === 'heartbeat' &&
        finding('boots-alone', seriousIf(!hasFencingPolicy), wait.at, {
          message: `DRBD waits only ${wait.value} s for its peer at boot.`,
          consequence: `${hasFencingPolicy ? 'Unless the fence-peer handler prevents it, a' : 'A'} server that boots alone then becomes active, even with old data.`,
          remedy: 'Remove wfc-timeout, and let an operator decide.',
          set: ['drbd.wfc-timeout=0'],
        }),
    ].filter((each) => typeof each === 'object');
  });

export const handlerOfOtherVersion: Rule = (configuration) => {
  const possible = possibleDrbdVersions(configuration);
  return drbdOptionLists(configuration)
    .flat()
    .flatMap(({ value, at }) => {
      const [script, stem = '', nine] = /(crm-(?:un)?fence-peer)(\.9)?\.sh/.exec(value) ?? [];
      const [scriptVersion, otherVersion] = nine === undefined ? ['8.4', '9'] : ['9', '8.4'];
      if (script === undefined || !possible.includes(otherVersion)) return [];
      const isSure = possible.length === 1;
      // Only a warning with DRBD 8.4, because the script for DRBD 9 still sets its constraint when replication is cut.
      const severity = !isSure ? 'note' : otherVersion === '8.4' ? 'warning' : 'serious';
      return finding('handler-of-other-version', severity, at, {
        message: `${script} is for DRBD ${scriptVersion}, ${isSure ? `but these files are for DRBD ${otherVersion}` : 'and these files do not say which version you run'}.`,
        consequence:
          otherVersion === '9'
            ? 'With DRBD 9, it can leave a constraint that forbids every takeover, or set none.'
            : 'It expects values that only DRBD 9 passes to its handlers.',
        remedy: `If /proc/drbd shows version ${otherVersion}, use ${stem}${nine === undefined ? '.9' : ''}.sh.`,
      });
    });
};

export const needsDrbd9: Rule = (configuration) => {
  const refusal = configuration.drbd?.refusedBy84;
  const installed = versionOf(configuration, 'DRBD');
  if (refusal === undefined || installed?.startsWith('9') === true) return [];
  return finding('needs-drbd-9', installed === undefined ? 'note' : 'serious', refusal.at, {
    message: 'Only DRBD 9 understands this line.',
    consequence:
      'With the in-kernel DRBD 8.4, drbdadm reports a parse error, even if drbd-utils is version 9.',
    remedy: "Check the version in /proc/drbd, and install LINBIT's module if it is 8.4.",
  });
};

export const hangingHandler: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options) => {
    const handler = optionOf(options, 'pri-on-incon-degr');
    const halt = handler?.value
      .split(/[;&|]/)
      .map((each) => each.trim())
      .find((each) => /sysrq-trigger|^(?:\S*\/|systemctl +)?(?:halt|reboot|poweroff|sync)(?: |$)/.test(each));
    if (handler === undefined || halt === undefined || /sysrq-trigger| -[a-z]*n|--no-sync/.test(halt))
      return [];
    return finding('handler-hangs', 'warning', handler.at, {
      message: `pri-on-incon-degr runs '${halt}', which waits until all disks are synced.`,
      consequence:
        'DRBD holds writes until its handler returns. So a server that has lost its disk and its peer hangs, and keeps the service.',
      remedy: "Stop the server without a sync, e.g. with 'halt -f -f -n'.",
    });
  });
