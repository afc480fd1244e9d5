import type { Setting, Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting, textSetting } from '../../lab/stack/settings.ts';
import {
  contradiction,
  writeIntervalSetting,
  protocolSetting,
  recommendedSetting,
  resyncRateSetting,
  sizeSetting,
} from '../parts/cluster/cluster-settings.ts';
import { bondModes, type BondOptions } from '../parts/guest/bonding.ts';
import {
  allEditions,
  flag,
  mebibytesBetween,
  millisecondsBetween,
  onOffSetting,
  oneOf,
} from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { addedMediaSetting } from '../parts/heartbeat/heartbeat-media.ts';
import { heartbeatSettings } from '../parts/heartbeat/nfs-howto.ts';
import { safeguardSettings } from '../parts/heartbeat/safeguards.ts';
import { heartbeatProblems } from '../parts/heartbeat/settings.ts';
import { initiatorSettings } from '../parts/iscsi/iscsi-initiator.ts';
import type { FileTarget } from '../parts/iscsi/iscsi-target.ts';
import { layout, lunFiles } from './layout.ts';

/**
 * The space that the replicated file system needs in addition to the LUNs, e.g. for its journal and inodes.
 */
const fileSystemMib = 32;

export const settings: readonly Setting[] = [
  ...heartbeatSettings,
  protocolSetting,
  {
    ...sizeSetting(266_240, 'The period edition ignores it and replicates the 260 GB volume of the article.'),
    defaults: { period: 266_240, current: 96 },
    schema: mebibytesBetween(64, 1_048_576),
  },
  resyncRateSetting(10),
  {
    name: 'bond.mode',
    description:
      'How the bond distributes frames (ip-link(8)). balance-rr uses all cards in turn; active-backup uses one and ' +
      'keeps the others in reserve.',
    defaults: allEditions('balance-rr'),
    schema: oneOf(...bondModes),
  },
  milliseconds('bond.miimon', 'Interval at which the link of each card is checked.', 100, 10),
  milliseconds('bond.updelay', 'How long a link must be back up before its card is used.', 200, 0),
  milliseconds('bond.downdelay', 'How long a link must be down before its card is disabled.', 200, 0),
  {
    name: 'iscsi.ha',
    description:
      'Whether the iSCSI target moves with the service. With off, as in the article, it runs on one server only, with ' +
      'LUNs on its own disk: if that server fails, the clients have no disk until it returns, or get errors after ' +
      'iscsi.replacementTimeout.',
    defaults: { period: false, current: true },
    schema: flag,
  },
  {
    name: 'iscsi.lunSize',
    description: 'Size of each LUN. The period edition ignores it and creates the files of the article.',
    unit: 'MiB',
    defaults: { period: 40, current: 16 },
    schema: mebibytesBetween(8, 16_384),
  },
  onOffSetting(
    'iscsi.writeCache',
    'Whether the target confirms writes that are only in its memory. With on, a failover can lose confirmed writes.',
  ),
  ...initiatorSettings,
  {
    name: 'mysql.isolation',
    description: 'Default transaction isolation level of MySQL.',
    defaults: allEditions('READ-COMMITTED'),
    schema: oneOf('READ-COMMITTED', 'READ-UNCOMMITTED', 'REPEATABLE-READ', 'SERIALIZABLE'),
  },
  writeIntervalSetting,
  systemSetting,
  addedMediaSetting,
  ...safeguardSettings,
  recommendedSetting,
];

function milliseconds(name: string, description: string, ms: number, min: number): Setting {
  return {
    name,
    description,
    unit: 'ms',
    defaults: allEditions(ms),
    schema: millisecondsBetween(min, 60_000),
  };
}

export function validate(values: Settings): string[] {
  const value = (name: string): number => numberSetting(values, name);
  const problems = heartbeatProblems(values);
  const miimon = value('bond.miimon');
  for (const delay of ['bond.updelay', 'bond.downdelay'])
    if (value(delay) % miimon !== 0)
      problems.push(contradiction(values, delay, 'bond.miimon') + 'the delay must be a multiple of miimon');
  const luns = layout.lunNames.length;
  if (flagSetting(values, 'iscsi.ha') && luns * value('iscsi.lunSize') + fileSystemMib > value('drbd.size'))
    problems.push(
      contradiction(values, 'iscsi.lunSize', 'drbd.size') +
        `the replicated device must have room for ${luns} LUNs and ${fileSystemMib} MiB more`,
    );
  if (flagSetting(values, 'iscsi.ha') && value('iscsi.replacementTimeout') <= value('deadtime'))
    problems.push(
      contradiction(values, 'iscsi.replacementTimeout', 'deadtime') +
        'the clients would get I/O errors before the other server takes over',
    );
  if ((value('iscsi.noopInterval') === 0) !== (value('iscsi.noopTimeout') === 0))
    problems.push(
      contradiction(values, 'iscsi.noopInterval', 'iscsi.noopTimeout') +
        'set both to 0 or neither: if only one is 0, open-iscsi uses its default instead',
    );
  return problems;
}

export function bondOptions(values: Settings): BondOptions {
  return {
    mode: textSetting(values, 'bond.mode'),
    miimonMs: numberSetting(values, 'bond.miimon'),
    updelayMs: numberSetting(values, 'bond.updelay'),
    downdelayMs: numberSetting(values, 'bond.downdelay'),
  };
}

export function targetOf(values: Settings): FileTarget {
  return {
    iqn: layout.iqn,
    files: lunFiles(flagSetting(values, 'iscsi.ha')),
    writeCache: flagSetting(values, 'iscsi.writeCache'),
  };
}
