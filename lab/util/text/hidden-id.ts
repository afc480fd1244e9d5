// A text with hidden words ends with an id, so that different texts stay different. The id has four digits that
// name a private key, and twelve of a hash that was made with this key.

const idPattern = / ?#id:([0-9a-f]{16})\b/g;
const keyDigits = 4;

export const withId = (shown: string, id: string): string => `${shown} #id:${id}`;

export const withoutIds = (text: string): string => text.replaceAll(idPattern, '');

export const idsIn = (text: string): string[] => [...text.matchAll(idPattern)].map(([, id = '']) => id);

/**
 * Returns false if two texts are known to differ. Ids from different keys, as on two runners of a CI system, say
 * nothing about the hidden words.
 */
export function mayBeSame(a: string, b: string): boolean {
  const others = idsIn(b);
  const differs = (id: string, n: number): boolean =>
    id !== others[n] && others[n]?.startsWith(id.slice(0, keyDigits)) !== false;
  return withoutIds(a) === withoutIds(b) && !idsIn(a).some(differs) && idsIn(a).length === others.length;
}

/** @param hashOf returns a hash in hex, made with the private key */
export const idFrom = (text: string, hashOf: (text: string) => string): string =>
  hashOf('').slice(0, keyDigits) + hashOf(text).slice(0, 16 - keyDigits);
