import { maxTimeo, parseOptions } from '../../../lab/software/nfs/timers.ts';

/** Debian 12 sets CONFIG_NFS_DISABLE_UDP_SUPPORT, which exists since Linux 5.6. */
const noUdp = 'the kernel of Debian 12 has no NFS over UDP, and the limit for a stall assumes TCP';
/** Options of the separate mount and lock protocols, which NFSv4 does not have. */
const v3OnlyOptions = ['mountport', 'mountproto', 'mounthost', 'mountvers', 'lock', 'nolock', 'local_lock'];
const v4OnlyOptions = ['clientaddr', 'migration', 'nomigration'];

/**
 * Returns a message for each mount option that conflicts with another one, with the NFS version (3, 4.1 ...),
 * or with the writers.
 */
export function mountOptionProblems(mountOptions: string, version: string): string[] {
  const options = parseOptions(mountOptions);
  const names = [...options.keys()];
  const versionConflict = (rule: string): string =>
    `nfs.mountOptions=${mountOptions} and NFS ${version} contradict each other: ${rule}`;
  const givenAmong = (list: readonly string[]): string[] => names.filter((name) => list.includes(name));
  const hardness = ['hard', 'soft', 'softerr'].filter((name) => options.has(name));
  const udp = options.has('udp') || options.get('proto') === 'udp';
  return [
    ...(version === '3'
      ? givenAmong(v4OnlyOptions).map((name) => versionConflict(`${name} is an option of NFSv4`))
      : givenAmong(v3OnlyOptions).map((name) => versionConflict(`${name} is an option of NFSv3`))),
    ...(version !== '3' && udp ? [versionConflict('NFSv4 runs over TCP (RFC 7530, 3.1)')] : []),
    ...[
      ...(version === '3' && udp ? [noUdp] : []),
      ...numberProblems(options),
      ...(hardness.length > 1 ? [`${hardness.join(' and ')} contradict each other`] : []),
      ...(options.has('ro') ? ['ro would block the writers, so there would be nothing to measure'] : []),
    ].map((rule) => `nfs.mountOptions=${mountOptions}: ${rule}`),
  ];
}

function numberProblems(options: ReadonlyMap<string, string>): string[] {
  const atLeast = { timeo: 1, retrans: 0 };
  const wrong = Object.entries(atLeast).flatMap(([name, least]) => {
    const given = options.get(name);
    if (given === undefined || (/^\d{1,6}$/.test(given) && Number(given) >= least)) return [];
    return [`${name} is a whole number from ${least}`];
  });
  const tooLong = wrong.length === 0 && Number(options.get('timeo') ?? 0) > maxTimeo;
  return [...wrong, ...(tooLong ? [`timeo is at most ${maxTimeo} over TCP (${maxTimeo / 10} s)`] : [])];
}
