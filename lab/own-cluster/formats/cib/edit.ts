// Edits the XML of a CIB.
import { element, type Element } from '../../../util/xml/element.ts';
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
import {
  addChild,
  addSibling,
  attributeOf,
  childrenNamed,
  nodesIn,
  removeNode,
  setXmlAttribute,
  textBeside,
  type Node,
} from './xml-splices.ts';

interface Document {
  text: string;
  nodes: Node[];
}

export function editCibXml(text: string, edit: CibEdit): Splice[] {
  const document = { text, nodes: nodesIn(text) };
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

function sectionOf({ nodes }: Document, tag: string): Node {
  const section = nodes.find((each) => each.tag === tag);
  if (section === undefined) throw new CannotEdit(`The XML has no element <${tag}>.`);
  return section;
}

function resourceOf({ nodes }: Document, id: string): Node {
  const tags = ['primitive', 'group', 'clone', 'master'];
  const resource = nodes.find((each) => tags.includes(each.tag) && attributeOf(each, 'id') === id);
  if (resource === undefined) throw new CannotEdit(`The XML does not define ${id}.`);
  return resource;
}

function unusedId({ nodes }: Document, wanted: string): string {
  let id = wanted;
  for (let n = 1; nodes.some((each) => attributeOf(each, 'id') === id); n++) id = `${wanted}-${n}`;
  return id;
}

function newSet(document: Document, owner: string, tag: string, { name, value }: Pair): Element {
  const id = unusedId(document, tag === 'cluster_property_set' ? 'cib-bootstrap-options' : `${owner}-${tag}`);
  return element(tag, { id }, element('nvpair', { id: unusedId(document, `${id}-${name}`), name, value }));
}

function setPair(document: Document, owner: Node, tag: string, { name, value }: Pair): Splice[] {
  const { text, nodes } = document;
  const ownerId = attributeOf(owner, 'id') ?? owner.tag;
  const sets = childrenNamed(owner, tag).filter((each) => childrenNamed(each, 'rule').length === 0);
  const written = sets
    .flatMap(({ children }) => children)
    .filter((each) => attributeOf(each, 'name') === name);
  const referenced = new Set(nodes.flatMap((each) => attributeOf(each, 'id-ref') ?? []));
  const isShared = (node: Node): boolean =>
    node.attributes.has('id-ref') || referenced.has(attributeOf(node, 'id') ?? '');
  if ([...sets, ...written].some(isShared))
    throw new CannotEdit(`${ownerId} shares its options with another resource.`);
  if (written.length > 0) return written.map((each) => setXmlAttribute(each, 'value', value));
  const set = sets.find((each) => attributeOf(each, 'id') === 'cib-bootstrap-options') ?? sets[0];
  if (set === undefined) return [addChild(text, owner, newSet(document, ownerId, tag, { name, value }))];
  const id = unusedId(document, `${attributeOf(set, 'id') ?? ownerId}-${name}`);
  return [addChild(text, set, element('nvpair', { id, name, value }))];
}

export function operationOf({ elementId, action, options }: OperationEdit): Element {
  return element('op', { id: elementId, name: action, ...options });
}

function setOperation(document: Document, edit: OperationEdit): Splice[] {
  const { id, action, role, name, value } = edit;
  const resource = resourceOf(document, id);
  const [operations] = childrenNamed(resource, 'operations');
  if (operations?.attributes.has('id-ref') === true)
    throw new CannotEdit(`${id} shares its operations with another resource.`);
  const written = childrenNamed(operations, 'op').filter(
    (each) =>
      attributeOf(each, 'name') === action && currentRole(attributeOf(each, 'role')) === currentRole(role),
  );
  if (written.length > 0) return written.map((each) => setXmlAttribute(each, name, value));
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
