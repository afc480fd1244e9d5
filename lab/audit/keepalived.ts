import { managerOf, resourcesOf } from '../own-cluster/resources.ts';
import { optionOf, valueOf } from '../own-cluster/source.ts';
import { finding, type Rule } from './finding.ts';

/** Only warnings, because keepalived cannot fence: whoever chose it has no setting to correct. */
export const keepalivedPromotes: Rule = (configuration) =>
  (managerOf(configuration) === 'keepalived' ? resourcesOf(configuration, 'drbd') : []).flatMap(
    ({ id, params, at }) => [
      finding('no-fencing', 'warning', at, {
        message: `keepalived promotes ${id}, and has no fencing.`,
        consequence:
          'When the servers lose each other, both become active, and the writes to one of them are lost.',
        remedy: 'Use Pacemaker with a fence device, if you cannot afford to lose writes.',
      }),
      ...(valueOf(params, 'force') === undefined
        ? []
        : [
            finding('forced-promotion', 'warning', at, {
              message: `${id} is promoted by force, without fencing.`,
              consequence: 'A replica with old or half-copied data becomes active too.',
              remedy: 'Remove --force, and try again for a while if DRBD refuses.',
            }),
          ]),
    ],
  );

export const stopKeepsDisk: Rule = (configuration) => {
  const { keepalived } = configuration;
  const [disk] = managerOf(configuration) === 'keepalived' ? resourcesOf(configuration, 'drbd') : [];
  if (disk === undefined || /^[^#!\n]*\bshutdown_script\s/m.test(keepalived?.source.text ?? '')) return [];
  return [
    finding(
      'stop-keeps-disk',
      'warning',
      optionOf(keepalived?.instances[0]?.options, 'notify_stop')?.at ?? disk.at,
      {
        message: `When keepalived stops, it does not wait until ${disk.id} is demoted.`,
        consequence:
          'Unless its unit has KillMode=process, systemd kills a notify script. The other server then gets the address, but not the disk.',
        remedy: 'Demote it in a shutdown_script of global_defs.',
      },
    ),
  ];
};
