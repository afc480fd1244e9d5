import type { Platform } from '../machines/platforms/platform.ts';
import { indented, hashComment, rubyString, rubyStrings } from './ruby.ts';

/**
 * Returns the lines before `Vagrant.configure` that enable the algorithms of an old SSH server. Vagrant uses
 * Net::SSH, which supports the old algorithms but does not offer them. Vagrant has no setting for that, and
 * Net::SSH 7.0.1 ignores KexAlgorithms in an ssh_config file.
 */
export function oldSshPreamble({ ssh, title }: Platform): string[] {
  if (ssh === undefined) return [];
  const kinds = [
    ['kex', ssh.kex],
    ['host_key', ssh.serverHostKey],
    ['encryption', ssh.cipher],
  ] as const;
  return [
    '',
    ...hashComment(
      `The SSH server of ${title} supports only old algorithms. Net::SSH, which Vagrant uses, does not offer them by default.`,
    ),
    'require "net/ssh"',
    '{',
    ...indented(
      kinds.flatMap(([kind, names = []]) => (names.length === 0 ? [] : [`${kind}: ${rubyStrings(names)},`])),
    ),
    '}.each do |kind, names|',
    '  offered = Net::SSH::Transport::Algorithms::DEFAULT_ALGORITHMS[kind]',
    '  offered.concat(names - offered)',
    'end',
  ];
}

/**
 * Returns the lines inside `Vagrant.configure` that enable the old algorithms for the ssh program, which
 * `vagrant ssh` runs.
 */
export function oldSshSettings({ ssh }: Platform): string[] {
  if (ssh === undefined) return [];
  // Leave out ssh-dss: OpenSSH 10 no longer supports it, and would reject the whole list.
  const keys = ssh.serverHostKey?.filter((name) => name !== 'ssh-dss');
  const options = [
    ['KexAlgorithms', ssh.kex],
    ['HostKeyAlgorithms', keys],
    ['PubkeyAcceptedKeyTypes', keys],
    ['Ciphers', ssh.cipher],
  ] as const;
  return [
    'config.ssh.extra_args = [',
    ...indented(
      options.flatMap(([option, names = []]) =>
        names.length === 0 ? [] : [`"-o", ${rubyString(`${option}=+${names.join(',')}`)},`],
      ),
    ),
    ']',
  ];
}
