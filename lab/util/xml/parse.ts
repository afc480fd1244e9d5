import { createRequire } from 'node:module';
import type * as Entities from '@nodable/entities';
import type * as FastXmlParser from 'fast-xml-parser';
import { unlessThrows } from '../errors.ts';
import type { Element } from './element.ts';

/** An element with its place in the text: from its first `<` to the position after its last `>`. */
export interface ParsedElement extends Element {
  children: ParsedElement[];
  from: number;
  to: number;
}

/** The parser returns an element as its tag with the children, and its attributes under the key `:@`. */
type Parsed = Record<string | symbol, unknown>;

/** Returns the root element of a document; undefined if the text is not XML, or is cut off. */
export function parseXml(xml: string): ParsedElement | undefined {
  // Loaded here, because most commands read no XML and start faster without it.
  const require = createRequire(import.meta.url);
  const { XMLParser } = require('fast-xml-parser') as typeof FastXmlParser;
  const { EntityDecoder } = require('@nodable/entities') as typeof Entities;
  const parser = new XMLParser({
    preserveOrder: true,
    captureMetaData: true,
    ignoreAttributes: false,
    ignorePiTags: true,
    attributeNamePrefix: '',
    parseTagValue: false,
    // The parser's own decoder leaves references such as `&#10;` as they are.
    entityDecoder: new EntityDecoder(),
  });
  const place = XMLParser.getMetaDataSymbol() as symbol;
  const elementOf = ({ ':@': attributes = {}, ...named }: Parsed): ParsedElement | [] => {
    const [tag, content] = Object.entries(named)[0] ?? [];
    const { startIndex: from, endIndex: to } = (named[place] ?? {}) as FastXmlParser.XMLMetaData;
    // The parser accepts an element that is still open at the end of the text, but gives it no end.
    if (tag === undefined || from === undefined || to === undefined) return [];
    const parts = content as (Parsed & { '#text'?: string })[];
    const text = parts.map((part) => part['#text'] ?? '').join('');
    return {
      tag,
      attributes: attributes as Element['attributes'],
      text,
      children: parts.flatMap(elementOf),
      from,
      to,
    };
  };
  return unlessThrows(() => (parser.parse(xml) as Parsed[]).flatMap(elementOf)[0]);
}
