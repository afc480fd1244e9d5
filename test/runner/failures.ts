/**
 * Returns Mocha's list of failures without stack frames, or else the last lines. A long failure loses its
 * middle, because its first lines name the test, and the output of a command that it quotes ends with the
 * error.
 */
export function failuresIn(output: string): string {
  const lines = output
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s+at /.test(line))
    .map((line) => line.slice(0, 300));
  const first = lines.findIndex((line) => /^\s+\d+ failing/.test(line));
  if (first === -1) return lines.slice(-20).join('\n');
  const [count, ...failures] = lines
    .slice(first)
    .join('\n')
    .split(/\n(?= {2}\d+\) )/);
  return [count, ...failures.slice(0, 3).flatMap((failure) => withoutMiddle(failure.split('\n')))].join('\n');
}

function withoutMiddle(lines: string[]): string[] {
  if (lines.length <= 50) return lines;
  return [...lines.slice(0, 10), `[${String(lines.length - 50)} lines left out]`, ...lines.slice(-40)];
}
