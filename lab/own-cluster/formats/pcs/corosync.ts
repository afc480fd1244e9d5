// Works out what pcs writes to corosync.conf.
import type { Line, Option, Place } from '../../source.ts';
import type { Corosync, Section } from '../../model/corosync.ts';
import type { PcsSetup } from './setup.ts';
import type { PcsCommand } from '../../model/cib.ts';

/** Matches the commands that `corosyncAfter` can apply. */
export const quorumCommand = /^quorum (?:update|device (?:add|update|remove))(?: |$)/;

/** The options that Corosync refuses beside a quorum device, and that pcs removes when it adds one. */
const optionsWithoutDevice =
  /^quorum\.(?:two_node|auto_tie_breaker\w*|last_man_standing\w*|allow_downscale)$/;

/** Matches the options of `pcs cluster setup` in pcs 0.9 that change the votes or the links. */
const votesOrLinks = /^--(?:auto_tie_breaker|last_man_standing|wait_for_all|addr\d|[bm]\w*cast\d)/;

/** The keywords of a command, each with the section of the options that follow it. */
type Keywords = ReadonlyMap<string, string>;

const setupKeywords: Keywords = new Map([
  ['totem', 'totem'],
  ['quorum', 'quorum'],
]);
const deviceKeywords: Keywords = new Map([
  ['model', 'quorum.device.net'],
  ['heuristics', 'quorum.device.heuristics'],
]);

/** Returns the options among the words with their full names, and the words that lab does not evaluate. */
function optionsIn(
  { words, at }: PcsCommand,
  firstSection: string | undefined,
  keywords: Keywords,
): { options: Option[]; others: string[] } {
  const options: Option[] = [];
  const others: string[] = [];
  let section = firstSection;
  for (const word of words) {
    const [, name, value = ''] = /^(\w+)=(.*)$/.exec(word) ?? [];
    if (name !== undefined && section !== undefined) options.push({ name: `${section}.${name}`, value, at });
    else {
      section = keywords.get(word);
      if (section === undefined) others.push(word);
    }
  }
  return { options, others };
}

/** Returns the words of `pcs cluster setup` that lab does not evaluate. */
export function unreadOptionsOf({ options, at }: PcsSetup): Line[] {
  const text = optionsIn({ words: options, at }, undefined, setupKeywords).others.join(' ');
  // knet is the default.
  return text === '' || text === 'transport knet' ? [] : [{ text, at }];
}

/** Returns the options after a change. An empty value removes an option. */
function updated(options: readonly Option[], changes: readonly Option[]): Option[] {
  const byName = new Map([...options, ...changes].map((each) => [each.name, each]));
  return [...byName.values()].filter(({ value }) => value !== '');
}

/** Applies a `quorumCommand`; undefined if pcs would refuse it, or lab does not understand it. */
function afterCommand(before: readonly Option[], { words, at }: PcsCommand): Option[] | undefined {
  const hasDevice = before.some(({ name }) => name === 'quorum.device.model');
  if (words[1] === 'update') {
    const { options, others } = optionsIn({ words: words.slice(2), at }, 'quorum', new Map());
    return others.length > 0 ? undefined : updated(before, options);
  }
  const [, , verb, ...rest] = words;
  if (hasDevice === (verb === 'add')) return undefined;
  if (verb === 'remove') return before.filter(({ name }) => !name.startsWith('quorum.device.'));
  const given = rest.filter((word, n) => !(word === 'net' && rest[n - 1] === 'model'));
  const { options, others } = optionsIn({ words: given, at }, 'quorum.device', deviceKeywords);
  const kept = before.filter(({ name }) => !optionsWithoutDevice.test(name));
  const after = updated(kept, [{ name: 'quorum.device.model', value: 'net', at }, ...options]);
  const valueOf = (name: string) => after.find((each) => each.name === `quorum.device.net.${name}`)?.value;
  const isValid = valueOf('host') !== undefined && ['ffsplit', 'lms'].includes(valueOf('algorithm') ?? '');
  if (others.length > 0 || !isValid) return undefined;
  // With lms, the device has one vote less than all nodes together, which is Corosync's default.
  const votes = valueOf('algorithm') === 'ffsplit' ? '1' : '';
  return updated(after, [{ name: 'quorum.device.votes', value: votes, at }]);
}

/**
 * Returns the nodes, links, timers and quorum options that pcs writes to corosync.conf; undefined if they are
 * unknown.
 * @param later the commands that match `quorumCommand`
 */
export function corosyncAfter(setup: PcsSetup, later: readonly PcsCommand[]): Corosync | undefined {
  const { nodes, at } = setup;
  if (setup.options.some((word) => votesOrLinks.test(word))) return undefined;
  const initial = optionsIn({ words: setup.options, at }, undefined, setupKeywords).options;
  const options = later.reduce<Option[] | undefined>(
    (before, command) => before && afterCommand(before, command),
    updated([], initial),
  );
  if (options === undefined) return undefined;
  const decidesTies = ({ name, value }: Option): boolean =>
    name === 'quorum.device.model' || (name === 'quorum.auto_tie_breaker' && value !== '0');
  if (nodes.length === 2 && !options.some(decidesTies))
    options.push({ name: 'quorum.two_node', value: '1', at });
  const sections = [...nodes.map(nodeSectionOf), ...sectionsWith(options, at)];
  const all = sections.flatMap(({ path, options: own }) =>
    own.map((each) => ({ ...each, name: `${path}.${each.name}` })),
  );
  return { sections, options: all, invalidLines: [] };
}

/**
 * Returns the commands whose effect lab does not know. Without a corosync.conf, it applies them to that of
 * `pcs cluster setup`. A given file has their effect if it has all their options.
 */
export function unappliedQuorumCommands(
  commands: readonly PcsCommand[],
  given: Corosync | undefined,
  implied: Corosync | undefined,
): Line[] {
  if (given === undefined && implied !== undefined) return [];
  const written = (given?.options ?? [])
    .filter(({ name }) => name.startsWith('quorum.'))
    .map(({ name, value }) => `${name.replace(/.*\./, '')}=${value}`);
  const isInFile = ({ words }: PcsCommand): boolean => {
    const options = words.filter((word) => word.includes('='));
    return options.length > 0 && options.every((each) => written.includes(each));
  };
  return commands
    .filter((each) => !isInFile(each))
    .map(({ words, at }) => {
      const command = `'pcs ${words.slice(0, 2).join(' ')}'`;
      if (given === undefined) return { text: `lab does not evaluate ${command}`, at };
      return { text: `lab reads corosync.conf, which does not show the effect of ${command}`, at };
    });
}

function nodeSectionOf({ name, addresses, at }: PcsSetup['nodes'][number]): Section {
  const links = addresses.length > 0 ? addresses : [name];
  const rings = links.map((value, n) => ({ name: `ring${n}_addr`, value, at }));
  return { path: 'nodelist.node', options: [{ name: 'name', value: name, at }, ...rings], at };
}

/** Sorts options into their sections. There is always one for the quorum. */
function sectionsWith(options: readonly Option[], at: Place): Section[] {
  const byPath = Map.groupBy(options, ({ name }) => name.replace(/\.\w+$/, ''));
  return [...new Set(['quorum', ...byPath.keys()])].map((path) => {
    const own = (byPath.get(path) ?? []).map((each) => ({ ...each, name: each.name.slice(path.length + 1) }));
    return { path, options: own, at: own[0]?.at ?? at };
  });
}
