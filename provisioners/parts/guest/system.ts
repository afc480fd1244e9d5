import { currentSystems } from '../../../lab/machines/platforms/current-systems.ts';
import type { Platform } from '../../../lab/machines/platforms/platform.ts';
import { impliedSettings } from '../../../lab/results/implied-settings.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { oneOf } from '../../../lab/stack/setting-values.ts';

const defaultSystem = String(impliedSettings['system']);

export const systemSetting: Setting = {
  name: 'system',
  description: 'Operating system of the machines. The period edition always uses the one from the article.',
  defaults: { current: defaultSystem },
  schema: oneOf(...currentSystems.map(({ name }) => name)),
};

export function systemOf(settings: Settings = {}): Platform {
  const name = settings['system'] ?? defaultSystem;
  const system = currentSystems.find((each) => each.name === name);
  if (system === undefined) throw new TypeError(`unknown system ${String(name)}`);
  return system;
}

/** Returns the name and version of the guest system, e.g. Debian 12. */
export function systemTitle(settings: Settings): string {
  return systemOf(settings).title.replace(/ \(.*/, '');
}

/**
 * Shell command that prints `name version` lines of the guest system, its kernel, DRBD's module and these
 * packages.
 */
export function versionsOf(packages: readonly string[]): string {
  return (
    '(. /etc/os-release && echo "$ID $(cat /etc/debian_version || echo "$VERSION_ID")") 2>/dev/null; ' +
    'echo "kernel $(uname -r)"; sed -n "s/^version: \\([^ ]*\\).*/drbd-module \\1/p" /proc/drbd 2>/dev/null; ' +
    `dpkg-query -W -f '\${Package} \${Version}\\n' ${packages.join(' ')} 2>/dev/null || :`
  );
}
