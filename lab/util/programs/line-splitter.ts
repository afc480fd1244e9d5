import { StringDecoder } from 'node:string_decoder';

/**
 * Returns a function that takes chunks of a stream and calls onLine for each line, without its newline and
 * cut to maxLength.
 */
export function lineSplitter(onLine: (line: string) => void, maxLength = 65_536): (chunk: Buffer) => void {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  return (chunk) => {
    rest += decoder.write(chunk);
    let end: number;
    while ((end = rest.indexOf('\n')) !== -1) {
      onLine(rest.slice(0, Math.min(end, maxLength)));
      rest = rest.slice(end + 1);
    }
    if (rest.length > maxLength) {
      onLine(rest.slice(0, maxLength));
      rest = '';
    }
  };
}
