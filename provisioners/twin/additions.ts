import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../lab/own-cluster/model/resource.ts';
import { isSecretName } from '../../lab/util/text/secrets.ts';
import { isPromotable, kindOf } from '../../lab/own-cluster/resources.ts';
import { optionOf, valueOf, type Option } from '../../lab/own-cluster/source.ts';
import { differsBetweenFiles } from '../../lab/results/implied-settings.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { operationName, untunableOptions, tunablesOf, withDefault, plainValueSchema } from './tunables.ts';
import { drbdSections } from '../../lab/own-cluster/formats/drbd/sections.ts';
import { words } from '../../lab/util/text/words.ts';
import { metaAttributes } from '../../lab/own-cluster/model/cib.ts';

/** The options of corosync.conf that --set can add to a twin, by section. */
export const corosyncSections = {
  totem: words(`consensus join token_coefficient hold token_retransmit token_retransmits_before_loss_const
    heartbeat_failures_allowed max_network_delay`),
  quorum: words('two_node wait_for_all auto_tie_breaker last_man_standing'),
};

export function sectionOf(sections: Record<string, string[]>, name: string): string | undefined {
  return Object.keys(sections).find((section) => sections[section]?.includes(name));
}

/** Caches the result of `additionsOf`, because a large cluster has thousands of these settings. */
const cache = new WeakMap<Configuration, Setting[]>();

/** Returns a setting for each option that the cluster software supports but the user's files do not set. */
export function additionsOf(configuration: Configuration): Setting[] {
  if (!cache.has(configuration)) cache.set(configuration, unsetOptionsOf(configuration));
  return cache.get(configuration) ?? [];
}

function unsetOptionsOf(configuration: Configuration): Setting[] {
  const { cib, corosync, drbd, keepalived } = configuration;
  const unset = (prefix: string, names: readonly string[], written?: readonly Option[]): string[] =>
    names
      .filter(
        (name) => optionOf(written, name) === undefined && (name === 'fsid' || !untunableOptions.test(name)),
      )
      // Settings are stored in records, so options that hold secrets are excluded.
      .filter((name) => !isSecretName(name))
      .map((name) => prefix + name);
  const resourceSettingNames = (resource: Resource): string[] => {
    const { id, agent, params, meta, operations, parents } = resource;
    const kind = kindOf(resource);
    const usual = words(
      `start stop ${isPromotable(resource) ? 'promote demote monitor-Promoted' : 'monitor'}`,
    );
    const actions = [
      ...operations.map((each) => operationName(id, valueOf(each, 'name'), valueOf(each, 'role'))),
      ...usual.map((name) => operationName(id, name)),
    ];
    const fenceParams = words('delay pcmk_delay_base pcmk_delay_max pcmk_reboot_timeout pcmk_off_timeout');
    // Agents of the kind `other` get no settings, because the twin replaces them and drops their parameters.
    const agentParams = kind === 'other' ? [] : (cib?.knownParams[agent] ?? []);
    return [
      ...unset(`${id}.`, kind === 'fence' ? fenceParams : agentParams, params),
      ...[{ id, meta }, ...parents].flatMap((each) => unset(`${each.id}.`, metaAttributes, each.meta)),
      ...actions.flatMap((each) =>
        unset(`${each}.`, ['timeout', 'on-fail', ...(each.includes('.monitor') ? ['interval'] : [])]),
      ),
    ];
  };
  const vrrp = keepalived?.instances[0];
  const names = new Set([
    ...unset('property.', cib?.knownProperties ?? [], cib?.properties),
    ...(cib === undefined ? [] : [...unset('rsc_defaults.', metaAttributes), ...corosyncSections.totem]),
    ...(cib?.resources ?? []).flatMap(resourceSettingNames),
    ...(optionOf(corosync?.options, 'quorum.provider') === undefined ? [] : corosyncSections.quorum),
    ...(drbd?.resources[0] === undefined ? [] : unset('drbd.', Object.values(drbdSections).flat())),
    ...(vrrp === undefined ? [] : unset('', words('nopreempt preempt_delay advert_int'), vrrp.options)),
  ]);
  for (const { setting } of tunablesOf(configuration)) names.delete(setting.name);
  // The default '' means not set. Only advert_int gets a real default, because reports read its value from
  // the settings.
  return [...names].map((name) => ({
    ...withDefault(
      { name, description: 'Your files do not set it.', schema: schemaOf(name) },
      name === 'advert_int' ? 1 : '',
    ),
    isOptional: true,
  }));
}

/** Returns the name and value of each option that the settings add to the user's files. */
export function addedOptions(configuration: Configuration, settings: Settings): [string, string][] {
  return additionsOf(configuration).flatMap(({ name }) =>
    name in settings && !differsBetweenFiles(settings, name) ? [[name, String(settings[name])]] : [],
  );
}

/**
 * Rejects commas, which separate the values of a sweep. Settings that end in `options` are exempt, e.g.
 * `rw,sync`.
 */
const singleValue = plainValueSchema.refine((value) => !String(value).includes(','), 'expected one value');
const schemaOf = (name: string): Setting['schema'] =>
  name.endsWith('options') ? plainValueSchema : singleValue;
