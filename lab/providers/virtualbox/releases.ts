import { isAtLeast } from '../../machines/host/programs.ts';
import type { Warning } from '../../machines/host/candidates.ts';

/**
 * The first release of Vagrant that accepts each series of VirtualBox; its provider refuses any other series. `checked` says what
 * lab's own tests ran; the rest is from Vagrant's CHANGELOG.md.
 */
export const acceptedSeries = [
  { series: '6.1', firstVagrant: '2.2.7', source: 'CHANGELOG of Vagrant, GH-11250', checked: 'not checked' },
  { series: '7.0', firstVagrant: '2.3.2', source: 'CHANGELOG of Vagrant, GH-12947', checked: 'not checked' },
  { series: '7.1', firstVagrant: '2.4.2', source: 'CHANGELOG of Vagrant, GH-13513', checked: 'not checked' },
  {
    series: '7.2',
    firstVagrant: '2.4.9',
    source: 'CHANGELOG of Vagrant, GH-13709',
    checked:
      'with VirtualBox 7.2.22 posing as 7.0, Vagrant 2.3.4 made, found and removed machines; it refuses the real version number; Vagrant 2.4.9: not checked',
  },
];

/**
 * Returns why this Vagrant cannot use this VirtualBox; undefined if no obstacle is known.
 * @param virtualbox a version such as `7.0.20r163906`
 * @param vagrant a version such as `2.3.4`
 */
export function versionConflict(virtualbox: string, vagrant: string): Warning | undefined {
  const series = virtualbox.split('.').slice(0, 2).join('.');
  const known = acceptedSeries.find((each) => each.series === series);
  const newest = acceptedSeries.findLast((each) => isAtLeast(vagrant, each.firstVagrant));
  const instead = newest === undefined ? '' : `, or install VirtualBox ${newest.series}`;
  const oldest = acceptedSeries[0]?.series ?? '';
  if (!isAtLeast(series, oldest))
    return {
      why: `VirtualBox ${series} is too old; lab needs ${oldest} or newer`,
      hint: `install VirtualBox ${newest?.series ?? oldest}`,
    };
  // If the series is not in the table, accept any Vagrant that supports the table's newest series: it may support this one too.
  const needed = (known ?? acceptedSeries.at(-1))?.firstVagrant;
  if (needed !== undefined && isAtLeast(vagrant, needed)) return undefined;
  const wanted = known === undefined ? 'the newest Vagrant' : `Vagrant ${known.firstVagrant} or newer`;
  return {
    why: `Vagrant ${vagrant} does not support VirtualBox ${series}`,
    hint: `install ${wanted}${instead}`,
  };
}
