import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { resourcesOf } from '../resources.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { optionOf, valueOf } from '../source.ts';
import { earlyAddresses, type DataService, type EarlyAddress } from './early-addresses.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { missingConstraintSeverity } from './placement.ts';

const defaultPort = 3260;

/** Finds addresses that can start before a LUN, and therefore stop after it. */
export const addressBeforeLun: Rule = (configuration, toolResults) => {
  const port = portOf(configuration);
  const iscsi: DataService = { server: 'target', share: 'lun', port, portName: 'iscsi-target' };
  return earlyAddresses(configuration, toolResults, iscsi).map((early) => {
    const { address, lateShare, shares } = early;
    const { severity, consequence } = harmOf(early, missingConstraintSeverity(configuration, toolResults));
    return finding('address-before-lun', severity, (address.parents[0] ?? address).at, {
      message: `The address ${address.id} can start before the LUN ${lateShare.id}, and stop after it.`,
      consequence,
      remedy: `Start the address last, or keep port ${port} closed until all LUNs are active, as docs/guides/portblock.md describes.`,
      about: targetAndItsLuns(configuration, lateShare, shares),
      earlyAddress: address.id,
    });
  });
};

/**
 * Finds names that LIO refuses, by the pattern in rtslib's utils.py. This is only a warning, because such a name
 * may have been shortened to hide the domain.
 */
export const nameRefusedByLio: Rule = (configuration) =>
  resourcesOf(configuration, 'target').flatMap(({ id, params }) => {
    const iqn = optionOf(params, 'iqn');
    if (iqn === undefined || hasPlaceholder(iqn.value) || valueOf(params, 'implementation') !== 'lio-t')
      return [];
    if (/^(?:naa\.|eui\.|iqn\.\d{4}-[01]\d\.[^_ ]*\.[^_ ]*$)/i.test(iqn.value)) return [];
    return finding('rejected', 'warning', iqn.at, {
      message: `LIO refuses the name ${iqn.value} of ${id}.`,
      consequence: 'Unless you have changed the name in these files, the target does not start.',
      remedy: 'Use a domain with two parts and no underscore, as in iqn.2026-01.com.example:disk.',
    });
  });

function harmOf(
  { lateShare, hasSafeAddress }: EarlyAddress,
  worstSeverity: AuditFinding['severity'],
): Pick<AuditFinding, 'severity' | 'consequence'> {
  if (hasSafeAddress)
    return {
      severity: 'note',
      consequence: 'If clients use this address, they can reach the target without the LUN, and get EIO.',
    };
  if (valueOf(lateShare.params, 'implementation') === 'tgt')
    return {
      severity: 'warning',
      consequence:
        'tgt adds and removes a LUN quickly, so most failovers go well. But a client that writes at that moment gets EIO, and its file system can become read-only.',
    };
  return {
    severity: worstSeverity,
    consequence:
      'Clients reach a target without the LUN and get EIO, and their file systems can become read-only.',
  };
}

/** Returns the port of the first portal that names one. */
function portOf(configuration: Configuration): number {
  const portals = resourcesOf(configuration, 'target').map(({ params }) => valueOf(params, 'portals') ?? '');
  const port = /:(\d+)(?:\s|$)/.exec(portals.join(' '))?.[1];
  return port === undefined ? defaultPort : Number(port);
}

/**
 * Returns the id of a LUN's target, followed by the ids of its LUNs; nothing if no resource defines that
 * target. The report of a run cites the finding only if this target ran without these LUNs.
 */
function targetAndItsLuns(configuration: Configuration, lun: Resource, luns: readonly Resource[]): string[] {
  const iqn = valueOf(lun.params, 'target_iqn');
  const target = resourcesOf(configuration, 'target').find(({ params }) => valueOf(params, 'iqn') === iqn);
  if (target === undefined) return [];
  const itsLuns = luns.filter(({ params }) => valueOf(params, 'target_iqn') === iqn);
  return [target, ...itsLuns].map(({ id }) => id);
}
