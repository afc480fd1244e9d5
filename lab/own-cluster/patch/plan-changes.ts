// Turns changes into edits for each server.
import type { Configuration, OwnCluster } from '../cluster.ts';
import { addressLastEdits } from './address-last.ts';
import { assignmentOf, type FileChange, type Recipe } from './change.ts';
import { dopdEdits } from './dopd.ts';
import type { Edit } from '../formats/edit.ts';
import { portblockEdits } from './portblock.ts';
import { editsOfSettings, withNextVersions } from './edits/setting-edits.ts';
import { tunablesOf } from './edits/tunables.ts';
import type { SettingValue } from '../../stack/plans/plan.ts';
import { UsageError } from '../../util/errors.ts';
import { fenceDeviceEdits } from './fence-device.ts';

/** The settings of a change, or its recipe. A step is written completely or not at all. */
export interface Step {
  change: FileChange;
  /** The settings that give a twin the same effect; empty for a recipe. */
  set: string[];
  /** For each server with files of its own, the edits. Undefined if the recipe does not fit the cluster. */
  edits: Edit[][] | undefined;
}

/** If several changes have the same setting, the last one counts. A recipe is applied once. */
export function stepsOf({ configurations }: OwnCluster, changes: readonly FileChange[]): Step[] {
  const steps: Step[] = [];
  const add = (
    change: FileChange,
    set: string[],
    editsOf: (one: Configuration, earlier: Edit[]) => Edit[] | undefined,
  ): void => {
    const edits = configurations.map((each, n) =>
      editsOf(
        each,
        steps.flatMap((step) => step.edits?.[n] ?? []),
      ),
    );
    const byServer = edits.map((each) => each ?? []);
    steps.push({ change, set, edits: edits[0] && withNextVersions(configurations, byServer) });
  };
  const lastValues = new Map(
    changes.flatMap((change) => (change.set ?? []).map((each) => [assignmentOf(each)[0], change])),
  );
  for (const change of changes) {
    const set = (change.set ?? []).filter((each) => lastValues.get(assignmentOf(each)[0]) === change);
    if (set.length > 0) add(change, set, (each, earlier) => editsOfAssignments(each, set, earlier));
  }
  const recipes = new Map(
    changes.flatMap((change) => (change.recipe ? [[JSON.stringify(change.recipe), change] as const] : [])),
  );
  // portblock takes its places in a group after the group has been reordered.
  const isPortblock = ({ recipe }: FileChange): number => Number(recipe?.kind === 'portblock');
  for (const change of [...recipes.values()].sort((a, b) => isPortblock(a) - isPortblock(b)))
    add(change, [], (each, earlier) => change.recipe && editsOfRecipe(each, change.recipe, earlier));
  return steps;
}

/** @throws UsageError for a value that its setting does not accept */
function editsOfAssignments(
  configuration: Configuration,
  set: readonly string[],
  earlier: readonly Edit[],
): Edit[] {
  const values: Record<string, SettingValue> = {};
  const outside: Edit[] = [];
  for (const [name, value] of set.map(assignmentOf)) {
    const parsed = tunablesOf(configuration).get(name)?.setting.schema.safeParse(value);
    if (parsed === undefined) outside.push({ kind: 'outside', name, value });
    else if (parsed.success) values[name] = parsed.data;
    else
      throw new UsageError(
        `${name}=${value}: ${parsed.error.issues[0]?.message ?? ''}`,
        'give another value',
      );
  }
  return [...outside, ...editsOfSettings(configuration, values, earlier)];
}

function editsOfRecipe(
  configuration: Configuration,
  recipe: Recipe,
  earlier: readonly Edit[],
): Edit[] | undefined {
  switch (recipe.kind) {
    case 'portblock':
      return portblockEdits(configuration, recipe.address, recipe.port, earlier);
    case 'address-last':
      return addressLastEdits(configuration, recipe.address);
    case 'fence-device':
      return fenceDeviceEdits(configuration);
    case 'dopd':
      return dopdEdits(configuration);
  }
}
