import { defaultTokenMs, quorumDeviceDefaults } from '../../../software/corosync/timers.ts';
import { millisecondsBetween } from '../../../stack/setting-values.ts';
import { words } from '../../../util/text/words.ts';
import type { Configuration } from '../../cluster.ts';
import { quorumDeviceOf } from '../../fencing.ts';
import { sectionsOf } from '../../model/corosync.ts';
import { corosyncOf } from '../../nodes.ts';
import { optionOf, valueOf, type Option } from '../../source.ts';
import { isOlderThan } from '../../versions.ts';
import type { CorosyncEdit } from '../edit.ts';
import { addedTunable, knownTunable, withDefault, writtenTunable, type Tunable } from '../tunable.ts';

/** The options besides `token` that a setting can add to the section totem. */
export const totemTimers = words(`consensus join token_coefficient hold token_retransmit
  token_retransmits_before_loss_const heartbeat_failures_allowed max_network_delay`);

const voteOptions = words('two_node wait_for_all auto_tie_breaker last_man_standing');

const editsFor =
  (section: string, name: string): Tunable['edits'] =>
  (value) => [{ kind: 'corosync', section, name, value }];

function optionsIn(configuration: Configuration, section: string): Option[] {
  return sectionsOf(corosyncOf(configuration), section).flatMap(({ options }) => options);
}

export function corosyncTunables(configuration: Configuration): Tunable[] {
  const numbers = (corosyncOf(configuration)?.sections ?? [])
    .filter(({ path }) => path === 'totem' || path === 'quorum')
    .flatMap(({ path, options }) =>
      options
        .filter(({ name, value }) => /^\w+$/.test(name) && /^\d+$/.test(value) && !name.endsWith('version'))
        .flatMap((option) => {
          const { name } = option;
          const setting = { name, description: 'An option of Corosync.' };
          return writtenTunable(setting, [option], editsFor(path, name));
        }),
    );
  const hasVotes = optionOf(configuration.corosync?.options, 'quorum.provider') !== undefined;
  return [
    ...membershipTunables(configuration),
    ...numbers,
    ...quorumDeviceTunables(configuration),
    ...totemTimers.map((name) => addedTunable(name, editsFor('totem', name))),
    ...(hasVotes ? voteOptions : []).map((name) => addedTunable(name, editsFor('quorum', name))),
  ];
}

function timerOf(
  configuration: Configuration,
  [section, name]: [section: string, name: string],
  { fallbackMs, ...described }: { name: string; description: string; fallbackMs: number },
): Tunable {
  const option = optionOf(optionsIn(configuration, section), name);
  const setting = { ...described, unit: 'ms', schema: millisecondsBetween(100, 300_000) };
  const valueMs = Number(option?.value ?? fallbackMs);
  return knownTunable(withDefault(setting, valueMs), option, editsFor(section, name));
}

function membershipTunables(configuration: Configuration): Tunable[] {
  const fallbackMs = isOlderThan(configuration, 'Corosync', '3.1') ? 1000 : defaultTokenMs;
  const timer = (name: string, description: string): Tunable =>
    timerOf(configuration, ['totem', name], { name, description, fallbackMs });
  const token = timer('token', 'Silence after which Corosync forms a new membership.');
  const consensus = timer(
    'consensus',
    'How long Corosync waits for a lost server after the token timeout; at least 1.2 times token.',
  );
  return consensus.written.length === 0 ? [token] : [token, consensus];
}

function quorumDeviceTunables(configuration: Configuration): Tunable[] {
  if (quorumDeviceOf(configuration) === undefined) return [];
  const described = (name: string) => ({
    name: `qdevice.${name}`,
    description: 'An option of the quorum device.',
  });
  const timers = Object.entries(quorumDeviceDefaults).map(([name, fallbackMs]) =>
    timerOf(configuration, ['quorum.device', name], { ...described(name), fallbackMs }),
  );
  const ofNet = optionsIn(configuration, 'quorum.device.net')
    .filter(({ name }) => name === 'algorithm' || name === 'tie_breaker')
    .flatMap((option) =>
      writtenTunable(described(option.name), [option], editsFor('quorum.device.net', option.name)),
    );
  return [...timers, ...ofNet];
}

/** A changed corosync.conf gets a higher config_version, so that a node with the old file cannot join. */
export function nextVersionEdits({ corosync }: Configuration): CorosyncEdit[] {
  const version = valueOf(corosync?.options, 'totem.config_version') ?? '';
  // Corosync does not compare the version 0.
  if (!/^0*[1-9]\d*$/.test(version)) return [];
  const value = String(BigInt(version) + 1n);
  return [{ kind: 'corosync', section: 'totem', name: 'config_version', value }];
}
