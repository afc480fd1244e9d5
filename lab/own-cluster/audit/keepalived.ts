import { managerOf, resourcesOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import { finding, type Rule } from './finding.ts';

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
  const { at } = optionOf(keepalived?.instances[0]?.options, 'notify_stop') ?? disk;
  return finding('stop-keeps-disk', 'warning', at, {
    message: `When keepalived stops, it does not wait until ${disk.id} is demoted.`,
    consequence:
      'keepalived kills notify_stop after 1 s. Unless DRBD is demoted by then, the other server gets the address, but not the disk.',
    remedy: 'Demote it in a script, and set that as shutdown_script in global_defs.',
  });
};
