import { z } from 'zod';
import type { Resource } from '../cluster.ts';
import {
  isOn,
  linesOf,
  unreadable,
  valueOf,
  type Line,
  type Option,
  type Place,
  type Source,
} from '../source.ts';
import { Element, attribute, childrenOf, descendantsOf } from '../tools/element.ts';
import type { Tools } from '../tools/sandbox.ts';
import { pairsOf } from './cib-pairs.ts';
import { cibPlaces, type CibPlaces } from './cib-places.ts';
import { readPcsScript } from './pcs.ts';

/** The configuration of Pacemaker. */
export interface Cib {
  source: Source;
  configuration: Element;
  nodes: { name: string; addresses: string[]; at: Place }[];
  properties: Option[];
  defaults: Option[];
  operationDefaults: Option[];
  resources: Resource[];
  constraints: Constraint[];
  /** What crm_verify calls errors. */
  errors: Line[];
  /** The parameters of each OCF agent; null if the image does not have it. */
  knownParams: Record<string, string[] | null>;
  knownProperties: string[];
}

/** A group or a clone. */
export interface Parent {
  id: string;
  kind: 'group' | 'clone' | 'promotable';
  meta: Option[];
  at: Place;
}

/** `follower` runs where `leader` runs, or starts after it. */
export interface Constraint {
  kind: 'colocation' | 'order';
  leader: string;
  follower: string;
  at: Place;
}

const Answer = z.union([
  z.object({ error: z.string(), line: z.number().optional() }),
  z.object({
    configuration: Element,
    verified: z.string(),
    agents: z.record(z.string(), z.array(z.string()).nullable()),
    properties: z.array(z.string()),
  }),
]);

/** Reads XML with cibadmin, text with crmsh, and a script with pcs. */
export async function readCib(source: Source, tools: Tools): Promise<Cib> {
  const { kind } = source;
  const script = kind === 'pcs' ? readPcsScript(source) : undefined;
  const text = source.text.replace(/^\s*<\?xml[^>]*>/, '');
  const answer = Answer.parse(await tools('read-cib.py', { kind, text, commands: script?.commands }));
  if ('error' in answer) {
    const said = answer.error.trim().split('\n');
    const cause =
      said.find((line) => /syntax/i.test(line)) ??
      said.findLast((line) => /error/i.test(line)) ??
      said[0] ??
      '';
    const at =
      answer.line === undefined ? placeNamedIn(cause, source) : { file: source.file, line: answer.line };
    throw unreadable(
      at,
      `${kind === 'cib' ? 'Pacemaker' : kind} cannot read this: ${cause}`,
      "correct it, or use the output of 'cibadmin --query'",
    );
  }
  const { configuration } = answer;
  const places = cibPlaces(source);
  const section = (tag: string): Element | undefined => childrenOf(configuration, tag)[0];
  const nodes = childrenOf(section('nodes'), 'node')
    .filter((node) => !['ping', 'remote'].includes(attribute(node, 'type')))
    .map(({ attributes: { uname = '' } }) => ({ name: uname, addresses: [], at: places.ofId(uname) }));
  return {
    source,
    configuration,
    nodes: script?.nodes ?? nodes,
    properties: pairsOf(section('crm_config'), 'cluster_property_set', places),
    defaults: pairsOf(section('rsc_defaults'), 'meta_attributes', places),
    operationDefaults: pairsOf(section('op_defaults'), 'meta_attributes', places),
    resources: resourcesIn(section('resources'), [], childrenOf(section('resources'), 'template'), places),
    constraints: childrenOf(section('constraints'), 'rsc_colocation', 'rsc_order').flatMap((each) =>
      constraintsOf(each, places),
    ),
    errors: [...new Set([...answer.verified.matchAll(/\berror ?: +(.*)/g)].map(([, cause = '']) => cause))]
      // The finding no-fencing says that.
      .filter((cause) => !cause.includes('STONITH'))
      // The first violation of the schema causes the others.
      .slice(0, answer.verified.includes('schema validation') ? 1 : undefined)
      .map((cause) => ({ text: cause, at: placeNamedIn(cause, source) })),
    knownParams: answer.agents,
    knownProperties: answer.properties,
  };
}

/** Returns the line that has the most words of a message. */
function placeNamedIn(message: string, source: Source): Place {
  const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w.-]+/g))];
  const said = new Set(wordsOf(message));
  const scored = linesOf(source).map(({ text, at }) => ({
    at,
    score: wordsOf(text).filter((word) => said.has(word)).length,
  }));
  return scored.reduce((best, each) => (each.score > best.score ? each : best)).at;
}

function resourcesIn(
  container: Element | undefined,
  parents: Parent[],
  templates: Element[],
  places: CibPlaces,
): Resource[] {
  return childrenOf(container, 'primitive', 'group', 'clone', 'master', 'bundle').flatMap((each) => {
    const id = attribute(each, 'id');
    const at = places.ofId(id, attribute(descendantsOf(each, 'primitive')[0] ?? each, 'id'));
    const template = templates.find((other) => attribute(other, 'id') === attribute(each, 'template'));
    const pairs = (tag: string): Option[] => [
      ...pairsOf(template, tag, places),
      ...pairsOf(each, tag, places, at),
    ];
    const meta = pairs('meta_attributes');
    if (each.tag !== 'primitive') {
      const promotable = each.tag === 'master' || isOn(valueOf(meta, 'promotable'));
      const kind = each.tag === 'group' ? 'group' : promotable ? 'promotable' : 'clone';
      return resourcesIn(each, [{ id, kind, meta, at }, ...parents], templates, places);
    }
    const { class: standard = '', provider = '', type = '' } = (template ?? each).attributes;
    const operations = descendantsOf(each, 'op').map((op) => [
      ...Object.entries(op.attributes).map(([name, value]) => ({
        name,
        value,
        at: places.ofOption(name, value, at),
      })),
      ...pairsOf(op, 'instance_attributes', places, at),
    ]);
    const agent = [standard, ...(standard === 'ocf' ? [provider] : []), type].join(':');
    return [{ id, agent, type, params: pairs('instance_attributes'), meta, operations, parents, at }];
  });
}

/** Leaves out constraints that keep resources apart. */
function constraintsOf(constraint: Element, places: CibPlaces): Constraint[] {
  if (attribute(constraint, 'score').startsWith('-')) return [];
  const kind = constraint.tag === 'rsc_order' ? 'order' : 'colocation';
  const sets = childrenOf(constraint, 'resource_set');
  // In a colocation, a set follows the next one, but a member of a set follows the previous one.
  const chain =
    sets.length === 0
      ? (kind === 'order' ? ['first', 'then'] : ['with-rsc', 'rsc']).map((name) => [
          attribute(constraint, name),
        ])
      : (kind === 'order' ? sets : sets.toReversed()).flatMap((set) => {
          const ids = childrenOf(set, 'resource_ref').map((each) => attribute(each, 'id'));
          return attribute(set, 'sequential') === 'false' ? [ids] : ids.map((id) => [id]);
        });
  const at = places.ofId(attribute(constraint, 'id'), kind, ...chain.flat());
  return chain.flatMap((leaders, n) =>
    leaders.flatMap((leader) =>
      (chain[n + 1] ?? []).map((follower) => ({ kind, leader, follower, at }) as const),
    ),
  );
}
