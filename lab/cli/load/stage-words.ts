import type { Scenario, Stage } from '../../scenario.ts';
import { didYouMean } from '../../util/did-you-mean.ts';
import { inQuotes } from '../../util/errors.ts';

/** The names of all members of a `Stage`, the object through which a scenario acts on the cluster. */
const stageMembers = Object.keys({
  settings: true,
  timeouts: true,
  faultTargets: true,
  topology: true,
  nicsOf: true,
  detectionMs: true,
  failsBack: true,
  baseline: true,
  active: true,
  clients: true,
  servers: true,
  peerOf: true,
  inject: true,
  heal: true,
  window: true,
  clientsWrite: true,
  serviceOn: true,
  redundant: true,
  caughtUp: true,
  settled: true,
  bothActive: true,
  runCommand: true,
  // Waits until the output of a command matches.
  see: true,
  until: true,
  state: true,
  rest: true,
  observe: true,
  writerReturns: true,
  // The last three are deprecated names of `timeouts`, `faultTargets` and `runCommand`.
  patience: true,
  anatomy: true,
  order: true,
} satisfies Record<keyof Stage, true>);

/**
 * Finds typos such as `stage.basline()` in a scenario's `run` function, and returns a message for each. It searches the source
 * text, because calling `run` could have side effects, so it misses indirect uses of the stage.
 */
export function unknownStageMembers({ run }: Pick<Scenario, 'run'>): string[] {
  return [...new Set(membersUsedIn(run.toString()))]
    .filter((word) => !stageMembers.includes(word))
    .map((word) => `run: a stage has no ${inQuotes(word)}; ${didYouMean(word, stageMembers)}`);
}

function membersUsedIn(source: string): string[] {
  // run({ inject, heal: mend }) { ... }
  const destructured = /^[^(]*\(\s*\{([^{}[\]()]*)\}/.exec(source)?.[1];
  if (destructured !== undefined)
    return destructured
      .split(',')
      .map((part) => part.trim().split(/[\s:=]/)[0] ?? '')
      .filter((word) => /^[\w$]+$/.test(word));
  // run(stage) { stage.inject(...) }, or stage => ...
  const parameter = /^(?:async\s+)?(?:function\b[^(]*|[\w$]*\s*(?=\())?\(?\s*([\w$]+)\s*(?:\)|=>)/.exec(
    source,
  )?.[1];
  if (parameter === undefined) return [];
  const uses = source.matchAll(
    new RegExp(`(?<![\\w$.'"])${parameter.replaceAll('$', '\\$')}\\.([\\w$]+)`, 'g'),
  );
  return [...uses].map(([, word = '']) => word);
}
