import type { Block, Content, Format, Inline, Nested, Text } from './model.ts';

const formats: readonly Format[] = ['terminal', 'markdown', 'page'];

/** Shows text or blocks in one format only. */
export function only<T>(format: Format, content: T) {
  return { kind: 'only' as const, formats: [format], content };
}

/** Leaves text or blocks out of one format. */
export function except<T>(format: Format, content: T) {
  return { kind: 'only' as const, formats: formats.filter((each) => each !== format), content };
}

/** Returns the parts of a text that a format shows. */
export const inlinesOf = (text: Text, format: Format) => partsOf(text, format) as Inline[];

/** Returns the blocks that a format shows. */
export const blocksOf = (content: Content, format: Format) => partsOf(content, format) as Block[];

function partsOf(nested: Nested<Inline | Block>, format: Format): (Inline | Block)[] {
  if (nested === false || nested === null || nested === undefined) return [];
  if (typeof nested === 'string') return [nested];
  if (!('kind' in nested)) return nested.flatMap((each) => partsOf(each, format));
  if (nested.kind !== 'only') return [nested];
  return nested.formats.includes(format) ? partsOf(nested.content, format) : [];
}
