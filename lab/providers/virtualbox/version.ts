/** The parsed output of `VBoxManage --version`. */
export interface VirtualBoxVersion {
  /** For example `7.0.20r163906`; undefined if the output has no version. */
  version: string | undefined;
  /** Any text before the version, e.g. a warning that the kernel module is not loaded. */
  warning: string | undefined;
}

/** The version is the last line; the wrapper script may print a warning before it, also on stdout. */
export function parseVersion(stdout: string): VirtualBoxVersion {
  const lines = stdout
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const last = lines.at(-1) ?? '';
  const version = /^\d+\.\d+\.\d+/.test(last) ? last : undefined;
  const before = (version === undefined ? lines : lines.slice(0, -1)).join(' ');
  return { version, warning: before === '' ? undefined : before };
}
