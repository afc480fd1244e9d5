// Makes edits in Pacemaker's configuration as XML, whatever language the user's files have.
import { xmlOf } from '../../../util/xml/element.ts';
import { parseXml } from '../../../util/xml/parse.ts';
import { editCibXml } from '../../formats/cib/edit.ts';
import { twinSetId } from '../../formats/cib/pairs.ts';
import type { OptionPlaces } from '../../formats/cib/places.ts';
import { optionsIn } from '../../formats/cib/read.ts';
import type { CibEdit } from '../../formats/edit.ts';
import { spliced } from '../../formats/splice.ts';
import { oldNameByNewName, type Cib } from '../../model/cib.ts';
import { firstLineOf, optionOf, type Option, type Place } from '../../source.ts';

/** @throws CannotEdit */
export function editedXml({ configuration }: Cib, edits: readonly CibEdit[]): string {
  return edits.reduce((text, edit) => spliced(text, editCibXml(text, edit, twinSetId)), xmlOf(configuration));
}

/** What the tools have said about the user's files stays as it is. */
export function editedCib(cib: Cib, edits: readonly CibEdit[]): Cib {
  const configuration = parseXml(editedXml(cib, edits));
  if (configuration === undefined) throw new TypeError('the edits have left no XML');
  const read = optionsIn(configuration, formerPlaces(cib));
  // The reader has left out the newer names that the user's Pacemaker ignores.
  const properties = read.properties.filter(
    ({ name }) => !oldNameByNewName.has(name) || optionOf(cib.properties, name) !== undefined,
  );
  return { ...cib, ...read, configuration, properties };
}

/** Finds the places that resources and options had before the edits. A new option gets that of its resource. */
function formerPlaces(cib: Cib): OptionPlaces {
  const start = firstLineOf(cib.source.file);
  const placeById = new Map<string, Place>();
  const optionsByOwner = new Map<Place | undefined, Option[]>();
  const add = (owner: Place | undefined, options: readonly Option[]): void =>
    void optionsByOwner.getOrInsert(owner, []).push(...options);
  add(undefined, [...cib.properties, ...cib.defaults, ...cib.operationDefaults]);
  for (const resource of cib.resources) {
    add(resource.at, [...resource.params, ...resource.operations.flat()]);
    for (const { id, at, meta } of [resource, ...resource.parents]) {
      placeById.set(id, at);
      add(at, meta);
    }
  }
  return {
    ofId: (id) => placeById.get(id) ?? start,
    ofOption: (name, value, owner) => {
      const named = (optionsByOwner.get(owner) ?? []).filter((each) => each.name === name);
      return (named.find((each) => each.value === value) ?? named[0])?.at ?? owner ?? start;
    },
  };
}
