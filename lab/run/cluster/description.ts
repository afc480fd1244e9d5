import type { LabRequest } from '../../provider.ts';
import { sameSettings } from '../../results/nights/night.ts';
import { buildSettingsOf, platformOf } from '../../stack/application-settings.ts';
import type { Settings } from '../../stack.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { labSchema, type LabDescription } from './lab-folder.ts';
import { frozenSettingsOf } from './live-settings.ts';
import type { LabSpec } from './spec.ts';

export function labRequestOf(spec: LabSpec): LabRequest {
  return {
    name: spec.name,
    topology: spec.stack.topology(spec.settings),
    platform: platformOf(spec.stack, spec.settings),
    otherPlatforms: spec.stack.otherPlatforms,
    isTemporary: spec.isTemporary,
  };
}

export function descriptionOf(spec: LabSpec, snapshot: string | null): LabDescription {
  return {
    schema: labSchema,
    name: spec.name,
    stack: spec.stack.name,
    ...(spec.ownStack === undefined ? {} : { ownStack: spec.ownStack }),
    builtFrom: buildHash(spec),
    edition: 'current',
    provider: spec.provider.name,
    settings: buildSettingsOf(spec.settings),
    createdAt: new Date().toISOString(),
    snapshot,
  };
}

/**
 * Returns a hash that changes if an update of `lab`, or an edit of the user's stack, would build a different
 * cluster.
 */
export function buildHash(spec: LabSpec): string {
  const { topology, platform, otherPlatforms = {} } = labRequestOf(spec);
  const secrets = Object.fromEntries(spec.stack.secretNames.map((name) => [name, name]));
  const { sections } = spec.stack.plan(frozenSettingsOf(spec), secrets);
  const steps = sections.flatMap(({ steps }) => steps.map((step) => ({ ...step, title: '', why: '' })));
  return shortHash(JSON.stringify([steps, topology, platform, ...Object.entries(otherPlatforms)]), 64);
}

/** Returns true if the frozen cluster of a lab suits this request. Settings that can change live may differ. */
export function sameLab(stored: LabDescription, spec: LabSpec): boolean {
  const frozen = (settings: Settings): Settings => frozenSettingsOf({ ...spec, settings });
  return (
    stored.stack === spec.stack.name &&
    stored.ownStack?.plan === spec.ownStack?.plan && // `plan` is a hash.
    stored.provider === spec.provider.name &&
    'builtFrom' in stored &&
    stored.builtFrom === buildHash(spec) &&
    sameSettings(frozen(stored.settings), frozen(spec.settings))
  );
}
