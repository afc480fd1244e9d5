// Edits the XML of a CIB.
import { element, childrenOf, attribute, type Element } from '../../../util/xml/element.ts';
import {
  CannotEdit,
  type CibEdit,
  type ConstraintEdit,
  type NewResource,
  type OperationEdit,
  type Pair,
} from '../edit.ts';
import { setAgent, currentRole } from '../../model/cib.ts';
import type { Splice } from '../splice.ts';
import { addChild, addSibling, removeNode, setXmlAttribute, textBeside } from './xml-splices.ts';
import { parseXml, type ParsedElement } from '../../../util/xml/parse.ts';

interface Document {
  text: string;
  nodes: ParsedElement[];
  newSetId: typeof usualSetId;
}

function usualSetId(owner: string, tag: string): string {
  return tag === 'cluster_property_set' ? 'cib-bootstrap-options' : `${owner}-${tag}`;
}

export function editCibXml(text: string, edit: CibEdit, newSetId = usualSetId): Splice[] {
  // The fields of an ERB template look like tags.
  const root = parseXml(text.replace(/<%[^%]*%>/g, (field) => ' '.repeat(field.length)));
  if (root === undefined) throw new CannotEdit('The XML is incomplete.');
  const document = { text, nodes: withDescendants(root), newSetId };
  switch (edit.kind) {
    case 'property':
      return setPair(document, sectionOf(document, 'crm_config'), 'cluster_property_set', edit);
    case 'rsc_defaults':
    case 'op_defaults': {
      const section = document.nodes.find(({ tag }) => tag === edit.kind);
      if (section !== undefined) return setPair(document, section, 'meta_attributes', edit);
      const set = newSet(document, edit.kind, 'meta_attributes', edit);
      return [addChild(text, sectionOf(document, 'configuration'), element(edit.kind, {}, set))];
    }
    case 'param':
      return setPair(document, resourceOf(document, edit.id), 'instance_attributes', edit);
    case 'meta':
      return setPair(document, resourceOf(document, edit.id), 'meta_attributes', edit);
    case 'operation':
      return setOperation(document, edit);
    case 'resource': {
      const { position, resource } = edit;
      if (position === undefined)
        return [addChild(text, sectionOf(document, 'resources'), primitiveOf(resource))];
      return [addSibling(text, resourceOf(document, position.member), position.side, primitiveOf(resource))];
    }
    case 'move': {
      const moved = resourceOf(document, edit.id);
      const { member, side } = edit.position;
      const xml = text.slice(moved.from, moved.to);
      return [removeNode(text, moved), textBeside(text, resourceOf(document, member), side, xml)];
    }
    case 'order':
    case 'colocation':
      return [addChild(text, sectionOf(document, 'constraints'), constraintOf(edit))];
  }
}

const withDescendants = (node: ParsedElement): ParsedElement[] => [
  node,
  ...node.children.flatMap(withDescendants),
];

function sectionOf({ nodes }: Document, tag: string): ParsedElement {
  const section = nodes.find((each) => each.tag === tag);
  if (section === undefined) throw new CannotEdit(`The XML has no element <${tag}>.`);
  return section;
}

function resourceOf({ nodes }: Document, id: string): ParsedElement {
  const tags = ['primitive', 'group', 'clone', 'master', 'bundle'];
  const resource = nodes.find((each) => tags.includes(each.tag) && attribute(each, 'id') === id);
  if (resource === undefined) throw new CannotEdit(`The XML does not define ${id}.`);
  return resource;
}

function unusedId({ nodes }: Document, wanted: string): string {
  let id = wanted;
  for (let n = 1; nodes.some((each) => attribute(each, 'id') === id); n++) id = `${wanted}-${n}`;
  return id;
}

function newSet(document: Document, owner: string, tag: string, { name, value }: Pair): Element {
  const id = unusedId(document, document.newSetId(owner, tag));
  return element(tag, { id }, element('nvpair', { id: unusedId(document, `${id}-${name}`), name, value }));
}

function setPair(document: Document, owner: ParsedElement, tag: string, { name, value }: Pair): Splice[] {
  const { text, nodes } = document;
  const ownerId = attribute(owner, 'id') || owner.tag;
  const all = childrenOf(owner, tag);
  const sets = all.filter((each) => childrenOf(each, 'rule').length === 0);
  const pairsIn = (some: ParsedElement[]): ParsedElement[] =>
    some.flatMap(({ children }) => children).filter((each) => attribute(each, 'name') === name);
  // While its rule holds, an earlier set would override a new one.
  const owners = pairsIn(sets).length > 0 ? sets : all.filter((each) => pairsIn([each]).length > 0);
  const written = pairsIn(owners);
  const referenced = new Set(nodes.flatMap((each) => each.attributes['id-ref'] ?? []));
  const isShared = (node: ParsedElement): boolean =>
    'id-ref' in node.attributes || referenced.has(attribute(node, 'id'));
  if ([...sets, ...owners, ...written].some(isShared))
    throw new CannotEdit(`${ownerId} shares its options with another resource.`);
  if (written.length > 0) return written.map((each) => setXmlAttribute(text, each, 'value', value));
  const set = sets.find((each) => attribute(each, 'id') === 'cib-bootstrap-options') ?? sets[0];
  if (set === undefined) return [addChild(text, owner, newSet(document, ownerId, tag, { name, value }))];
  const id = unusedId(document, `${attribute(set, 'id') || ownerId}-${name}`);
  return [addChild(text, set, element('nvpair', { id, name, value }))];
}

export function operationOf({ elementId, action, options }: OperationEdit): Element {
  return element('op', { id: elementId, name: action, ...options });
}

function setOperation(document: Document, edit: OperationEdit): Splice[] {
  const { id, action, role, name, value } = edit;
  const resource = resourceOf(document, id);
  const [operations] = childrenOf(resource, 'operations');
  if (attribute(operations, 'id-ref') !== '')
    throw new CannotEdit(`${id} shares its operations with another resource.`);
  const written = childrenOf(operations, 'op').filter(
    (each) =>
      attribute(each, 'name') === action && currentRole(attribute(each, 'role')) === currentRole(role),
  );
  if (written.length > 0) return written.map((each) => setXmlAttribute(document.text, each, name, value));
  const added = operationOf({ ...edit, elementId: unusedId(document, edit.elementId) });
  if (operations !== undefined) return [addChild(document.text, operations, added)];
  return [addChild(document.text, resource, element('operations', {}, added))];
}

export function primitiveOf({ id, agent, params, operations }: NewResource): Element {
  const setId = `${id}-instance_attributes`;
  const pairs = Object.entries(params).map(([name, value]) =>
    element('nvpair', { id: `${setId}-${name}`, name, value }),
  );
  const ops = operations.map((each) => element('op', { id: `${id}-${each.name}-${each.interval}`, ...each }));
  const children = [
    element('instance_attributes', { id: setId }, ...pairs),
    element('operations', {}, ...ops),
  ];
  return setAgent(element('primitive', { id }, ...children), agent);
}

export function constraintOf({ kind, id, leader, follower }: ConstraintEdit): Element {
  return kind === 'order'
    ? element('rsc_order', { id, kind: 'Mandatory', first: leader, then: follower })
    : element('rsc_colocation', { id, score: 'INFINITY', rsc: follower, 'with-rsc': leader });
}
