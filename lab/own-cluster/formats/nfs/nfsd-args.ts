// The times of NFS in the parameter nfsd_args of the agent nfsserver.

/** @param name lease-time or grace-time */
const flagOf = (name: string): RegExp =>
  new RegExp(`((?:${name === 'lease-time' ? '-L' : '-G'}|--${name})[ =]*)(\\d+)`);

export const timeIn = (args: string, name: string): string | undefined => flagOf(name).exec(args)?.[2];

/** Arguments without that time stay as they are. */
export const withTime = (args: string, name: string, seconds: string): string =>
  args.replace(flagOf(name), (_, flag: string) => flag + seconds);
