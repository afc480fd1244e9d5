/** The defaults of nfs(5) for TCP. */
const defaults = ['hard', 'proto=tcp', 'timeo=600', 'retrans=2'];

/**
 * Reduces the options of an NFS mount to those that matter in a failover, so that two mounts can be compared.
 */
export function failoverOptionsOf(options: readonly string[]): string {
  const notable = options
    .filter((option) => /^(?:soft|softerr|nolock|(?:proto|timeo|retrans)=.*)$/.test(option))
    .filter((option) => !defaults.includes(option));
  const isSoft = notable.some((option) => option.startsWith('soft'));
  return [...(isSoft ? [] : ['hard']), ...notable.sort()].join(',');
}
