import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Stands for bytes that are not valid in the encoding of their file. */
export const brokenCharacter = '\ufffd';

/**
 * Decodes a user's file with the "decode" algorithm of the WHATWG Encoding Standard: UTF-8, unless a
 * byte-order mark says UTF-16. All line endings become \n.
 */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes).replace(/\r\n?/g, '\n');
}
