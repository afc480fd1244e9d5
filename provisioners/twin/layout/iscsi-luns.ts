import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { statementsOf, valueOf, type Source } from '../../../lab/own-cluster/source.ts';
import { plainWord, type Input } from '../basics/input.ts';

export interface Lun {
  iqn: string;
  number: number;
  path: string;
  /** The cluster resource that exports the LUN. */
  user: Resource;
}

export function tgtFiles({ configuration }: Pick<Input, 'configuration'>): Source[] {
  return configuration.sources.filter((source) => source.file.includes('etc/tgt/'));
}

/** Returns the LUNs that iSCSILogicalUnit resources and the files in /etc/tgt define. */
export function lunsOf(input: Pick<Input, 'configuration'>): Lun[] {
  const luns = resourcesOf(input.configuration, 'lun').map((user) => {
    const word = (name: string): string => plainWord(valueOf(user.params, name), `the ${name}`, user.at);
    return { iqn: word('target_iqn'), number: Number(word('lun')), path: word('path'), user };
  });
  const user = resourcesOf(input.configuration, 'target').find(({ type }) => type.startsWith('tgt'));
  if (user === undefined) return luns;
  let target = { iqn: '', number: 0 };
  for (const { text, at } of tgtFiles(input).flatMap((source) => statementsOf(source))) {
    const [, key, value] = /^<?(target|backing-store)\s+([^\s>]+)/.exec(text) ?? [];
    if (key === 'target') target = { iqn: plainWord(value, 'the target', at), number: 0 };
    if (key === 'backing-store')
      luns.push({ iqn: target.iqn, number: ++target.number, path: plainWord(value, 'the path', at), user });
  }
  return luns;
}
