import type { Settings } from '../../../stack.ts';
import type { Configuration } from '../../cluster.ts';
import { valueOf, type Option } from '../../source.ts';
import type { DrbdEdit } from '../edit.ts';
import { addableOptions, addedTunable, writtenTunable, type Tunable } from '../tunable.ts';
import { drbdSections } from './sections.ts';
import { forDrbdVersion } from './version.ts';

export function drbdTunables(configuration: Configuration): Tunable[] {
  const editsFor =
    (name: string): Tunable['edits'] =>
    (value, { values }) => [
      editOf(configuration, name, value),
      ...(name === 'fencing' && fences(value) ? handlerEdits(configuration, values) : []),
    ];
  const written = Map.groupBy(plainOptionsOf(configuration), ({ name }) => name);
  const hasResources = configuration.drbd?.resources[0] !== undefined;
  const addable = hasResources ? addableOptions(Object.values(drbdSections).flat()) : [];
  return [
    ...[...written].flatMap(([name, same]) =>
      writtenTunable({ name: `drbd.${name}`, description: 'An option of DRBD.' }, same, editsFor(name)),
    ),
    ...addable.map((name) => addedTunable(`drbd.${name}`, editsFor(name))),
  ];
}

/** Returns the options with one word as their value, under the names that the files use. */
function plainOptionsOf({ drbd }: Configuration): Option[] {
  return (drbd?.lines ?? [])
    .flatMap(({ text, at }) =>
      [...text.matchAll(/(?<=^|[{;])\s*([a-z][\w-]+)\s+"?(\w[\w-]*)"?\s*(?=;)/g)].map(
        ([, name = '', value = '']) => ({ name, value, at }),
      ),
    )
    .filter(({ name }) => !['meta-disk', 'usage-count', 'size'].includes(name));
}

function editOf(configuration: Configuration, name: string, value: string): DrbdEdit {
  return { kind: 'drbd', name, value: forDrbdVersion(configuration, value) };
}

const fences = (policy = 'dont-care'): boolean => policy !== 'dont-care';

/** Adds Pacemaker's handlers when fencing is turned on. Without them, DRBD would block every takeover. */
function handlerEdits(configuration: Configuration, values: Settings): DrbdEdit[] {
  const { cib, drbd } = configuration;
  const inFiles = (name: string) => (drbd?.resources ?? []).map(({ options }) => valueOf(options, name));
  const isOnAlready = inFiles('fencing').some((policy) => fences(policy));
  if (cib === undefined || isOnAlready || !inFiles('fence-peer').includes(undefined)) return [];
  return drbdSections.handlers
    .filter((name) => !(`drbd.${name}` in values))
    .map((name) =>
      editOf(configuration, name, inFiles(name).find(Boolean) ?? `/usr/lib/drbd/crm-${name}.sh`),
    );
}
