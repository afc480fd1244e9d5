import { linesOf, firstLineOf, type Line, type Source } from '../../source.ts';
import { element, xmlOf, type Element } from '../../../util/xml/element.ts';
import { constraintsIn, flattenEntry, type Entry, type PcsParseContext } from './constraints.ts';

const operationAttribute =
  /^(?:interval|timeout|role|enabled|on-fail|start-delay|interval-origin|record-pending)$/;

/**
 * Converts the output of `pcs config` (0.9 to 0.12) to a Pacemaker configuration.
 * @returns the XML, and in `skipped` the lines that lab does not understand or in which pcs omits information
 */
export function readPcsConfig(source: Source): { xml: string; skipped: Line[] } {
  const top = entriesOf(source);
  const skipped: Line[] = [];
  let ids = 0;
  const warn: PcsParseContext['warn'] = (text, { at }) => void skipped.push({ text, at });
  const make: PcsParseContext['make'] = (tag, attributes, ...children) => {
    const given = Object.entries(attributes).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value] as const],
    );
    return element(tag, { id: `pcs-${++ids}`, ...Object.fromEntries(given) }, ...children);
  };
  const section = (title: RegExp): Entry[] =>
    top.filter(({ text }) => title.test(text)).flatMap(({ below }) => below);
  const attributeSet = (tag: string, entries: readonly Entry[]): Element[] => {
    const rule = entries.flatMap(flattenEntry).find(({ text }) => text.startsWith('Rule:'));
    if (rule !== undefined) warn('lab does not read options with a rule in the output of pcs', rule);
    const pairs = Object.entries(pairsIn(entries.flatMap(flattenEntry)));
    return pairs.length === 0
      ? []
      : [make(tag, {}, ...pairs.map(([name, value]) => make('nvpair', { name, value })))];
  };
  const resource = ({ text, below }: Entry): Element[] => {
    const [, kind = '', id, agent = ''] =
      /^(Resource|Group|Clone|Master|Bundle): (\S+)(?: \((.*)\))?/.exec(text) ?? [];
    const parts = (title: RegExp): Entry[] => below.filter((each) => title.test(each.text));
    const sets = [
      ...attributeSet('instance_attributes', parts(/^Attributes:/)),
      ...attributeSet('meta_attributes', parts(/^Meta Attr/)),
    ];
    if (id === undefined) return [];
    if (kind !== 'Resource') return [make(kind.toLowerCase(), { id }, ...below.flatMap(resource), ...sets)];
    const operations = parts(/^Operations:/)
      .flatMap(flattenEntry)
      .map((each) => each.text.replace(/^Operations:/, ''))
      .join(' ')
      .split(
        /(?<=^|\s)(?=(?:start|stop|monitor|promote|demote|notify|reload\S*?|migrate_\w+|validate-all|methods):?\s)/,
      )
      .flatMap((each) => {
        const pairs = Object.entries(pairsIn([{ text: each.replace(/^[\w-]+:/, '') }]));
        const own = Object.fromEntries(pairs.filter(([name]) => operationAttribute.test(name)));
        const depth = pairs.flatMap(([name, value]) =>
          name === 'OCF_CHECK_LEVEL' ? make('instance_attributes', {}, make('nvpair', { name, value })) : [],
        );
        return 'interval' in own ? make('op', { name: /[\w-]+/.exec(each)?.[0], ...own }, ...depth) : [];
      });
    const attributes = { id, ...pairsIn([{ text: agent }]) };
    return [make('primitive', attributes, ...sets, element('operations', {}, ...operations))];
  };
  const levels = section(/^Fencing Levels:/).flatMap(({ text, below }) => {
    const [, kind, target = ''] = /^\w+(?: \((\w+)\))?: (.*)/.exec(text) ?? [];
    const [name, value] = target.split('=');
    const targetAttributes =
      kind === 'regexp'
        ? { 'target-pattern': target }
        : value === undefined
          ? { target }
          : { 'target-attribute': name, 'target-value': value };
    return below.map((level) => {
      const [, index, devices] = /^Level (\d+)(?: -|:) (.*?)(?: \(id.*)?$/.exec(level.text) ?? [];
      return make('fencing-level', { ...targetAttributes, index, devices: devices?.replaceAll(' ', ',') });
    });
  });
  const tags = section(/^Tags:/)
    .filter(({ below }) => below.length > 0)
    .map(({ text, below }) =>
      element('tag', { id: text }, ...below.map((each) => element('obj_ref', { id: each.text }))),
    );
  const nodes = section(/^Pacemaker Nodes:/).flatMap(({ text }) => text.split(/\s+/));
  const configuration = element(
    'configuration',
    {},
    element('crm_config', {}, ...attributeSet('cluster_property_set', section(/^Cluster Properties:/))),
    element('nodes', {}, ...nodes.map((uname) => make('node', { uname }))),
    element('resources', {}, ...[...top, ...section(/^(?:Resources|Stonith Devices):/)].flatMap(resource)),
    element('constraints', {}, ...constraintsIn({ section, make, warn })),
    ...(levels.length > 0 ? [element('fencing-topology', {}, ...levels)] : []),
    ...(tags.length > 0 ? [element('tags', {}, ...tags)] : []),
    element('rsc_defaults', {}, ...attributeSet('meta_attributes', section(/^Resources? Defaults:/))),
    element('op_defaults', {}, ...attributeSet('meta_attributes', section(/^Operations? Defaults:/))),
  );
  for (const each of section(/^Cluster Properties:/))
    if (/^placement-strategy\W+(?!default)\w/.test(each.text))
      warn('The output of pcs does not show the capacities of the nodes', each);
  if (!top.some(({ text }) => /^(?:Cluster Name|Stonith Devices|Cluster Properties):/.test(text)))
    skipped.push({
      text: "This output of 'pcs config' is incomplete: the fencing configuration is missing",
      at: firstLineOf(source.file),
    });
  return { xml: xmlOf(configuration), skipped };
}

function entriesOf(source: Source): Entry[] {
  const top: Entry[] = [];
  const open: { depth: number; entry: Entry }[] = [];
  for (const { text, at } of linesOf(source).filter((line) => line.text.trim() !== '')) {
    const depth = text.search(/\S/);
    while ((open.at(-1)?.depth ?? -1) >= depth) open.pop();
    const entry = { text: text.trim(), at, below: [] };
    (open.at(-1)?.entry.below ?? top).push(entry);
    open.push({ depth, entry });
  }
  return top;
}

/**
 * Reads `name=value` pairs, and also `name: value`, which pcs 0.9 and 0.10 print for properties and defaults.
 */
function pairsIn(lines: readonly Pick<Line, 'text'>[]): Record<string, string> {
  const pairs = lines.flatMap(({ text }) => [
    ...text.matchAll(/([\w.-]+)=(?:"([^"]*)"|(\S*))|^([a-z][\w-]+): (.+)$/g),
  ]);
  return Object.fromEntries(
    pairs.map(([, name, quoted, plain, older = '', value = '']) => [name ?? older, quoted ?? plain ?? value]),
  );
}
