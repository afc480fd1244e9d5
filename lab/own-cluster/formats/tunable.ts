// What the `options.ts` of every format returns.
import { z } from 'zod';
import type { Setting, Settings } from '../../stack.ts';
import type { SettingValue } from '../../stack/plans/plan.ts';
import { isSecretName, secretStandIn } from '../../util/text/secrets.ts';
import type { Option } from '../source.ts';
import type { Edit, OptionEdit } from './edit.ts';

/** An option of the user's cluster that `--set`, a sweep or a tuning can change. */
export interface Tunable {
  /** Its default is the value in the user's files, or else that of the program. */
  setting: Setting;
  /** Where the user's files set the value; empty if they rely on the default. */
  written: Option[];
  edits: (value: string, others: OtherChanges) => OptionEdit[];
}

/** What changes together with a setting. */
export interface OtherChanges {
  values: Settings;
  /** The edits that come before those of this setting. */
  earlier: readonly Edit[];
}

/** Accepts any plain value. Positive integers become numbers. */
const plainValue = z.coerce
  .string()
  .regex(/^[\w.,:/*%=+ -]+$/, 'expected letters, digits and . , : / * % = + - _')
  .transform((text) => (/^[1-9]\d{0,9}$/.test(text) ? Number(text) : text));

/** Rejects commas, which separate the values of a sweep. */
const singleValue = plainValue.refine((value) => !String(value).includes(','), 'expected one value');

/** Options that cannot be settings, because the machines and disks of a twin depend on them. */
const fixedOptions =
  /^(?:ip|nic|cidr_netmask|device|directory|fstype|drbd_resource|clientspec|fsid|path|lun|\w*iqn|implementation|host_list|pcmk_host_\w+|datadir|pgdata|pgport|nfsd_args|volgrpname|vgname|promotable|dc-version|cluster-(?:name|infrastructure)|last-lrm-refresh|have-watchdog|devices|sbd_device)$/;

export function withDefault(setting: Omit<Setting, 'defaults'>, value: SettingValue): Setting {
  return { ...setting, defaults: { current: value } };
}

/** Returns the tunable of an option for which lab knows the unit and the default. */
export function knownTunable(setting: Setting, option: Option | undefined, edits: Tunable['edits']): Tunable {
  return { setting, written: option === undefined ? [] : [option], edits };
}

/** Returns a tunable whose default is the last value in `written`; none if that cannot be changed. */
export function writtenTunable(
  { name, description }: Pick<Setting, 'name' | 'description'>,
  written: Option[],
  edits: Tunable['edits'],
): Tunable[] {
  const { data: value } = plainValue.safeParse(written.at(-1)?.value);
  if (written[0] === undefined || fixedOptions.test(written[0].name)) return [];
  // Paths cannot be tuned, because the new path would have to exist in the twin.
  if (value === undefined || value === secretStandIn || String(value).startsWith('/')) return [];
  return [{ setting: withDefault({ name, description, schema: plainValue }, value), written, edits }];
}

/** Returns the tunable that adds an option to the files. It has no value unless the user gives one. */
export function addedTunable(name: string, edits: Tunable['edits'], fallback: SettingValue = ''): Tunable {
  // Lists such as `rw,sync` need their commas.
  const schema = name.endsWith('options') ? plainValue : singleValue;
  const setting = { name, description: 'Your files do not set it.', schema, isOptional: true };
  return { setting: withDefault(setting, fallback), written: [], edits };
}

/** Returns those of these options that `written` lacks, and that a setting may add. */
export function addableOptions(names: readonly string[], written: readonly Option[] = []): string[] {
  return names
    .filter((name) => !written.some((option) => option.name === name))
    .filter((name) => name === 'fsid' || !fixedOptions.test(name))
    // Settings are stored in records.
    .filter((name) => !isSecretName(name));
}
