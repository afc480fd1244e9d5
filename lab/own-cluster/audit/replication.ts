import type { Configuration } from '../cluster.ts';
import { managerOf } from '../resources.ts';
import { optionOf, valueOf, type Option } from '../source.ts';
import { possibleDrbdVersions, versionOf } from '../versions.ts';
import { finding, seriousIf, type Rule } from './finding.ts';

/** Returns the options of each DRBD resource, or the options of `common` if the files have no resource. */
export function drbdOptionLists({ drbd }: Configuration): Option[][] {
  if (drbd === undefined) return [];
  return drbd.resources.length === 0 ? [drbd.common] : drbd.resources.map(({ options }) => options);
}

/** Ignores `quorum 1`, with which each replica has quorum alone. */
export function quorumOf(options: readonly Option[]): Option | undefined {
  const quorum = optionOf(options, 'quorum');
  return quorum?.value === 'off' || quorum?.value === '1' ? undefined : quorum;
}

const discardingPolicies = /^(?:discard-(?!zero)|violently|call-pri-lost)/;

export const riskyOptions: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options) => {
    const discarding = ['0', '1', '2']
      .flatMap((n) => optionOf(options, `after-sb-${n}pri`) ?? [])
      .filter(({ value }) => discardingPolicies.test(value));
    const [discards] = discarding;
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
          set: discarding.map(({ name }) => `drbd.${name}=disconnect`),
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
      // Only a warning with DRBD 8.4, because the script for DRBD 9 still sets its constraint when
      // replication is cut.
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
      installed === undefined
        ? 'With the in-kernel DRBD 8.4, drbdadm reports a parse error, even if drbd-utils is version 9.'
        : `The servers run DRBD ${installed}, so drbdadm reports a parse error, even if drbd-utils is version 9.`,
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
