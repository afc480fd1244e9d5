import { createRequire } from 'node:module';
import type * as Entities from '@nodable/entities';
import type * as FastXmlParser from 'fast-xml-parser';
import type { Element } from './element.ts';
import { unlessThrows } from '../errors.ts';

/** The parser returns an element as its tag with the children, and its attributes under the key `:@`. */
type Parsed = Record<string, unknown>;

/** Returns the root element of a document; undefined if the text is not XML, or is cut off. */
export function parseXml(xml: string): Element | undefined {
  // Loaded here, because most commands read no XML and start faster without it.
  const require = createRequire(import.meta.url);
  const { XMLParser } = require('fast-xml-parser') as typeof FastXmlParser;
  const { EntityDecoder } = require('@nodable/entities') as typeof Entities;
  const parser = new XMLParser({
    preserveOrder: true,
    ignoreAttributes: false,
    ignoreDeclaration: true,
    attributeNamePrefix: '',
    // The parser's own decoder leaves references such as `&#10;` as they are.
    entityDecoder: new EntityDecoder(),
  });
  const root = unlessThrows(() => (parser.parse(xml) as Parsed[]).flatMap(elementOf)[0]);
  // The parser closes whatever is still open at the end.
  return root !== undefined && xml.includes(`</${root.tag}>`) ? root : undefined;
}

function elementOf({ ':@': attributes = {}, ...named }: Parsed): Element[] {
  const [tag, children] = Object.entries(named)[0] ?? [];
  if (tag === undefined || !Array.isArray(children)) return [];
  return [
    {
      tag,
      attributes: attributes as Element['attributes'],
      text: '',
      children: (children as Parsed[]).flatMap(elementOf),
    },
  ];
}
