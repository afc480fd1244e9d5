import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';
import { z } from 'zod';
import { Baseline } from '../../../lab/results/nights/baseline.ts';
import { RunRecord } from '../../../lab/results/record.ts';
import { RunSummary } from '../../../lab/results/run-summary.ts';
import { Tuning } from '../../../lab/results/tuning.ts';
import { NightDocument } from '../../../reports/night/json.ts';
import { expectGeneratedPage } from '../generated-page.ts';

const source = (name: string) =>
  readFileSync(new URL(`../../../lab/results/${name}.ts`, import.meta.url), 'utf8');

function declarationsIn(names: string[]): Map<string, ts.VariableDeclaration> {
  using compiler = new API();
  return new Map(
    names
      .flatMap((name) => [...compiler.createSourceFile(`${name}.ts`, source(name)).sourceFile.statements])
      .filter(ts.isVariableStatement)
      .flatMap(({ declarationList }) => [...declarationList.declarations])
      .map((each) => [each.name.getText(), each]),
  );
}

/** The schemas give fields and types. Their source gives the comments. */
const declarations = declarationsIn([
  'record',
  'events/timeline',
  'events/fault-effects',
  'cluster/twin-facts',
  'advice',
  'cluster/cluster-facts',
  'cluster/inspection',
  'run-summary',
  'nights/baseline',
  'tuning',
  'nights/night',
  'nights/judgement',
  '../../reports/night/json',
]);

interface Schema {
  type?: string;
  const?: unknown;
  enum?: unknown[];
  anyOf?: Schema[];
  items?: Schema;
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | false;
}

const commentOf = (node: ts.Node | undefined): string =>
  (ts.getTextOfJSDocComment(node && ts.getJSDocCommentsAndTags(node)[0]?.comment) ?? '').replaceAll(
    '\n',
    ' ',
  );

/** Returns the first object in the source of a schema, or the name of the schema that it uses. */
const shapeOf = (node: ts.Node): ts.ObjectLiteralExpression | ts.Identifier | undefined =>
  ts.isObjectLiteralExpression(node) ||
  (ts.isIdentifier(node) && declarations.has(node.text) && /^[A-Z]/.test(node.text))
    ? node
    : node.forEachChild(shapeOf);

/** Returns the fields in the source of a schema, with those that it spreads into itself or extends. */
function fieldsIn(node: ts.Node | undefined): ts.ObjectLiteralElementLike[] {
  if (node === undefined) return [];
  if (ts.isIdentifier(node)) return fieldsIn(declarations.get(node.text)?.initializer);
  if (ts.isObjectLiteralExpression(node))
    return node.properties.flatMap((each) =>
      ts.isSpreadAssignment(each) ? fieldsIn(each.expression) : each,
    );
  if (ts.isPropertyAccessExpression(node)) return fieldsIn(node.expression);
  return ts.isCallExpression(node) ? [node.expression, ...node.arguments].flatMap(fieldsIn) : [];
}

function objectIn(schema: Schema): Schema | undefined {
  if (schema.properties) return schema;
  const inner = schema.items ?? schema.anyOf?.[0] ?? schema.additionalProperties;
  return inner ? objectIn(inner) : undefined;
}

function typeOf(schema: Schema, object: string): string {
  const values = 'const' in schema ? [schema.const] : schema.enum;
  if (values) return values.map((value) => `\`${String(value)}\``).join(', ');
  if (schema.anyOf) return schema.anyOf.map((each) => typeOf(each, object)).join(' or ');
  if (schema.items) return `list of ${typeOf(schema.items, object)}`;
  if (schema.additionalProperties) return `map of ${typeOf(schema.additionalProperties, object)}`;
  return schema.properties ? object : [schema.type].flat().join(' or ');
}

/** Returns a line for each field, and adds the schemas that they name to `named`. */
function fieldLines(
  { properties = {}, required = [] }: Schema,
  shape: ts.Node | undefined,
  named: Map<string, Schema>,
): string[] {
  const written = fieldsIn(shape);
  return Object.entries(properties).flatMap(([name, schema]) => {
    const field = written.find((each) => 'name' in each && each.name.getText() === name);
    const [object, inner, comment] = [objectIn(schema), field && shapeOf(field), commentOf(field)];
    const link = inner && ts.isIdentifier(inner) && inner.text;
    if (object && link) named.set(link, object);
    const type = typeOf(schema, link ? `[${link}](#${link.toLowerCase()})` : 'object');
    return [
      `- \`${name}\` (${type}${required.includes(name) ? '' : '; optional'})${comment && `: ${comment}`}`,
      ...(object && !link ? fieldLines(object, inner, named).map((line) => `  ${line}`) : []),
    ];
  });
}

function sectionsOf(root: string, schema: z.ZodType, describedElsewhere?: string): string[] {
  const named = new Map([[root, z.toJSONSchema(schema) as Schema]]);
  const parts = [];
  // The map grows meanwhile.
  for (const [name, object] of named) {
    if (name === describedElsewhere) continue;
    const declaration = declarations.get(name);
    const fields = fieldLines(object, declaration?.initializer, named);
    parts.push(`${name === root ? '##' : '###'} ${name}`, commentOf(declaration), fields.join('\n'));
  }
  return parts;
}

const eventKinds = source('events/event-kinds')
  .split(/^ {2}\/\/ /m)
  .slice(1)
  .map((group) => {
    const kinds = [...group.matchAll(/\| '([a-z-]+)';?(?: \/\/ (.*))?/g)].map(
      ([, kind, note]) => `\`${kind}\`${note ? ` (${note})` : ''}`,
    );
    return `- **${group.split('\n')[0]}:** ${kinds.join(', ')}`;
  });

describe('docs/reference/record.md', () => {
  it('is what the schemas and their comments say (LAB_UPDATE_GOLDEN=1 writes it)', async () => {
    const text = await expectGeneratedPage('reference/record.md', 'Fields of results', import.meta.filename, [
      'These are the fields of `record.json`, the index, `report.json`, `baseline.json` and `tuning.json`. [What the figures mean](../guides/reading-a-report.md) defines them, and [Files and formats](files.md#records) has their units and versions.',
      ...sectionsOf('RunRecord', RunRecord),
      '## Events',
      eventKinds.join('\n'),
      ...sectionsOf('RunSummary', RunSummary),
      ...sectionsOf('NightDocument', NightDocument, 'RunSummary'),
      ...sectionsOf('Baseline', Baseline),
      ...sectionsOf('Tuning', Tuning, 'CheckResult'),
    ]);
    expect(text)
      .to.contain('- `governedBy` (string; optional): The setting that governs')
      .and.contain('  - `identical` (boolean)')
      .and.contain('`vm-stopped`');
  });
});
