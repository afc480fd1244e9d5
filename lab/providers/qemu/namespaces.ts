import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { HostKind } from '../../machines/host/programs.ts';
import { messageOf, unlessThrows } from '../../util/errors.ts';
import { lastLines, runProgram } from '../../util/programs/run-program.ts';
import { readOrEmpty } from '../../util/files/files.ts';

/** Why this user cannot create namespaces, and what to do. */
export interface NamespaceRefusal {
  why: string;
  remedy: string;
}

/**
 * Returns the prefix that runs a command as root in a new mount namespace. The system image is built in such
 * a namespace.
 */
export function unsharePrefix(root: boolean): string[] {
  return ['unshare', ...(root ? [] : ['--map-root-user', '--map-auto']), '--mount'];
}

/**
 * Checks whether this user may create the namespaces in which the system image is built.
 * @param fsRoot the folder that contains /etc and /proc; only tests override it
 * @returns the reason and a remedy, or undefined if the namespaces are allowed
 */
export async function namespaceRefusal(
  host: Pick<HostKind, 'path' | 'root'>,
  fsRoot = '/',
): Promise<NamespaceRefusal | undefined> {
  return await refusalOf(unsharePrefix(host.root), host, fsRoot);
}

/**
 * Runs `true` in namespaces, and explains why that fails; returns undefined if it works.
 * @param prefix unshare with its options
 */
export async function refusalOf(
  prefix: readonly string[],
  host: Pick<HostKind, 'path' | 'root'>,
  fsRoot = '/',
): Promise<NamespaceRefusal | undefined> {
  const [program, ...args] = [...prefix, 'true'];
  const result = await runProgram(program, args, {
    env: { PATH: host.path, LC_ALL: 'C' },
    timeoutMs: 10_000,
  }).catch((error: unknown) => ({ succeeded: false, output: messageOf(error) }));
  return result.succeeded ? undefined : refusalFrom(lastLines(result.output, 2), host.root, fsRoot);
}

const privilegedHint =
  "start the container with --privileged (GitLab Runner: 'privileged = true'), and run lab as root in it";

/**
 * Sysctls that can deny namespaces to ordinary users. Each entry has the name, the denying value, an allowing
 * value and an explanation.
 */
const sysctls = [
  ['kernel.apparmor_restrict_unprivileged_userns', '1', '0', 'AppArmor restricts user namespaces'],
  ['kernel.unprivileged_userns_clone', '0', '1', 'only root may create user namespaces'],
  ['user.max_user_namespaces', '0', '15000', 'user namespaces are switched off'],
] as const;

function refusalFrom(output: string, root: boolean, fsRoot: string): NamespaceRefusal {
  if (root) return { why: `root lacks the capability CAP_SYS_ADMIN (${output})`, remedy: privilegedHint };
  const read = (path: string): string => readOrEmpty(join(fsRoot, path));
  if (/\/etc\/sub[ug]id/.test(output)) {
    // Fall back to the uid if the user has no entry in /etc/passwd, as in some containers.
    const username = unlessThrows(() => userInfo().username) ?? String(process.getuid?.());
    const range = freeRange(`${read('etc/subuid')}\n${read('etc/subgid')}`);
    return {
      why: `user ${username} has no range in /etc/subuid and /etc/subgid`,
      remedy: `sudo usermod --add-subuids ${range} --add-subgids ${range} ${username}`,
    };
  }
  const containerMarkers = ['.dockerenv', 'run/.containerenv', 'run/systemd/container'];
  if (containerMarkers.some((each) => existsSync(join(fsRoot, each))))
    return { why: `this container may not create user namespaces (${output})`, remedy: privilegedHint };
  for (const [name, denyingValue, allowingValue, why] of sysctls)
    if (read(`proc/sys/${name.replaceAll('.', '/')}`).trim() === denyingValue)
      return {
        why: `${why} (${name}=${denyingValue})`,
        remedy: `sudo sysctl -w ${name}=${allowingValue}; to keep it after a reboot: echo ${name}=${allowingValue} | sudo tee /etc/sysctl.d/60-lab.conf`,
      };
  return { why: output, remedy: 'run lab as root, which needs no user namespace' };
}

/**
 * Returns a range of subordinate ids above all existing ranges, because the ranges of two users must not
 * overlap.
 */
function freeRange(ranges: string): string {
  const ends = [...ranges.matchAll(/^[^:\n]*:(\d+):(\d+)$/gm)].map(
    (each) => Number(each[1]) + Number(each[2]),
  );
  const first = Math.max(100_000, ...ends);
  return `${first}-${first + 65_535}`;
}
