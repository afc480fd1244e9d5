/** Returns each setting as `-o <setting>`. On ssh's command line, it overrides the configuration files. */
export function sshOptions(settings: readonly string[]): string[] {
  return settings.flatMap((setting) => ['-o', setting]);
}

/**
 * Arguments that make ssh run one command, with its input and output untouched, whatever the user's
 * configuration says for an interactive login. They do not change how ssh reaches the machine or logs in.
 */
export const plainCommandOptions: readonly string[] = [
  '-T',
  ...sshOptions([
    // OpenSSH knows RemoteCommand since 7.6, and the three settings after it since 8.7. Only the first
    // IgnoreUnknown counts, so a list of names would replace the user's own list.
    'IgnoreUnknown=*',
    'RemoteCommand=none',
    'SessionType=default',
    'StdinNull=no',
    'ForkAfterAuthentication=no',
    'PermitLocalCommand=no',
    'ClearAllForwardings=yes',
    'ForwardX11=no',
    // A master connection that exists is used, but a new one could outlive lab.
    'ControlMaster=no',
  ]),
];
