import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';

/**
 * Scripts that show what a virtual machine would find if it were booted from a disk image now. The image
 * stays as it is.
 */

/**
 * Runs commands on `$copy`, a copy of the image whose journal is replayed as the kernel does at mount
 * (e2fsck(8)).
 */
function onCopy(image: string, commands: readonly string[]): string {
  return [
    'copy=$(mktemp -p /dev/shm)',
    `dd if=${shellQuote(image)} of="$copy" bs=1M conv=sparse status=none`,
    'e2fsck -E journal_only -p "$copy" >/dev/null 2>&1 || :',
    ...commands,
    'rm -f "$copy"',
  ].join('\n');
}

/**
 * Prints a line of base64 for each of these files inside the image (debugfs(8)). A file that damage has made
 * unreadable counts as empty, i.e. lost.
 */
export function printFromDisk(image: string, paths: readonly string[]): string {
  return onCopy(
    image,
    paths.map((path) => `debugfs -R ${shellQuote(`cat ${path}`)} "$copy" 2>/dev/null | base64 -w0; echo`),
  );
}

/**
 * Returns a command that prints the exit status and output of a read-only e2fsck, for `diskProblem` to parse.
 */
export function fsckCommand(image: string): string {
  return onCopy(image, [
    'status=0; said=$(e2fsck -f -n "$copy" 2>&1) || status=$?',
    'echo "$status"; echo "$said"',
  ]);
}

/** Returns undefined if e2fsck would change nothing. */
export function diskProblem(printed: string): string | undefined {
  const [status = '', ...output] = printed.trim().split('\n');
  if (status === '0') return undefined;
  const complaint = output.find((line) => !/^(?:e2fsck \d|Pass \d|\s*$)/.test(line)) ?? '';
  return status === '' ? 'e2fsck did not run' : `e2fsck ended with status ${status}: ${complaint.trim()}`;
}
