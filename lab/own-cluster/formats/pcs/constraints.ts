import { isOn, type Line } from '../../source.ts';
import { element, type Element } from '../../../util/xml/element.ts';

/** A line of the output of pcs, with the lines that are indented below it. */
export interface Entry extends Line {
  below: Entry[];
}

export function flattenEntry(entry: Entry): Entry[] {
  return [entry, ...entry.below.flatMap(flattenEntry)];
}

export interface PcsParseContext {
  /** Returns the entries below all titles that match. */
  section: (title: RegExp) => Entry[];
  /** Creates an XML element. Generates an id if none is given, and omits undefined attributes. */
  make: (tag: string, attributes: Record<string, string | undefined>, ...children: Element[]) => Element;
  /** Reports an entry that lab cannot read, or in which pcs omits information. */
  warn: (text: string, entry: Entry) => void;
}

const optionNames =
  `id score kind symmetrical require-all sequential action role rsc-role with-rsc-role node-attribute
  resource-discovery boolean-op score-attribute influence`.split(/\s+/);

/**
 * Reads options. Depending on its release, pcs writes `(name:value)`, `(name: value)` or `name=value`, and 0
 * or 1 for a boolean.
 */
function optionsIn(text: string): Record<string, string> {
  const pairs = [
    ...text.replace('non-symmetrical', 'symmetrical=0').matchAll(/([\w-]+)(?:(?<=\([\w-]+): ?|=)([^\s)]+)/g),
  ];
  return Object.fromEntries(
    pairs
      .filter(([, name = '']) => optionNames.includes(name))
      .map(([, name = '', value = '']) => [
        name,
        /symmetrical|require-all|sequential|influence/.test(name) ? String(isOn(value)) : value,
      ]),
  );
}

/** Returns an entry and its options as one line, in the format of pcs before 0.11.6. */
function asOneLine({ text, below }: Entry): string {
  return [text, ...below.filter((each) => each.below.length === 0).map((each) => each.text)]
    .join(' ')
    .replaceAll(/(?:resource )?'([^']*)'/g, '$1');
}

/** Returns the constraints in the output of `pcs config`, in the layouts of 0.9 to 0.12. */
export function constraintsIn(context: PcsParseContext): Element[] {
  const read = (title: RegExp, readEntry: (entry: Entry) => Element[]): Element[] =>
    context.section(title).flatMap((entry) => {
      const found = readEntry(entry);
      if (found.length === 0) context.warn('lab does not read this constraint in the output of pcs', entry);
      return found;
    });
  const parser = (tag: string, pattern: RegExp, names: readonly string[]) => (entry: Entry) => {
    if (/^(?:Resource Sets|Set Constraint):/.test(entry.text)) return setConstraints(tag, entry, context);
    const text = asOneLine(entry);
    const found = pattern.exec(text);
    if (found === null) return [];
    const parts = Object.fromEntries(names.map((name, n) => [name, found[n + 1]]));
    return [context.make(tag, { ...parts, ...optionsIn(text) })];
  };
  const role = '(?:(Started|Master|Slave|Promoted|Unpromoted) )?';
  const colocation = new RegExp(`^${role}(\\S+) with ${role}(\\S+)`);
  return [
    ...read(/^Location Constraints:/, (entry) => locations(entry, context)),
    ...read(
      /^Order(?:ing)?(?: Set)? Constraints:/,
      parser('rsc_order', /^(\w+) (\S+) then (\w+) (\S+)/, ['first-action', 'first', 'then-action', 'then']),
    ),
    ...read(
      /^Colocation(?: Set)? Constraints:/,
      parser('rsc_colocation', colocation, ['rsc-role', 'rsc', 'with-rsc-role', 'with-rsc']),
    ),
    ...read(/^Ticket(?: Set)? Constraints:/, () => []),
  ];
}

function locations(entry: Entry, context: PcsParseContext): Element[] {
  const [, role, isPattern, name] = /^(?:(\w+) )?resource( pattern)?:? '?([^\s']+)/i.exec(entry.text) ?? [];
  if (name === undefined) return [];
  const location = (text: string, more: Record<string, string | undefined>, ...rules: Element[]): Element =>
    context.make(
      'rsc_location',
      { [isPattern === undefined ? 'rsc' : 'rsc-pattern']: name, role, ...optionsIn(text), ...more },
      ...rules,
    );
  const [, how, node, score = ''] =
    / (prefers|avoids) node (\S+) with score (\S+)/.exec(asOneLine(entry)) ?? [];
  if (how !== undefined)
    return [location(asOneLine(entry), { node, score: how === 'avoids' ? `-${score}` : score })];
  return flattenEntry(entry).flatMap((each) => {
    const [, on] = /^(?:Node|(?:En|Dis)abled on): (\S+)/.exec(each.text) ?? [];
    if (on !== undefined) return location(each.text, { node: on });
    const [title, id] = /^Rules:|^Constraint: (\S+)/.exec(each.text) ?? [];
    if (title === undefined) return [];
    const rules = each.below.map((rule) => ruleOf(rule, context));
    return location(id === undefined ? asOneLine(entry) : `${each.text} id=${id}`, {}, ...rules);
  });
}

function ruleOf(entry: Entry, context: PcsParseContext): Element {
  const { make, warn } = context;
  const parts = entry.below.flatMap((each) => {
    if (each.text.startsWith('Rule:')) return ruleOf(each, context);
    const text = each.text.replace(/^Expression: |\s+\(id: ?\S+\)$/g, '');
    const [, limit, date] = /^date (gt|lt) (\S+)$/.exec(text) ?? [];
    if (limit !== undefined)
      return make('date_expression', { operation: limit, [limit === 'gt' ? 'start' : 'end']: date });
    const { attribute, operation, type, value } =
      (
        /^(?<operation>(?:not_)?defined) (?<attribute>\S+)$/.exec(text) ??
        /^(?<attribute>\S+) (?<operation>eq|ne|[lg]te?) (?:(?<type>string|integer|number|version) )?"?(?<value>.*?)"?$/.exec(
          text,
        )
      )?.groups ?? {};
    if (attribute === undefined) {
      warn('lab does not read this rule in the output of pcs', each);
      return [];
    }
    // lab only knows the values of built-in attributes, such as #uname, and of ping attributes, which it
    // simulates.
    if (!/^#|(?<![a-z])ping/.test(attribute))
      warn(`The output of pcs does not show the values of the node attribute ${attribute}`, each);
    return make('expression', { attribute, operation, type, value });
  });
  return make('rule', optionsIn(entry.text), ...parts);
}

function setConstraints(tag: string, entry: Entry, { make, warn }: PcsParseContext): Element[] {
  const set = (ids: readonly string[], options: string): Element =>
    make('resource_set', optionsIn(options), ...ids.map((id) => element('resource_ref', { id })));
  if (entry.text.startsWith('Resource Sets:'))
    return entry.below.map(({ text }) => {
      const [sets = '', options = ''] = text.split(' setoptions');
      const [, ...each] = sets.split(/(?:^| )set /);
      const idsIn = (one: string): string[] => one.split(' ').filter((word) => !/[=:]/.test(word));
      return make(tag, optionsIn(options), ...each.map((one) => set(idsIn(one), one)));
    });
  const sets = entry.below
    .filter(({ text }) => text.startsWith('Resource Set:'))
    .map((each) => {
      const ids = [...(each.below[0]?.text ?? '').matchAll(/'([^']+)'/g)].map(([, id = '']) => id);
      if (ids.length > 1 && optionsIn(asOneLine(each))['sequential'] !== 'false')
        warn(
          'pcs prints the members of this set in alphabetical order, so their real order is unknown',
          each,
        );
      return set(ids, asOneLine(each));
    });
  return [make(tag, optionsIn(asOneLine(entry)), ...sets)];
}
