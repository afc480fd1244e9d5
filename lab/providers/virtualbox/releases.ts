import { isAtLeast } from '../../machines/host/programs.ts';
import type { Warning } from '../../machines/host/candidates.ts';

/**
 * The first release of Vagrant that accepts each series of VirtualBox, according to Vagrant's CHANGELOG.md.
 * It refuses any other series.
 */
export const acceptedSeries = [
  { series: '6.1', firstVagrant: '2.2.7' }, // GH-11250
  { series: '7.0', firstVagrant: '2.3.2' }, // GH-12947
  { series: '7.1', firstVagrant: '2.4.2' }, // GH-13513
  { series: '7.2', firstVagrant: '2.4.9' }, // GH-13709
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
  // If the series is not in the table, accept any Vagrant that supports the table's newest series: it may
  // support this one too.
  const needed = (known ?? acceptedSeries.at(-1))?.firstVagrant;
  if (needed !== undefined && isAtLeast(vagrant, needed)) return undefined;
  const wanted = known === undefined ? 'the newest Vagrant' : `Vagrant ${known.firstVagrant} or newer`;
  return {
    why: `Vagrant ${vagrant} does not support VirtualBox ${series}`,
    hint: `install ${wanted}${instead}`,
  };
}
