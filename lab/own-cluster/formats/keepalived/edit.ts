import { isOn } from '../../source.ts';
import type { KeepalivedEdit } from '../edit.ts';
import { addToBlock, blocksNamed, endsLine, valueSpan, wordOf, type BlockNode } from '../blocks.ts';
import { insert, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseKeepalived } from './syntax.ts';

/** Sets an option of a vrrp_script, or of every vrrp_instance. */
export function editKeepalived(text: string, edit: KeepalivedEdit): Splice[] {
  const { script, name, value } = edit;
  if (name === 'nopreempt' && !isOn(value)) return [];
  const { blocks } = parseKeepalived(linesIn(text));
  return blocksNamed(blocks, script === undefined ? 'vrrp_instance' : 'vrrp_script')
    .filter((block) => script === undefined || wordOf(block, 1) === script)
    .flatMap((block) => setOption(text, block, edit));
}

function setOption(text: string, block: BlockNode, { name, value }: KeepalivedEdit): Splice[] {
  const written = blocksNamed(block.children, name);
  if (written.length > 0)
    return name === 'nopreempt' ? [] : written.map((each) => replace(valueSpan(each), value));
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
