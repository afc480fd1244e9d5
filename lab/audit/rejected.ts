import { linesOf, valueOf } from '../own-cluster/source.ts';
import { isOlderThan, versionsOf } from '../own-cluster/versions.ts';
import { finding, type Rule } from './finding.ts';

/** Other releases accept other things, so then an error only leaves the question open. */
export const rejectedByPacemaker: Rule = (configuration) => {
  const { cib } = configuration;
  const own = valueOf(versionsOf(configuration), 'Pacemaker');
  const hasPolicy =
    valueOf(cib?.properties, 'no-quorum-policy') === 'fence' &&
    !isOlderThan(configuration, 'Pacemaker', '2.1.9');
  const hasOldClass = cib?.resources.some(({ agent }) => agent.startsWith('heartbeat:')) === true;
  const isSure = cib?.isPartial === false && (own?.startsWith('2.') ?? !hasOldClass);
  return (cib?.errors ?? [])
    .filter(({ text }) => !(hasPolicy && text.includes('no-quorum-policy')))
    .map(({ text, at }) =>
      finding(isSure ? 'rejected' : 'not-checked', isSure ? 'serious' : 'warning', at, {
        message: `crm_verify reports: ${text.replace(/\.$/, '')}.`,
        consequence: `Pacemaker 2.1 ignores this part, or refuses the configuration${isSure ? '' : '; on your servers it may be valid'}.`,
        remedy: "Correct it; 'crm_verify --live-check -V' shows what your version says.",
      }),
    );
};

/** The sandbox has neither the key nor the addresses of the servers. */
const ofServer = /authkey|local host|No valid (?:name|address)|local node|bindnet|No interfaces/i;

export const rejectedByCorosync: Rule = (configuration, { corosyncSaid = '' }) => {
  const { corosync, sources } = configuration;
  const source = sources.find(({ kind }) => kind === 'corosync');
  const [, line, reason] =
    /parser? error(?: in config)?: (?:\/tmp\/corosync\.conf:(\d+): )?(.*)/.exec(corosyncSaid) ?? [];
  // The finding unknown-option has the lines without a colon.
  if (
    source === undefined ||
    reason === undefined ||
    ofServer.test(reason) ||
    corosync?.stray.some(({ at }) => at.line === Number(line)) === true
  )
    return [];
  const text = linesOf(source)[Number(line) - 1]?.text ?? '';
  const own = valueOf(versionsOf(configuration), 'Corosync');
  const is3 =
    own?.startsWith('3') ??
    corosync?.options.some(({ name, value }) => /knet|linknumber/.test(`${name} ${value}`));
  // Corosync 2 refuses such a number too.
  const isSure =
    !/unknown-\d|198\.18\.255/.test(source.text) &&
    (reason.includes('expected to be integer') ? own?.startsWith('1') !== true : is3 === true);
  if (!isSure && own !== undefined) return [];
  return [
    finding(
      'rejected',
      isSure ? 'serious' : 'note',
      { file: source.file, line: Number(line ?? 1) },
      {
        message: `Corosync reports: ${reason.replace(/\.?\s*$/, '')}.`,
        consequence: isSure
          ? 'It does not start.'
          : 'Corosync 3 does not start with this file; older releases may.',
        remedy: text.includes('#')
          ? 'Give the comment a line of its own.'
          : "Correct it; 'corosync -t' tests the file.",
      },
    ),
  ];
};
