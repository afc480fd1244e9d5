import { hostArch } from '../../machines/host/architecture.ts';
import { moduleHint, type Warning } from '../../machines/host/candidates.ts';
import { freeSpaceMib } from '../../machines/host/capacity.ts';
import type { Findings } from '../../machines/host/findings.ts';
import { isAtLeast } from '../../machines/host/programs.ts';
import { LabError, messageOf } from '../../util/errors.ts';
import { reconnecting } from './refusal.ts';
import { versionConflict } from './releases.ts';
import { findVBoxManage, findVBoxHeadless, installedTools, runVBoxManage, parseVersion } from './tools.ts';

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

const timeoutMs = 60_000;

export function noVirtualbox(): Warning {
  const commands: Partial<Record<NodeJS.Platform, string>> = {
    darwin: 'brew install --cask virtualbox',
    win32: 'winget install Oracle.VirtualBox',
  };
  return {
    why: 'VirtualBox is not installed (VBoxManage was not found)',
    hint: `${commands[process.platform] ?? 'install it with your package manager'} (or see https://www.virtualbox.org/wiki/Downloads)`,
  };
}

/**
 * Checks the VirtualBox of this host. Starts no machine.
 * @param vagrant the installed version of Vagrant, e.g. `2.3.4`; undefined if it is not installed
 */
export async function diagnoseVirtualbox(
  env: NodeJS.ProcessEnv,
  vagrant: string | undefined,
): Promise<VirtualBoxDiagnosis> {
  const found = findVBoxManage(env, process.platform);
  if (found === undefined) return { found, version: undefined, usable: false, ...noVirtualbox() };
  try {
    const stdout = await runVBoxManage(found, ['--version'], timeoutMs);
    const diagnosis = diagnoseVersion(found, stdout, vagrant);
    if (!diagnosis.usable) return diagnosis;
    findVBoxHeadless(found); // Throws if VBoxHeadless is missing.
    // Unlike --version, this needs VBoxSVC.
    await reconnecting(() => runVBoxManage(found, ['list', 'vms'], timeoutMs));
    return diagnosis;
  } catch (error) {
    const hint = (error instanceof LabError ? error.hint : undefined) ?? 'reinstall VirtualBox';
    return { found, version: undefined, usable: false, why: messageOf(error), hint };
  }
}

export async function machineFolder(env: NodeJS.ProcessEnv): Promise<Findings['machineFolder']> {
  try {
    const properties = await installedTools(env).manage(['list', 'systemproperties']);
    const path = /^Default machine folder: +(\S.*)$/m.exec(properties)?.[1];
    return path === undefined ? 'unknown' : { path, freeMib: freeSpaceMib(path) };
  } catch {
    return 'unknown';
  }
}

/** Evaluates the output of `VBoxManage --version`. */
export function diagnoseVersion(
  found: string,
  stdout: string,
  vagrant: string | undefined,
  arch = hostArch(),
): VirtualBoxDiagnosis {
  const { version, warning } = parseVersion(stdout);
  const unusable = { found, version, usable: false };
  const fail = (why: string, hint: string): VirtualBoxDiagnosis => ({ ...unusable, why, hint });
  if (warning !== undefined && /vboxdrv|kernel module/i.test(warning))
    return fail(`the kernel module of VirtualBox is not loaded: ${warning}`, moduleHint);
  if (version === undefined)
    return fail(
      `VBoxManage --version prints no version: ${JSON.stringify(stdout.slice(0, 200))}`,
      'reinstall VirtualBox',
    );
  // Boxes are made by exporting a machine, which is reported to fail on ARM with older releases (issue 1582
  // of chef/bento).
  if (arch === 'arm64' && !isAtLeast(version.replace(/[^\d.].*/, ''), '7.1.6'))
    return fail(`VirtualBox ${version} is too old; on ARM lab needs 7.1.6 or newer`, 'update VirtualBox');
  const refused = vagrant === undefined ? undefined : versionConflict(version, vagrant);
  if (refused !== undefined) return fail(refused.why, refused.hint);
  return { found, version, usable: true, why: '', hint: '' };
}
