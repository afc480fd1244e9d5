import { linesOf, wordPattern, type Line, type Place, type Source } from '../source.ts';

/** Finds the lines of a configuration of Pacemaker in the user's text. The tools that read it keep no line numbers. */
export interface CibPlaces {
  /** Where an id is defined; or else the first line with all of these words, since pcs invents ids. */
  ofId(id: string, ...words: string[]): Place;
  /** The first line with this option, from a place on. */
  ofOption(name: string, value: string, from?: Place): Place;
}

export function cibPlaces(source: Source): CibPlaces {
  const lines = linesOf(source).filter(({ text }) => !text.trimStart().startsWith('#'));
  const start = { file: source.file, line: 1 };
  const first = (among: readonly Line[], ...patterns: string[]): Place | undefined => {
    const wanted = patterns.map((pattern) => new RegExp(pattern));
    return among.find(({ text }) => wanted.every((pattern) => pattern.test(text)))?.at;
  };
  const defines = String.raw`(?:\bid=["']|\b(?:primitive|group|clone|ms|master|coll?ocation|order|location|create|promotable|node)\s+)`;
  return {
    ofId: (id, ...words) =>
      first(lines, defines + wordPattern(id)) ??
      first(lines, ...(words.length > 0 ? words : [id]).map(wordPattern)) ??
      start,
    ofOption: (name, value, from = start) => {
      const after = lines.filter(({ at }) => at.line >= from.line);
      return first(after, wordPattern(name), wordPattern(value)) ?? from;
    },
  };
}
