const scriptLog = '/var/log/keepalived-scripts.log';

/** With `command`, the script continues if the log cannot be opened. */
const redirection = `[ /proc/self/fd/2 -ef /dev/null ] && [ -w /var/log ] && command exec 2>>${scriptLog}; `;

/**
 * keepalived discards what its scripts print. Returns a shell script that writes its errors to a log instead,
 * with the same line numbers. Any other script is unchanged.
 */
export function withErrorLog(script: string): string {
  return script.replace(/^#! ?\S*(?:\/|\/env +)(?:ba|da)?sh\b.*\n/, (first) => first + redirection);
}
