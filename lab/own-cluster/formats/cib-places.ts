import { linesOf, wordPattern, type Line, type Place, type Source } from '../source.ts';

/** Finds the lines of a configuration of Pacemaker in the user's text. The tools that read it keep no line numbers. */
export interface CibPlaces {
  /** Where an id is defined; or else the first line with all of these words, since pcs invents ids. */
  ofId(id: string, ...words: string[]): Place;
  /** The first line with this option, from a place on. */
  ofOption(name: string, value: string, from?: Place): Place;
  /** The line that has the most words of a message; rare words count more. */
  ofMessage(message: string): Place;
}

export function cibPlaces(sources: readonly Source[]): CibPlaces {
  const lines = sources.flatMap(linesOf).filter(({ text }) => !text.trimStart().startsWith('#'));
  const start = { file: sources[0]?.file ?? '', line: 1 };
  const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w.-]+/g))];
  const byWord = new Map<string, Line[]>();
  for (const line of lines)
    for (const word of wordsOf(line.text)) {
      if (!byWord.has(word)) byWord.set(word, []);
      byWord.get(word)?.push(line);
    }
  /** Only the lines with the rarest word are searched, so that the time does not grow with the square of the size. */
  const matching = (words: readonly string[], ...patterns: string[]): Line[] => {
    const [rarest = lines] = words
      .flatMap(wordsOf)
      .map((word) => byWord.get(word) ?? [])
      .sort((a, b) => a.length - b.length);
    const wanted = patterns.map((pattern) => new RegExp(pattern));
    return rarest.filter(({ text }) => wanted.every((pattern) => pattern.test(text)));
  };
  const defines = String.raw`(?:\bid=["']|\b(?:primitive|group|clone|ms|master|coll?ocation|order|location|create|promotable|node|(?:Resource|Group|Clone|Master):)\s+)`;
  return {
    ofId: (id, ...words) => {
      const others = words.length > 0 ? words : [id];
      return (
        (matching([id], defines + wordPattern(id))[0] ?? matching(others, ...others.map(wordPattern))[0])
          ?.at ?? start
      );
    },
    ofOption: (name, value, from) =>
      matching([name, value], wordPattern(name), wordPattern(value)).find(
        ({ at }) => from === undefined || (at.file === from.file && at.line >= from.line),
      )?.at ??
      from ??
      start,
    ofMessage: (message) => {
      const scores = new Map<Line, number>();
      for (const having of wordsOf(message).map((word) => byWord.get(word) ?? []))
        for (const line of having) scores.set(line, (scores.get(line) ?? 0) + 1 / having.length);
      return [...scores].sort(([, a], [, b]) => b - a)[0]?.[0].at ?? start;
    },
  };
}
