// Turns settings into edits. Both `--set` and the patch of a tuning begin here.
import type { Settings } from '../../../stack.ts';
import type { Configuration } from '../../cluster.ts';
import { nextVersionEdits } from '../../formats/corosync/options.ts';
import { editsOfKind, type CorosyncEdit, type Edit, type OptionEdit } from '../../formats/edit.ts';
import { hasSeveralValues, tunablesOf } from './tunables.ts';

export interface ChangedSetting {
  name: string;
  /** As a file would have it. */
  value: string;
  edits: OptionEdit[];
}

/**
 * Returns those of the values that one server's files do not have yet. Names that are no tunables are left out.
 * @param earlier the edits of earlier changes
 */
export function changedSettingsOf(
  configuration: Configuration,
  values: Settings,
  earlier: readonly Edit[] = [],
): ChangedSetting[] {
  const changed: ChangedSetting[] = [];
  const made = [...earlier];
  for (const [name, given] of Object.entries(values)) {
    const tunable = tunablesOf(configuration).get(name);
    if (tunable === undefined) continue;
    if (given === tunable.setting.defaults.current && !hasSeveralValues(tunable)) continue;
    const value = typeof given === 'boolean' ? (given ? 'on' : 'off') : String(given);
    const edits = tunable.edits(value, { values, earlier: made });
    made.push(...edits);
    changed.push({ name, value, edits });
  }
  return changed;
}

/** Returns the edits with which one server's files get these values. */
export function editsOfSettings(
  configuration: Configuration,
  values: Settings,
  earlier: readonly Edit[] = [],
): OptionEdit[] {
  return changedSettingsOf(configuration, values, earlier).flatMap((each) => each.edits);
}

/** Raises config_version on all servers if one corosync.conf changes. A server with a lower one cannot join. */
export function withNextVersions<Some extends Edit>(
  configurations: readonly Configuration[],
  editsByServer: Some[][],
): (Some | CorosyncEdit)[][] {
  if (editsOfKind(editsByServer.flat(), 'corosync').length === 0) return editsByServer;
  return configurations.map((each, n) => [...(editsByServer[n] ?? []), ...nextVersionEdits(each)]);
}
