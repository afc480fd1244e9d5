import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { bans } from '../fencing.ts';
import { clusterMembersOf } from '../nodes.ts';
import { locationsOf, membersOf, metaOf } from '../resources.ts';
import { isOn, wordPattern, linesOf, type Line } from '../source.ts';
import { attribute, descendantsOf, type Element } from '../../util/xml/element.ts';
import { listed } from '../../util/text/counted.ts';
import { separationsOf } from './kept-apart.ts';

interface Cause extends Line {
  /** True for target-role=Stopped. */
  isIntended?: boolean;
  /** True for a ban that depends on an attribute, such as a ping rule. */
  isConditional?: boolean;
  isLeftOutOfTwin?: boolean;
}

/** Guesses why resources do not start, because the scheduler gives no reason. */
export function causeOf(
  configuration: Configuration,
  down: readonly Resource[],
  failed: string | undefined,
): Cause | undefined {
  const { cib } = configuration;
  const metas = (name: string) => down.flatMap((each) => metaOf(configuration, each, name) ?? []);
  const stopped = metas('target-role').find(({ value }) => /^stopped$/i.test(value));
  const switches = [
    ...(cib?.properties ?? []).filter(({ name }) => /^(?:maintenance-mode|stop-all-resources)$/.test(name)),
    ...metas('maintenance'),
  ];
  const unmanaged = metas('is-managed').find(({ value }) => !isOn(value));
  const setting = switches.find(({ value }) => isOn(value)) ?? unmanaged ?? stopped;
  if (setting !== undefined)
    return {
      text: `${setting.name}=${setting.value}`,
      at: setting.at,
      isIntended: setting === stopped,
      isLeftOutOfTwin: setting.name === 'maintenance-mode',
    };
  const lineWith = (text: string, word: string): Line | undefined => {
    const pattern = new RegExp(wordPattern(word));
    const at = (cib && linesOf(cib.source).find((line) => pattern.test(line.text)))?.at ?? down[0]?.at;
    return at && { text, at };
  };
  const onStandby = descendantsOf(cib?.configuration, 'node')
    .filter((node) =>
      descendantsOf(node, 'nvpair').some(
        ({ attributes: { name = '', value } }) => /^(?:standby|maintenance)$/.test(name) && isOn(value),
      ),
    )
    .map((node) => attribute(node, 'uname'));
  // Standby explains it only if no other node is left. A third node is often in standby on purpose, just to
  // vote.
  if (
    onStandby[0] !== undefined &&
    clusterMembersOf(configuration).every(({ name }) => name === failed || onStandby.includes(name))
  ) {
    const line = lineWith(
      `that ${listed(onStandby)} ${onStandby.length > 1 ? 'are' : 'is'} in standby or maintenance`,
      'standby',
    );
    return line && { ...line, isLeftOutOfTwin: true };
  }
  const allBans = locationsOf(configuration).filter(
    (each) =>
      [each, ...each.children].some((part) => attribute(part, 'score') === '-INFINITY') &&
      membersOf(configuration, attribute(each, 'rsc')).some((one) => down.includes(one)),
  );
  const isByName = (ban: Element): boolean =>
    descendantsOf(ban, 'expression').every((test) => attribute(test, 'attribute') === '#uname');
  const survivors = clusterMembersOf(configuration).filter(({ name }) => name !== failed);
  const byName = allBans.filter((ban) => isByName(ban) && survivors.some(({ name }) => bans(ban, name)));
  const separation = down
    .flatMap((each) => separationsOf(configuration, each))
    .find((each) => each.isMandatory);
  // With more nodes left, there is room for both.
  if (separation !== undefined && byName.length === 0 && survivors.length < 2) {
    const { follower, leader, at } = separation;
    return { text: `the colocation that keeps ${follower} away from ${leader}`, at };
  }
  const suspects = byName.length > 0 ? byName : allBans.filter((ban) => !isByName(ban));
  const ids = suspects.map((ban) => attribute(ban, 'id'));
  const line = ids[0] === undefined ? undefined : lineWith(`the constraint ${ids.join(' or ')}`, ids[0]);
  const isLeftOutOfTwin = ids.some((id) => id.startsWith('drbd-fence-by-handler'));
  return line && { ...line, isConditional: byName.length === 0, isLeftOutOfTwin };
}
