import type { Configuration } from '../../cluster.ts';
import { optionOf } from '../../source.ts';
import { drbdSections } from './sections.ts';
import { CannotEdit, type DrbdEdit } from '../edit.ts';
import { addToBlock, blocksNamed, valueSpan, wordOf, blocksWithin, type BlockNode } from '../blocks.ts';
import { indentStep, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseDrbd, namesOf } from './syntax.ts';

export interface DrbdContext {
  /** True if the files are for DRBD 9. */
  isNine: boolean;
  /** The resources that get the option from `common`, or have it themselves. */
  resourcesWithOption: readonly string[];
}

const sectionOf = (name: string): string | undefined =>
  Object.entries(drbdSections).find(([, names]) => names.includes(name))?.[0];

/** Sets an option wherever the text has it, and adds it to the resources that lack it. */
export function editDrbd(text: string, { name, value }: DrbdEdit, context: DrbdContext): Splice[] {
  const top = parseDrbd(linesIn(text));
  const section = name === 'fencing' && context.isNine ? 'net' : sectionOf(name);
  const valueText = section === 'handlers' ? `"${value}"` : value;
  const writtenIn = (blocks: readonly BlockNode[]): BlockNode[] =>
    blocksWithin(blocks, ...namesOf(name)).filter(({ words }) => words.length > 1);
  const lacking = blocksNamed(top, 'resource').filter(
    (each) => writtenIn([each]).length === 0 && !context.resourcesWithOption.includes(wordOf(each, 1)),
  );
  return [
    ...writtenIn(top).map((each) => replace(valueSpan(each), valueText)),
    ...(section === undefined
      ? []
      : lacking.map((each) => addOption(text, each, section, `${name} ${valueText};`))),
  ];
}

function addOption(text: string, resource: BlockNode, sectionName: string, option: string): Splice {
  if (resource.openedAt === undefined) throw new CannotEdit('A resource of DRBD has no braces.');
  const section = blocksNamed(resource.children, sectionName).find((each) => each.openedAt !== undefined);
  if (section !== undefined) return addToBlock(text, section, section.children.at(-1), [option]);
  const firstHost = resource.children.findIndex((each) =>
    /^(?:on|floating|stacked-on-top-of)$/.test(wordOf(each, 0)),
  );
  const after = resource.children.slice(0, firstHost < 0 ? undefined : firstHost).at(-1);
  return addToBlock(text, resource, after, [`${sectionName} {`, indentStep(text) + option, '}']);
}

export function resourcesWithOption({ drbd }: Configuration, name: string): string[] {
  return (drbd?.resources ?? []).filter(({ options }) => optionOf(options, name)).map((each) => each.name);
}
