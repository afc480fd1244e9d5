import type { Configuration } from '../../cluster.ts';
import { optionOf } from '../../source.ts';
import { drbdSections } from './sections.ts';
import { CannotEdit, type DrbdEdit } from '../edit.ts';
import { addToBlock, blocksNamed, drbdBlocks, valueSpan, type Block } from '../blocks.ts';
import { indentStep, replace, type Splice } from '../splice.ts';

export interface DrbdContext {
  /** True if the files are for DRBD 9. */
  isNine: boolean;
  /** The resources that get the option from `common`, or have it themselves. */
  resourcesWithOption: readonly string[];
}

const olderNames: Record<string, string> = { 'fence-peer': 'outdate-peer', 'resync-rate': 'rate' };

const sectionOf = (name: string): string | undefined =>
  Object.entries(drbdSections).find(([, names]) => names.includes(name))?.[0];

/** Sets an option wherever the text has it, and adds it to the resources that lack it. */
export function editDrbd(text: string, { name, value }: DrbdEdit, context: DrbdContext): Splice[] {
  const top = drbdBlocks(text);
  const section = name === 'fencing' && context.isNine ? 'net' : sectionOf(name);
  const valueText = section === 'handlers' ? `"${value}"` : value;
  const writtenIn = (blocks: readonly Block[]): Block[] =>
    blocks.flatMap((each) => {
      if (each.words[0]?.text === 'skip') return [];
      if (each.openedAt !== undefined) return writtenIn(each.children);
      return each.words.length > 1 ? blocksNamed([each], name, olderNames[name] ?? name) : [];
    });
  const lacking = blocksNamed(top, 'resource').filter(
    (each) =>
      writtenIn([each]).length === 0 && !context.resourcesWithOption.includes(each.words[1]?.text ?? ''),
  );
  return [
    ...writtenIn(top).map((each) => replace(valueSpan(each), valueText)),
    ...(section === undefined
      ? []
      : lacking.map((each) => addOption(text, each, section, `${name} ${valueText};`))),
  ];
}

function addOption(text: string, resource: Block, sectionName: string, option: string): Splice {
  if (resource.openedAt === undefined) throw new CannotEdit('A resource of DRBD has no braces.');
  const section = blocksNamed(resource.children, sectionName).find((each) => each.openedAt !== undefined);
  if (section !== undefined) return addToBlock(text, section, section.children.at(-1), [option]);
  const firstHost = resource.children.findIndex(({ words }) =>
    /^(?:on|floating|stacked-on-top-of)$/.test(words[0]?.text ?? ''),
  );
  const after = resource.children.slice(0, firstHost < 0 ? undefined : firstHost).at(-1);
  return addToBlock(text, resource, after, [`${sectionName} {`, indentStep(text) + option, '}']);
}

export function resourcesWithOption({ drbd }: Configuration, name: string): string[] {
  return (drbd?.resources ?? []).filter(({ options }) => optionOf(options, name)).map((each) => each.name);
}
