export function ipv4Number(text: string): number {
  return text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}

export function ipv4Text(address: number): string {
  return [24, 16, 8, 0].map((shift) => String((address >>> shift) & 0xff)).join('.');
}

/** Returns how many leading bits all addresses share. */
export function commonPrefix([first = '', ...others]: readonly string[]): number {
  return Math.min(32, ...others.map((other) => Math.clz32(ipv4Number(first) ^ ipv4Number(other))));
}
