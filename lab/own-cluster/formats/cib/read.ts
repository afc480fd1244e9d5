import { z } from 'zod';
import type { Resource, Parent } from '../../model/resource.ts';
import {
  firstLineOf,
  isOn,
  linesOf,
  unreadable,
  valueOf,
  type Line,
  type Option,
  type Place,
  type Source,
  type UnreadableError,
} from '../../source.ts';
import { Element, attribute, childrenOf, descendantsOf } from '../../../util/xml/element.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { askAgents } from './agents.ts';
import { constraintsIn } from './constraints.ts';
import { pairsOf } from './pairs.ts';
import { cibPlaces, type CibPlaces, type OptionPlaces } from './places.ts';
import { corosyncAfter } from '../pcs/corosync.ts';
import { readPcsScript } from '../pcs/read.ts';
import { hasPlaceholder } from '../../placeholders.ts';
import { ensureWithinLimit } from '../../limits.ts';
import { earlyReferences, inTheirOrder } from '../command-order.ts';
import { crmshCommands } from '../crmsh/read.ts';
import { readPcsConfig } from '../pcs/config.ts';
import type { Cib, PcsCommand } from '../../model/cib.ts';

const Answer = z.union([
  z.object({ error: z.string(), line: z.number().optional() }),
  z.object({
    configuration: Element,
    refused: z.array(z.object({ error: z.string(), number: z.number() })),
    verified: z.string(),
    properties: z.array(z.string()),
  }),
]);

/** Matches the errors with which pcs and crmsh refuse a reference to something that they do not know. */
const missingObject = /\bdo(?:es)? not exist|unable to find|\bnot found|is not a valid resource/i;
const needsUnreadPart =
  'lab leaves this command out, because it refers to something that may be in a part that lab did not read';

/**
 * Reads XML with cibadmin, text with crmsh, and scripts with pcs. All sources must be of the same kind, and
 * are read as one text.
 * @param report collects the commands that were left out
 * @param otherNodeCount the number of nodes in the files of Corosync or heartbeat
 */
export async function readCib(
  sources: readonly [Source, ...Source[]],
  tools: Tools,
  report: { unread: UnreadableError[]; unchecked: Line[] },
  otherNodeCount: number,
): Promise<Cib> {
  const input = inputOf(sources);
  const { source, scripts, places } = input;
  ensureNotTooLarge(input, otherNodeCount);
  const { configuration, verified, properties, refused } = await parse(input, tools);
  const skipped = skippedIn(input);
  const isInSources = ({ at }: Line): boolean => sources.some(({ file }) => file === at.file);
  const hasUnreadParts = skipped.length > 0 || report.unchecked.some(isInSources);
  const mayNeedUnreadPart = ({ reason }: UnreadableError): boolean =>
    hasUnreadParts && missingObject.test(reason);
  report.unread.push(...refused.filter((each) => !mayNeedUnreadPart(each)));
  report.unchecked.push(
    ...skipped,
    ...input.doubtsAboutOrder,
    ...unpushedIn(scripts),
    ...refused.filter(mayNeedUnreadPart).map(({ at }) => ({ text: needsUnreadPart, at })),
  );

  const section = (tag: string): Element | undefined => childrenOf(configuration, tag)[0];
  const nodes = childrenOf(section('nodes'), 'node')
    .filter((node) => !['ping', 'remote'].includes(attribute(node, 'type')))
    .map(({ attributes: { uname = '' } }) => ({ name: uname, addresses: [], at: places.ofId(uname) }));
  const options = optionsIn(configuration, places);
  const setup = scripts.findLast((script) => script.setup !== undefined)?.setup;
  // A placeholder may stand for any number of nodes and links.
  const namesNodes = setup?.nodes.every(({ name }) => !hasPlaceholder(name)) === true;
  const isSetupFinal = namesNodes && !scripts.some((script) => script.mayChangeCorosync);
  const quorumCommands = scripts.flatMap((script) => script.quorumCommands);
  return {
    source,
    isPartial: refused.length + skipped.length > 0,
    configuration,
    nodes: setup?.nodes ?? nodes,
    impliedCorosync: isSetupFinal ? corosyncAfter(setup, quorumCommands) : undefined,
    quorumCommands,
    sbd: scripts.flatMap((script) => script.sbd),
    ...options,
    ...constraintsIn(configuration, places),
    errors: errorsIn(verified, places),
    ...(await askAgents(options.resources, nodes.length, tools)),
    knownProperties: properties,
  };
}

/** Returns the parts of the configuration that have options. */
export function optionsIn(
  configuration: Element,
  places: OptionPlaces,
): Pick<Cib, 'properties' | 'defaults' | 'operationDefaults' | 'resources'> {
  const section = (tag: string): Element | undefined => childrenOf(configuration, tag)[0];
  const templates = childrenOf(section('resources'), 'template');
  return {
    properties: pairsOf(section('crm_config'), 'cluster_property_set', places),
    defaults: pairsOf(section('rsc_defaults'), 'meta_attributes', places),
    operationDefaults: pairsOf(section('op_defaults'), 'meta_attributes', places),
    resources: resourcesIn(section('resources'), [], templates, places),
  };
}

/** The user's files, as far as lab reads them itself. */
interface Input {
  source: Source;
  sources: readonly Source[];
  lines: Line[];
  places: CibPlaces;
  /** Empty unless the files are scripts of pcs. */
  scripts: ReturnType<typeof readPcsScript>[];
  /** The commands of pcs, or the statements of crmsh. */
  commands: PcsCommand[];
  doubtsAboutOrder: Line[];
  /** Set if the file is the output of `pcs config`, which lab turns into XML. */
  pcsConfig: ReturnType<typeof readPcsConfig> | undefined;
}

function inputOf(sources: readonly [Source, ...Source[]]): Input {
  const [source] = sources;
  const scripts = source.kind === 'pcs' ? sources.map(readPcsScript) : [];
  const lines = source.kind === 'pcs' ? scripts.flatMap((script) => script.lines) : sources.flatMap(linesOf);
  const places = cibPlaces(lines, firstLineOf(source.file));
  const pcsConfig = source.kind === 'pcs-config' ? readPcsConfig(source) : undefined;
  const given = source.kind === 'crmsh' ? crmshCommands(sources) : scripts.flatMap((each) => each.commands);
  const { commands, unchecked } = inTheirOrder(given);
  const shellScripts = sources.filter((each) => each.kind === 'crmsh' && each.lines !== undefined);
  const doubtsAboutOrder = [
    ...unchecked,
    ...shellScripts.flatMap((each) => earlyReferences(crmshCommands([each]))),
    ...scripts.flatMap((each) => each.overwritten),
  ];
  return { source, sources, lines, places, scripts, commands, doubtsAboutOrder, pcsConfig };
}

/** @param otherNodeCount the number of nodes in the files of Corosync or heartbeat */
function ensureNotTooLarge({ source, lines, scripts, pcsConfig }: Input, otherNodeCount: number): void {
  const statements = pcsConfig?.xml ?? lines.map((line) => line.text).join('\n');
  const countOf = (pattern: RegExp): number => statements.match(pattern)?.length ?? 0;
  const resources = countOf(/<primitive\b|^[ \t]*primitive\s|\b(?:resource|stonith) create\b/gm);
  const constraints = countOf(
    /<rsc_(?:location|colocation|order)\b|^[ \t]*(?:location|coll?ocation|order)\s/gm,
  );
  const nodesOfSetups = scripts.map(({ setup }) => setup?.nodes.length ?? 0);
  const nodes = Math.max(
    otherNodeCount,
    countOf(/<node\s(?![^>]*"remote")|^[ \t]*node\s/gm),
    ...nodesOfSetups,
  );
  ensureWithinLimit(source.file, resources, 'resources');
  ensureWithinLimit(source.file, constraints, 'constraints');
  ensureWithinLimit(source.file, scripts.flatMap(({ commands }) => commands).length, 'pcs commands');
  ensureWithinLimit('the cluster', nodes, 'nodes');
  ensureWithinLimit('the cluster', resources * nodes, 'resources times nodes');
}

/** Lets the tool that owns the format read the input. @throws UnreadableError if it refuses all of it */
async function parse({ source, sources, places, commands, pcsConfig }: Input, tools: Tools) {
  const kind = pcsConfig === undefined ? source.kind : 'cib';
  const text = pcsConfig?.xml ?? sources.map((each) => each.text.replace(/^\s*<\?xml[^>]*>/, '')).join('\n');
  const request = { kind, text: kind === 'cib' ? text : '', commands: commands.map(({ words }) => words) };
  const answer = Answer.parse(await tools('read-cib.py', request));
  const tool = kind === 'cib' ? 'Pacemaker' : kind;
  if ('error' in answer) {
    // A line of the XML that lab has made is no line of the user's file.
    const line = pcsConfig === undefined ? answer.line : undefined;
    throw refusal(tool, answer.error, places, line === undefined ? undefined : { file: source.file, line });
  }
  const refused = answer.refused.map(({ error, number }) =>
    refusal(tool, error, places, commands[number]?.at),
  );
  if (refused[0] !== undefined && refused.length === commands.length) throw refused[0];
  return { ...answer, refused };
}

function refusal(tool: string, error: string, places: CibPlaces, at: Place | undefined): UnreadableError {
  const errorLines = error.trim().split('\n');
  const lineWith = (pattern: RegExp): string | undefined => errorLines.find((line) => pattern.test(line));
  const cause = lineWith(/syntax/i) ?? lineWith(/^error/i) ?? errorLines[0] ?? '';
  return unreadable(
    at ?? places.ofMessage(cause),
    `${tool} cannot read this: ${cause}`,
    "correct it, or use the output of 'cibadmin --query'",
  );
}

function skippedIn({ scripts, pcsConfig }: Input): Line[] {
  const commands = scripts.flatMap((script) => script.skipped);
  return [
    ...(pcsConfig?.skipped ?? []),
    ...commands.map(({ text, at }) => ({ text: `lab does not evaluate '${text}'`, at })),
  ];
}

function unpushedIn(scripts: Input['scripts']): Line[] {
  return scripts
    .flatMap(({ unpushed }) => [...unpushed])
    .map(([file, at]) => ({
      text: `This script does not push ${file} to the cluster; lab assumes that you do`,
      at,
    }));
}

/** Returns the errors in the output of crm_verify. */
function errorsIn(output: string, places: CibPlaces): Line[] {
  const all = new Set([...output.matchAll(/\berror ?: +(.*)/g)].map(([, cause = '']) => cause));
  // The finding no-fencing reports the errors about STONITH.
  const causes = [...all].filter((cause) => !cause.includes('STONITH'));
  // The first violation of the schema causes the others.
  const kept = output.includes('schema validation') ? causes.slice(0, 1) : causes;
  return kept.map((cause) => ({ text: cause, at: places.ofMessage(cause) }));
}

function resourcesIn(
  container: Element | undefined,
  parents: Parent[],
  templates: Element[],
  places: OptionPlaces,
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
    const own = descendantsOf(each, 'op');
    // An operation of the resource replaces that of its template with the same name and role.
    const key = (op: Element): string => `${attribute(op, 'name')} ${attribute(op, 'role')}`;
    const inherited = descendantsOf(template, 'op').filter((op) => !own.map(key).includes(key(op)));
    const operations = [...inherited, ...own].map((op) => [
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
