import { wordPattern, type Line, type Place } from '../../source.ts';

/**
 * Finds where the parts of a Pacemaker configuration are in the user's files. The tools that parse it keep no
 * line numbers.
 */
export interface CibPlaces {
  /**
   * Returns the line that defines an id. If there is none (pcs generates some ids), returns the first line
   * with all `words`.
   */
  ofId(id: string, ...words: string[]): Place;
  /** Returns the first line with this option, at or after `from`. */
  ofOption(name: string, value: string, from?: Place): Place;
  /** Returns the line that shares the most words with a message; rare words count more. */
  ofMessage(message: string): Place;
}

export type OptionPlaces = Pick<CibPlaces, 'ofId' | 'ofOption'>;

/** @param start the place to return if no line fits */
export function cibPlaces(all: readonly Line[], start: Place): CibPlaces {
  const lines = all.filter(({ text }) => !text.trimStart().startsWith('#'));
  const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w.-]+/g))];
  const byWord = new Map<string, Line[]>();
  for (const line of lines)
    for (const word of wordsOf(line.text)) {
      if (!byWord.has(word)) byWord.set(word, []);
      byWord.get(word)?.push(line);
    }
  /** Searches only the lines that contain the rarest word, to avoid quadratic run time. */
  const matching = (words: readonly string[], ...patterns: string[]): Line[] => {
    const [rarest = lines] = words
      .flatMap(wordsOf)
      .map((word) => byWord.get(word) ?? [])
      .sort((a, b) => a.length - b.length);
    const wanted = patterns.map((pattern) => new RegExp(pattern));
    return rarest.filter(({ text }) => wanted.every((pattern) => pattern.test(text)));
  };
  const definitionPrefix = String.raw`(?:\bid=["']|\b(?:primitive|group|clone|ms|master|coll?ocation|order|location|create|promotable|node|(?:Resource|Group|Clone|Master):)\s+)`;
  return {
    ofId: (id, ...words) => {
      const others = words.length > 0 ? words : [id];
      const [definition] = matching([id], definitionPrefix + wordPattern(id));
      return (definition ?? matching(others, ...others.map(wordPattern))[0])?.at ?? start;
    },
    ofOption: (name, value, from) =>
      matching([name, value], wordPattern(name), wordPattern(value)).find(
        ({ at }) => from === undefined || (at.file === from.file && at.line >= from.line),
      )?.at ??
      from ??
      start,
    ofMessage: (message) => {
      const scores = new Map<Line, number>();
      for (const linesWithWord of wordsOf(message).map((word) => byWord.get(word) ?? []))
        for (const line of linesWithWord)
          scores.set(line, (scores.get(line) ?? 0) + 1 / linesWithWord.length);
      return [...scores].sort(([, a], [, b]) => b - a)[0]?.[0].at ?? start;
    },
  };
}
