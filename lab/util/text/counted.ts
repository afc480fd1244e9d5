/** Formats a number with thousands separators: `1,515`. */
export function count(n: number): string {
  return n.toLocaleString('en');
}

/** Formats a number with its noun: `1 run`, `3 runs`. */
export function counted(n: number, one: string, many = `${one}s`): string {
  return `${count(n)} ${n === 1 ? one : many}`;
}

/** Joins the first `max` words and counts the rest: `a, b, c and 2 more`. */
export function listed(words: readonly string[], max = 3): string {
  const rest = words.length - max;
  return rest <= 0 ? words.join(', ') : `${words.slice(0, max).join(', ')} and ${rest} more`;
}

/** Formats values with their names: `deadtime=5 keepalive=1`. */
export function namedValues(values: Readonly<Record<string, unknown>>, separator = ' '): string {
  const pairs = Object.entries(values).map(([name, value]) => `${name}=${String(value)}`);
  return pairs.join(separator);
}
