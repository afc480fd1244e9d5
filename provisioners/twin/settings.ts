import { z } from 'zod';
import { withDefault } from '../../lab/own-cluster/formats/tunable.ts';
import { managerTunablesOf, tunablesOf } from '../../lab/own-cluster/patch/edits/tunables.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { placeText, type Option } from '../../lab/own-cluster/source.ts';
import { asWrittenText, uniformSettings } from '../../lab/results/as-written.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { distinctBy } from '../../lab/util/distinct-by.ts';
import { sizeSetting, writeIntervalSetting } from '../parts/cluster/cluster-settings.ts';
import { agentsSetting, correctionsSetting } from './machines/corrections.ts';
import type { Design } from './design.ts';
import { usualDiskMib } from './layout/storage.ts';

/** Returns the settings of a twin: those of the user's files, and its own. */
export function settingsOf(design: Design): Setting[] {
  const { configuration, manager, disagreements } = design;
  const tunables = [...tunablesOf(configuration).values()];
  const shown = [
    ...managerTunablesOf(configuration),
    ...manager.settings.map((setting) => ({ setting, written: [] })),
    ...tunables,
  ].filter(({ setting }) => setting.isOptional !== true);
  const settings = [
    ...distinctBy(shown, ({ setting }) => setting.name).map(withPlaces),
    ...ownSettingsOf(design),
    ...tunables.flatMap(({ setting }) => (setting.isOptional === true ? setting : [])),
  ];
  const differing = settings.filter(({ name }) => disagreements.includes(name));
  return differing.length === 0 ? settings : [...settings, asWrittenSetting(differing)];
}

function withPlaces({ setting, written }: { setting: Setting; written: readonly Option[] }): Setting {
  const places = written.map(({ at }) => placeText(at)).join(', ');
  const where = written.length === 0 ? 'Your files do not set it.' : `See ${places}.`;
  return { ...setting, description: `${setting.description} ${where}` };
}

function ownSettingsOf(design: Design): Setting[] {
  const { configuration, testedServices, storage } = design;
  const volumes = Math.max(1, storage.devices.filter(({ logical }) => logical !== undefined).length);
  const databases = resourcesOf(configuration, 'mariadb', 'postgresql').length;
  const ofClients = testedServices.flatMap(({ clientSetup }) => clientSetup.settings);
  return [
    ...new Map(ofClients.map((each) => [each.name, each])).values(),
    withDefault(sizeSetting(usualDiskMib), usualDiskMib * volumes * (1 + databases)),
    withDefault(writeIntervalSetting, testedServices[0].clientSetup.records === undefined ? 100 : 250),
    agentsSetting(design),
    correctionsSetting(design),
  ];
}

function asWrittenSetting(differing: readonly Setting[]): Setting {
  const description =
    'Your files disagree on these settings. Each file keeps its value unless you use --set.';
  const text = asWrittenText(differing.map(({ name, defaults }) => [name, defaults.current]));
  return withDefault({ name: 'asWritten', description, schema: z.string() }, text);
}

/** Returns the values that differ from the user's files, or from the twin's defaults, as arguments of `--set`. */
export function assignmentsOf(
  { disagreements }: Design,
  settings: readonly Setting[],
  values: Settings,
): string[] {
  const uniform = uniformSettings(values);
  return settings
    .filter(({ name }) => name in uniform)
    .filter(({ name, defaults }) => uniform[name] !== defaults.current || disagreements.includes(name))
    .map(({ name }) => `${name}=${String(uniform[name])}`);
}
