import { linesOf, startOf, type Line, type Source } from '../source.ts';
import { element, xmlOf, type Element } from '../tools/element.ts';

/** A line of the output with the lines that are indented below it. */
interface Entry extends Line {
  below: Entry[];
}

const ofOperation = /^(?:interval|timeout|role|enabled|on-fail|start-delay)$/;

/**
 * Turns the output of `pcs config` (0.9 to 0.12) into a configuration of Pacemaker.
 * @returns also the lines that it does not understand, such as sets and rules
 */
export function readPcsConfig(source: Source): { xml: string; skipped: Line[] } {
  const top = entriesOf(source);
  const skipped: Line[] = [];
  let ids = 0;
  const made = (
    tag: string,
    attributes: Record<string, string | undefined>,
    ...children: Element[]
  ): Element => {
    const given = Object.entries(attributes).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value] as const],
    );
    return element(tag, { id: `pcs-${++ids}`, ...Object.fromEntries(given) }, ...children);
  };
  const section = (title: RegExp): Entry[] =>
    top.filter(({ text }) => title.test(text)).flatMap(({ below }) => below);
  const set = (tag: string, entries: readonly Entry[]): Element[] => {
    const pairs = Object.entries(pairsIn(entries.flatMap(flat)));
    return pairs.length === 0
      ? []
      : [made(tag, {}, ...pairs.map(([name, value]) => made('nvpair', { name, value })))];
  };
  const resource = ({ text, below }: Entry): Element[] => {
    const [, kind = '', id, agent = ''] =
      /^(Resource|Group|Clone|Master|Bundle): (\S+)(?: \((.*)\))?/.exec(text) ?? [];
    const parts = (title: RegExp): Entry[] => below.filter((each) => title.test(each.text));
    const sets = [
      ...set('instance_attributes', parts(/^Attributes:/)),
      ...set('meta_attributes', parts(/^Meta Attr/)),
    ];
    if (id === undefined) return [];
    if (kind !== 'Resource') return [made(kind.toLowerCase(), { id }, ...below.flatMap(resource), ...sets)];
    const operations = parts(/^Operations:/)
      .flatMap(flat)
      .map((each) => each.text.replace(/^Operations:/, ''))
      .join(' ')
      .split(
        /(?<=^|\s)(?=(?:start|stop|monitor|promote|demote|notify|reload\S*?|migrate_\w+|validate-all|methods):?\s)/,
      )
      .flatMap((each) => {
        const pairs = Object.entries(pairsIn([{ text: each.replace(/^[\w-]+:/, '') }]));
        const own = Object.fromEntries(pairs.filter(([name]) => ofOperation.test(name)));
        return 'interval' in own ? made('op', { name: /[\w-]+/.exec(each)?.[0], ...own }) : [];
      });
    return [
      made(
        'primitive',
        { id, ...pairsIn([{ text: agent }]) },
        ...sets,
        element('operations', {}, ...operations),
      ),
    ];
  };
  const constraints = (
    title: RegExp,
    read: (text: string, owner: string) => Element | undefined,
  ): Element[] =>
    section(title)
      .flatMap((entry) =>
        /^Resource: /.test(entry.text)
          ? entry.below.map((each) => ({ each, owner: entry.text.slice(10) }))
          : { each: entry, owner: '' },
      )
      .flatMap(({ each, owner }) =>
        /^(?:En|Dis)abled on:$/.test(each.text)
          ? each.below.map((node) => ({ each: { ...node, text: node.text.replace('Node', 'on') }, owner }))
          : { each, owner },
      )
      .flatMap(({ each, owner }) => {
        const found = read(
          flat(each)
            .map(({ text }) => text)
            .join(' ')
            .replaceAll(/resource '([^']*)'/g, '$1')
            .replaceAll("'", ''),
          owner,
        );
        if (found === undefined)
          skipped.push({ text: 'lab does not read this constraint in the output of pcs', at: each.at });
        return found ?? [];
      });
  const option = (text: string, name: string): string | undefined =>
    new RegExp(`(?<![\\w-])${name}[:=]([\\w+-]+)`).exec(text)?.[1];
  const nodes = section(/^Pacemaker Nodes:/).flatMap(({ text }) => text.split(/\s+/));
  const configuration = element(
    'configuration',
    {},
    element('crm_config', {}, ...set('cluster_property_set', section(/^Cluster Properties:/))),
    element('nodes', {}, ...nodes.map((uname) => made('node', { uname }))),
    element('resources', {}, ...[...top, ...section(/^(?:Resources|Stonith Devices):/)].flatMap(resource)),
    element(
      'constraints',
      {},
      ...constraints(/^Location Constraints:/, (text, owner) => {
        const [, rsc = owner, how, node, score = option(text, 'score')] =
          /^(?:(\S+) (prefers|avoids) node|(?:\w+ )?on:) (\S+)(?: with score (\S+))?/.exec(text) ?? [];
        const role = option(text.replace(': ', ':'), 'role');
        return node === undefined
          ? undefined
          : made('rsc_location', { rsc, node, role, score: `${how === 'avoids' ? '-' : ''}${score ?? ''}` });
      }),
      ...constraints(/^Order(?:ing)?(?: Set)? Constraints:/, (text) => {
        const [, firstAction, first, thenAction, then] = /^(\w+) (\S+) then (\w+) (\S+)/.exec(text) ?? [];
        const options = {
          kind: option(text, 'kind'),
          ...(/non-symmetrical|symmetrical=(?:0|false)/.test(text) && { symmetrical: 'false' }),
        };
        return then === undefined
          ? undefined
          : made('rsc_order', {
              first,
              'first-action': firstAction,
              then,
              'then-action': thenAction,
              ...options,
            });
      }),
      ...constraints(/^Colocation(?: Set)? Constraints:/, (text) => {
        const role = '(?:(Started|Master|Slave|Promoted|Unpromoted) )?';
        const [, own = option(text, 'rsc-role'), rsc, other = option(text, 'with-rsc-role'), leader] =
          new RegExp(`^${role}(\\S+) with ${role}(\\S+)`).exec(text) ?? [];
        const score = option(text, 'score') ?? 'INFINITY';
        return leader === undefined
          ? undefined
          : made('rsc_colocation', {
              rsc,
              'rsc-role': own,
              'with-rsc': leader,
              'with-rsc-role': other,
              score,
            });
      }),
    ),
    element('rsc_defaults', {}, ...set('meta_attributes', section(/^Resources? Defaults:/))),
    element('op_defaults', {}, ...set('meta_attributes', section(/^Operations? Defaults:/))),
  );
  for (const { at } of section(/^(?:Fencing Levels|Tags):/)
    .filter(({ text }) => !/^No /.test(text))
    .slice(0, 1))
    skipped.push({ text: 'lab does not read fencing levels and tags in the output of pcs', at });
  if (!top.some(({ text }) => /^(?:Cluster Name|Stonith Devices|Cluster Properties):/.test(text)))
    skipped.push({ text: "A part of 'pcs config' does not show the fencing", at: startOf(source.file) });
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

function flat(entry: Entry): Entry[] {
  return [entry, ...entry.below.flatMap(flat)];
}

/** pcs 0.9 and 0.10 print properties and defaults as `name: value`. */
function pairsIn(lines: readonly Pick<Line, 'text'>[]): Record<string, string> {
  const pairs = lines.flatMap(({ text }) => [
    ...text.matchAll(/([\w.-]+)=(?:"([^"]*)"|(\S*))|^([a-z][\w-]+): (.+)$/g),
  ]);
  return Object.fromEntries(
    pairs.map(([, name, quoted, plain, older = '', value = '']) => [name ?? older, quoted ?? plain ?? value]),
  );
}
