import { isOn } from '../../source.ts';
import type { KeepalivedEdit } from '../edit.ts';
import { addToBlock, blocksNamed, endsLine, valueSpan, wordOf, type BlockNode } from '../blocks.ts';
import { insert, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseKeepalived } from './syntax.ts';

/**
 * Sets an option of a vrrp_script, or of every vrrp_instance.
 * @param blocksWithOption the names of those that have the option, maybe in a file that they include
 */
export function editKeepalived(
  text: string,
  edit: KeepalivedEdit,
  blocksWithOption: readonly string[] = [],
): Splice[] {
  const { script, name, value } = edit;
  if (name === 'nopreempt' && !isOn(value)) return [];
  const { blocks } = parseKeepalived(linesIn(text));
  const owners = blocksNamed(blocks, script === undefined ? 'vrrp_instance' : 'vrrp_script').filter(
    (block) => script === undefined || wordOf(block, 1) === script,
  );
  // In a file that a block includes, its options are at the top level.
  const written = blocksNamed([...blocks, ...owners.flatMap(({ children }) => children)], name);
  const lacking = owners.filter(
    (block) => blocksNamed(block.children, name).length === 0 && !blocksWithOption.includes(wordOf(block, 1)),
  );
  return [
    ...(name === 'nopreempt' ? [] : written.map((each) => replace(valueSpan(each), value))),
    ...lacking.flatMap((block) => addOption(text, block, edit)),
  ];
}

function addOption(text: string, block: BlockNode, { name, value }: KeepalivedEdit): Splice[] {
  const line = name === 'nopreempt' ? name : `${name} ${value}`;
  // keepalived ignores nopreempt and preempt_delay with `state MASTER`.
  const asBackup = blocksNamed(name.includes('preempt') ? block.children : [], 'state')
    .filter((each) => wordOf(each, 1) === 'MASTER')
    .map((each) => replace(valueSpan(each), 'BACKUP'));
  const after = blocksNamed(block.children, 'priority').find(({ to }) => endsLine(text, to));
  const start = block.openedAt ?? block.to;
  // An option ends with its line, so it cannot join a block that is written in one line.
  const canJoin = after !== undefined || endsLine(text, start);
  return [...asBackup, canJoin ? addToBlock(text, block, after, [line]) : insert(start, `\n    ${line}\n`)];
}
