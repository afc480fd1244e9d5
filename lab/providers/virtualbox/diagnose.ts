import type { Warning } from '../../machines/host/candidates.ts';
import { isAtLeast } from '../../machines/host/programs.ts';
import { HostError, messageOf } from '../../util/errors.ts';
import { moduleHint } from './refusal.ts';
import { refusedBy } from './releases.ts';
import { findVBoxManage, headlessOf, runVBoxManage, parseVersion } from './tools.ts';

export interface VirtualBoxDiagnosis {
  /** Path of VBoxManage. */
  found: string | undefined;
  /** For example `7.0.20r163906`. */
  version: string | undefined;
  /** Whether machines can be run through the Vagrant of this host. */
  usable: boolean;
  /** Why it is not usable; empty when it is. */
  why: string;
  /** How to fix it; empty if there is nothing to fix. */
  hint: string;
}

const versionTimeoutMs = 20_000;

export function noVirtualbox(): Warning {
  const commands: Partial<Record<NodeJS.Platform, string>> = {
    darwin: 'brew install --cask virtualbox',
    win32: 'winget install Oracle.VirtualBox',
  };
  return {
    why: 'VirtualBox is not installed (VBoxManage was not found)',
    hint: `${commands[process.platform] ?? 'install it from your system'} (or see https://www.virtualbox.org/wiki/Downloads)`,
  };
}

/**
 * Checks the VirtualBox of this host. Starts no machine.
 * @param vagrant version of the Vagrant that is to use it, e.g. `2.3.4`; undefined when there is none
 */
export async function diagnoseVirtualbox(
  env: NodeJS.ProcessEnv,
  vagrant: string | undefined,
): Promise<VirtualBoxDiagnosis> {
  const found = findVBoxManage(env, process.platform);
  if (found === undefined) return { found, version: undefined, usable: false, ...noVirtualbox() };
  let stdout;
  try {
    stdout = await runVBoxManage(found, ['--version'], versionTimeoutMs);
    if (judge(found, stdout, vagrant).usable) headlessOf(found);
  } catch (error) {
    const hint = (error instanceof HostError ? error.hint : undefined) ?? 'reinstall VirtualBox';
    return { found, version: undefined, usable: false, why: messageOf(error), hint };
  }
  return judge(found, stdout, vagrant);
}

/** Evaluates the output of `VBoxManage --version`. */
export function judge(
  found: string,
  stdout: string,
  vagrant: string | undefined,
  arch = process.arch,
): VirtualBoxDiagnosis {
  const { version, warning } = parseVersion(stdout);
  const unusable = { found, version, usable: false };
  const not = (why: string, hint: string): VirtualBoxDiagnosis => ({ ...unusable, why, hint });
  if (warning !== undefined && /vboxdrv|kernel module/i.test(warning))
    return not(`the kernel module of VirtualBox is not loaded: ${warning}`, moduleHint);
  if (version === undefined)
    return not(
      `VBoxManage --version prints no version: ${JSON.stringify(stdout.slice(0, 200))}`,
      'reinstall VirtualBox',
    );
  // Boxes are made by exporting a machine, which is reported to fail on ARM with older releases (issue 1582 of chef/bento).
  if (arch === 'arm64' && !isAtLeast(version.replace(/[^\d.].*/, ''), '7.1.6'))
    return not(`VirtualBox ${version} is too old; on ARM lab needs 7.1.6 or newer`, 'update VirtualBox');
  const refused = vagrant === undefined ? undefined : refusedBy(version, vagrant);
  if (refused !== undefined) return not(refused.why, refused.hint);
  return { found, version, usable: true, why: '', hint: '' };
}
