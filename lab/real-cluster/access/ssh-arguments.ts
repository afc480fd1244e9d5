import { plainCommandOptions, sshOptions } from '../../util/programs/ssh-options.ts';

/** How lab reaches the machines of a real cluster. */
export interface Access {
  cwd: string;
  env: NodeJS.ProcessEnv;
  /** The file for `ssh -F`; by default, ssh reads the user's own configuration. */
  sshConfig?: string | undefined;
  /** True if `user@host` logs in as the configured user, who then becomes that one with sudo. */
  becomesUser?: boolean;
}

/** Returns the options of every ssh that lab starts, including one for a jump host. */
export function loginOptions({ sshConfig }: Access): string[] {
  const config = sshConfig === undefined ? [] : ['-F', sshConfig];
  // lab connects again in the middle of an outage, when nobody could answer a prompt.
  return [...config, ...sshOptions(['BatchMode=yes', 'ConnectTimeout=10', 'ServerAliveInterval=5'])];
}

export function sshArguments(
  access: Access,
  options: readonly string[],
  destination: string,
  command: string,
): string[] {
  return [...plainCommandOptions, ...loginOptions(access), ...options, destination, command];
}
