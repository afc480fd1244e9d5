/** Returns true for the line with which Linux reports an oops or a panic. A crash that somebody asked for does not count. */
export function isKernelCrash(line: string): boolean {
  return /^(?:BUG: |Oops: |kernel BUG at |general protection fault|Kernel panic - (?!not syncing: sysrq ))/.test(
    line,
  );
}
