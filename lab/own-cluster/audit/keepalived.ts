import type { OwnCluster } from '../cluster.ts';
import { weightedChecks, type Instance } from '../formats/keepalived.ts';
import { managerOf, resourcesOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import { finding, type Rule } from './finding.ts';

/** Finds `drbdadm primary --force` in keepalived scripts. lab models such a promotion as a resource with a `script:` agent. */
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

/** Says why changing the priority of an instance cannot move its address; undefined if it can, or if that is unknown. */
function whyWeightsFail({ options }: Instance, { configurations }: OwnCluster): string | undefined {
  if (optionOf(options, 'nopreempt') && valueOf(options, 'state') !== 'MASTER')
    return 'nopreempt ignores that';
  if (optionOf(options, 'track_file')) return undefined; // Its weight is multiplied by the number in the file.
  const routers = configurations.flatMap(({ keepalived }) =>
    (keepalived?.instances ?? [])
      .filter((each) => valueOf(each.options, 'virtual_router_id') === valueOf(options, 'virtual_router_id'))
      .map((each) => ({
        priority: Number(valueOf(each.options, 'priority') ?? 100),
        weights: weightedChecks(keepalived, each.options).reduce(
          (sum, { weight }) => sum + Math.abs(weight),
          0,
        ),
      })),
  );
  const [best = NaN, second = NaN] = routers.map(({ priority }) => priority).sort((a, b) => b - a);
  const isTooSmall =
    routers.length === configurations.length && routers.every(({ weights }) => weights < best - second);
  return isTooSmall ? `not by enough to swap ${best} and ${second}` : undefined;
}

/** Finds checks that cannot cause a takeover, because a `weight` only changes the priority. */
export const ineffectiveWeight: Rule = ({ keepalived }, _answers, cluster) =>
  (keepalived?.instances ?? [])
    .flatMap((instance) => {
      const why = whyWeightsFail(instance, cluster);
      const weighted = weightedChecks(keepalived, instance.options);
      const hasUnweighted = instance.options.some(
        ({ name, at }) => /^track_(?:script|process)$/.test(name) && !weighted.some((each) => each.at === at),
      );
      return why ? weighted.map((each) => ({ ...each, why, hasUnweighted })) : [];
    })
    // Skip a script that stops keepalived, because that does cause a takeover.
    .filter(
      ({ text }) => !/^[^#\n]*(?:(?:stop|kill(?!\w* +-0\b))[^#\n]*keepalived|keepalived +stop)/m.test(text),
    )
    .map(({ name, isMissing, at, why, hasUnweighted }) =>
      finding('no-takeover', isMissing || hasUnweighted ? 'warning' : 'serious', at, {
        message: `The check ${name} has a weight, so it only changes the priority, and ${why}.`,
        consequence: `When the check fails, nothing takes over${isMissing ? ', unless its script, which is not among these files, stops keepalived' : hasUnweighted ? ', unless a check without a weight fails too' : ''}.`,
        remedy: 'Remove the weight, so that the server gives up the address.',
        isNotReproducedByTwin: true,
      }),
    );

/** Finds a keepalived that does not demote DRBD when it is stopped. */
export const stopKeepsDisk: Rule = (configuration) => {
  const { keepalived } = configuration;
  const [disk] = managerOf(configuration) === 'keepalived' ? resourcesOf(configuration, 'drbd') : [];
  const shutdownLine = keepalived?.lines.find(({ text }) => /^[^#!]*\bshutdown_script\s/.test(text));
  const script = keepalived?.scripts.find(({ text: path }) => shutdownLine?.text.includes(path))?.source;
  // Assume that a shutdown_script demotes DRBD if its file was not collected, mentions DRBD, or seems to call another script.
  const mayDemote =
    script === undefined || /^[^#\n]*(?:drbd|\.sh\b|\/(?:etc|usr\/local)\/)/m.test(script.text);
  if (disk === undefined || (shutdownLine !== undefined && mayDemote)) return [];
  const { at } = optionOf(keepalived?.instances[0]?.options, 'notify_stop') ?? disk;
  return finding('stop-keeps-disk', 'warning', at, {
    message: `When keepalived stops, it does not wait until ${disk.id} is demoted.`,
    consequence:
      'keepalived kills notify_stop after 1 s. Unless DRBD is demoted by then, the other server gets the address, but not the disk.',
    remedy: 'Demote it in a script, and set that as shutdown_script in global_defs.',
  });
};
