import { managerOf, resourcesOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import { finding, seriousIf, type Rule } from './finding.ts';
import { drbdOptionLists, quorumOf } from './replication.ts';

/**
 * Finds `drbdadm primary --force` in keepalived scripts. lab models such a promotion as a resource with a
 * `script:` agent.
 */
export const forcedPromotion: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd')
    .filter(({ agent, params }) => agent.startsWith('script:') && valueOf(params, 'force') !== undefined)
    .map(({ id, at }) =>
      finding('forced-promotion', 'serious', at, {
        message: `${id} is promoted by force.`,
        consequence: 'The replica is promoted even with old or half-copied data.',
        remedy: 'Remove --force, and let the script retry for a while if DRBD refuses.',
      }),
    );

/** Finds a keepalived that does not demote DRBD when it is stopped. */
export const stopKeepsDisk: Rule = (configuration) => {
  const { keepalived } = configuration;
  const [disk] = managerOf(configuration) === 'keepalived' ? resourcesOf(configuration, 'drbd') : [];
  const shutdownLine = keepalived?.lines.find(({ text }) => /^[^#!]*\bshutdown_script\s/.test(text));
  const script = keepalived?.scripts.find(({ text: path }) => shutdownLine?.text.includes(path))?.source;
  // Assume that a shutdown_script demotes DRBD if its file was not collected, mentions DRBD, or seems to call
  // another script.
  const mayDemote =
    script === undefined || /^[^#\n]*(?:drbd|\.sh\b|\/(?:etc|usr\/local)\/)/m.test(script.text);
  if (disk === undefined || (shutdownLine !== undefined && mayDemote)) return [];
  const notifyStop = optionOf(keepalived?.instances[0]?.options, 'notify_stop');
  const remedy = 'Demote it in a script, and set that as shutdown_script in global_defs.';
  if (notifyStop === undefined)
    return finding('stop-keeps-disk', 'warning', disk.at, {
      message: `When keepalived stops, it does not wait until ${disk.id} is demoted.`,
      consequence: 'Unless you demote DRBD first, the other server gets the address, but not the disk.',
      remedy,
    });
  return finding('stop-keeps-disk', 'warning', notifyStop.at, {
    message: `When keepalived stops, it does not wait until ${disk.id} is demoted.`,
    consequence:
      'keepalived kills notify_stop after 1 s. Unless DRBD is demoted by then, the other server gets the address, but not the disk.',
    remedy,
  });
};

/**
 * Finds a DRBD that keepalived promotes without a fencing policy or quorum. It differs from `no-fencing`: one
 * server has failed, and the other is the only active one.
 */
export const promotesStaleData: Rule = (configuration) => {
  if (managerOf(configuration) !== 'keepalived' || resourcesOf(configuration, 'drbd').length === 0) return [];
  const { resources = [], missing = [] } = configuration.drbd ?? {};
  return drbdOptionLists(configuration).flatMap((options, n) => {
    const resource = resources[n];
    const hasPolicy = (valueOf(options, 'fencing') ?? 'dont-care') !== 'dont-care';
    // A handler without a policy has a finding of its own.
    const hasHandler = optionOf(options, 'fence-peer', 'outdate-peer') !== undefined;
    if (resource === undefined || hasPolicy || hasHandler || quorumOf(options) !== undefined) return [];
    const exception = missing.length === 0 ? '' : ', unless a missing file sets one';
    return finding('stale-takeover', seriousIf(missing.length === 0), resource.at, {
      message: `${resource.name} has neither a fencing policy nor quorum${exception}.`,
      consequence:
        'If replication fails first, a standby with old data can take over, and acknowledged writes are lost.',
      remedy:
        'DRBD has no fence-peer handler for keepalived. Use DRBD 9 with quorum and a third node, or move to Pacemaker, or accept the risk in lab.yaml.',
      // keepalived cannot fence a replica any more than a server.
      followsFrom: 'no-fencing',
    });
  });
};
