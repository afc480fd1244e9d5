import { dirname } from 'node:path/posix';
import type { Resource } from '../../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { statementsOf, valueOf, type Source, firstLineOf } from '../../../lab/own-cluster/source.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { plainWord, type Input } from '../input.ts';
import type { Preparation } from './service.ts';

export interface Lun {
  iqn: string;
  number: number;
  path: string;
  /** The cluster resource that exports the LUN. */
  user: Resource;
}

/** The size of the region of the shared LUN that each client uses. */
export const partMib = 16;

function tgtFiles({ configuration }: Input): Source[] {
  return configuration.sources.filter((source) => source.file.includes('etc/tgt/'));
}

/** Returns the LUNs that iSCSILogicalUnit resources and the files in /etc/tgt define. */
export function lunsOf(input: Input): Lun[] {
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

export function prepareIscsi(input: Input & { nodes: string[] }): Preparation {
  const targets = resourcesOf(input.configuration, 'target');
  const needsTgt =
    targets.some(({ params }) => valueOf(params, 'implementation') === 'tgt') &&
    !targets.some(({ type }) => type.startsWith('tgt'));
  const files = tgtFiles(input).map((source) => {
    const text = source.text.replace(/^[ \t#]*(?:\w+user|initiator-\w+)\b.*/gm, '');
    if (text !== source.text)
      input.addCaveat(firstLineOf(source.file), 'The targets accept any initiator, without a password.');
    return file(input.nodes, source.file.replace(/.*etc\/tgt\//, '/etc/tgt/'), text);
  });
  return {
    steps: [
      ...files,
      ...(needsTgt
        ? [run(input.nodes, 'Start tgt, now and at every boot', ['systemctl enable --now tgt.service'])]
        : []),
    ],
    fill: lunsOf(input)
      .filter(({ path }) => !path.startsWith('/dev/'))
      .map(({ path }) => `mkdir -p ${dirname(path)}; truncate -s ${2 * partMib}M ${path}`),
  };
}
