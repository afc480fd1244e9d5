import { variantNameOf, type NightCell } from '../../results/nights/night.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { LoadedNightConfig } from './config.ts';

const wildcard = '*';

/** An entry of `exclude:` in nightly.yaml. */
export interface Exclusion {
  /** A stack with all its variants, one variant, or `*`. */
  stack: string;
  /** A scenario, or `*`. */
  scenario: string;
  /** The file and line of the entry. */
  line: string;
}

interface Names {
  stacks: readonly string[];
  scenarios: readonly string[];
}

/**
 * Returns the exclusions that apply. Options override the file, so an entry does not apply if the command
 * line asks for all that it names.
 * @param existing the names of all stacks, variants and scenarios
 * @param asked the values of --stacks and --scenarios
 * @throws UsageError for an unknown name, with its line
 */
export function exclusionsOf(
  { config, lineOf }: LoadedNightConfig,
  existing: Names,
  asked: Names,
): Exclusion[] {
  const exclusions = (config.exclude ?? []).map((text, i) => {
    const [stack = '', scenario = ''] = text.split('/');
    const line = lineOf(['exclude', i]);
    ensureExists('stack', stack, existing.stacks, line);
    ensureExists('scenario', scenario, existing.scenarios, line);
    return { stack, scenario, line };
  });
  return exclusions.filter((exclusion) => !isOverridden(exclusion, asked));
}

function ensureExists(kind: string, name: string, existing: readonly string[], line: string): void {
  if (name === wildcard || existing.includes(name)) return;
  throw new UsageError(`${line}: exclude: unknown ${kind} ${inQuotes(name)}`, didYouMean(name, existing));
}

function isOverridden({ stack, scenario }: Exclusion, asked: Names): boolean {
  const isStackAsked = stack === wildcard || asked.stacks.includes(stack);
  const isScenarioAsked = scenario === wildcard || asked.scenarios.includes(scenario);
  return isStackAsked && isScenarioAsked;
}

export function excludes(
  { stack, scenario }: Exclusion,
  cell: Pick<NightCell, 'stack' | 'label' | 'scenario'>,
): boolean {
  const stackMatches = [wildcard, cell.stack, variantNameOf(cell)].includes(stack);
  const scenarioMatches = [wildcard, cell.scenario].includes(scenario);
  return stackMatches && scenarioMatches;
}
