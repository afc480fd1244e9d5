import { spawnSync } from 'node:child_process';

/** What Node.js sees of its host. */
export interface NodeView {
  arch: string;
  platform: NodeJS.Platform;
  env: NodeJS.ProcessEnv;
}

/**
 * Returns the architecture of the host, with the names of `process.arch`. Virtual machines have that
 * architecture. Node's own can differ, because macOS and Windows on ARM also run programs for Intel. `arm?`
 * in host.rb makes the same test for Vagrant.
 * @param sysctl only tests override it
 */
export function hostArch({ arch, platform, env }: NodeView = process, sysctl = '/usr/sbin/sysctl'): string {
  if (arch === 'arm64') return arch;
  if (platform === 'win32') return env['PROCESSOR_IDENTIFIER']?.startsWith('ARM') === true ? 'arm64' : arch;
  if (platform !== 'darwin') return arch;
  const answer = spawnSync(sysctl, ['-in', 'hw.optional.arm64'], { encoding: 'utf8', timeout: 10_000 });
  return answer.status === 0 && answer.stdout.trim() === '1' ? 'arm64' : arch;
}
