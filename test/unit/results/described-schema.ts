// Zod knows the fields of a schema and their types. Their descriptions are comments in its source.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';
import { z } from 'zod';

/** The parts of a JSON Schema that are read or written here. */
export interface Schema {
  description?: string;
  anyOf?: Schema[];
  items?: Schema | false;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | false;
}

/** A piece of source, and the file in which its names are looked up. */
interface Source {
  file: string;
  node: ts.Node;
}

const statements = new Map<string, ts.Statement[]>();

function parse(file: string): ts.Statement[] {
  using compiler = new API();
  return [...compiler.createSourceFile('schema.ts', readFileSync(file, 'utf8')).sourceFile.statements];
}

/** Returns the constant that a name stands for in a file, also if another file of the project exports it. */
function declarationOf(name: string, file: string): Source | undefined {
  const all = statements.getOrInsertComputed(file, parse);
  const node = all
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find((each) => each.name.getText() === name);
  if (node !== undefined) return { file, node };
  const imported = all
    .filter(ts.isImportDeclaration)
    .find(({ importClause }) => importClause?.getText().split(/\W+/).includes(name));
  const path = imported?.moduleSpecifier.getText().slice(1, -1);
  return path?.startsWith('.') ? declarationOf(name, join(dirname(file), path)) : undefined;
}

/** Returns the constants and fields from which a schema is built, without those inside its fields. */
function partsOf({ file, node }: Source): Source[] {
  const within = (child: ts.Node | undefined): Source[] => (child ? partsOf({ file, node: child }) : []);
  if (ts.isIdentifier(node)) {
    const declaration = declarationOf(node.text, file);
    return declaration ? [declaration, ...partsOf(declaration)] : [];
  }
  if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node)) return within(node.initializer);
  if (ts.isShorthandPropertyAssignment(node)) return within(node.name);
  if (ts.isObjectLiteralExpression(node))
    return node.properties.flatMap((each) =>
      ts.isSpreadAssignment(each) ? within(each.expression) : { file, node: each },
    );
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap(within);
  if (ts.isPropertyAccessExpression(node)) return within(node.expression);
  return ts.isCallExpression(node) ? [node.expression, ...node.arguments].flatMap(within) : [];
}

const isField = ({ node }: Source, name: string): boolean =>
  (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) && node.name.getText() === name;

/** Returns the objects that a value can be, or that it lists. */
export function objectsIn(schema: Schema): Schema[] {
  if (schema.properties) return [schema];
  const inner = [schema.items, schema.additionalProperties, ...(schema.anyOf ?? [])];
  return inner.flatMap((each) => (each ? objectsIn(each) : []));
}

function addComment(schema: Schema, { node }: Source): void {
  const comment = ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(node)[0]?.comment);
  if (!comment) return;
  schema.description = `${schema.description ?? ''} ${comment.replaceAll('\n', ' ')}`.trim();
}

function addComments(schema: Schema, source: Source): void {
  addComment(schema, source);
  const parts = partsOf(source);
  const type = parts.find(({ node }) => ts.isVariableDeclaration(node) && /^[A-Z]/.test(node.name.getText()));
  for (const object of objectsIn(schema)) {
    if (type !== undefined && ts.isPropertyAssignment(source.node)) addComment(object, type);
    for (const [name, field] of Object.entries(object.properties ?? {})) {
      const written = parts.find((part) => isField(part, name));
      if (written === undefined) throw new Error(`${source.file}: cannot find the field ${name}`);
      addComments(field, written);
    }
  }
}

/**
 * Returns the JSON Schema of the constant `name` in `file`, with its comments as descriptions.
 * @throws if the source of a field cannot be found, because its description would be lost
 */
export function describedSchema(schema: z.ZodType, name: string, file: string): Schema {
  const declaration = declarationOf(name, file);
  if (declaration === undefined) throw new Error(`${file}: cannot find ${name}`);
  const json = z.toJSONSchema(schema) as Schema;
  addComments(json, declaration);
  return json;
}
