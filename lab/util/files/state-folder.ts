import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/**
 * Returns the folder for per-user state, e.g. the list of all labs: `$XDG_STATE_HOME/lab`, else
 * `~/.local/state/lab`.
 */
export function stateFolder(env: NodeJS.ProcessEnv): string {
  const configured = env['XDG_STATE_HOME'];
  // Ignore HOME on Windows: only some shells set it, and all shells must use the same folder.
  const home = (process.platform === 'win32' ? undefined : env['HOME']) ?? homedir();
  const base =
    configured !== undefined && isAbsolute(configured) ? configured : join(home, '.local', 'state');
  return join(base, 'lab');
}
