import { Option } from '@commander-js/extra-typings';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { labsHome } from '../../run/cluster/lab-folder.ts';
import { providerCapabilities } from '../../provider.ts';
import type { Stack } from '../../stack.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { editionsOf, periodDefault } from '../../stack/editions.ts';
import type { Store } from '../../results/store.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import type { NamedFault } from '../../faults/parts/catalogue.ts';
import { choiceOf, outOption } from '../options.ts';
import { printResult, table, printNote } from '../output.ts';
import { stacks } from '../registry/stacks.ts';
import { isPath } from '../load/is-path.ts';
import { longestStallOf } from '../results/longest-stall.ts';
import type { RunSummary } from '../../results/run-summary.ts';

type Row = Readonly<Record<string, unknown>>;

/** One list in two forms: `data` for --json, and `rows` for the table. */
interface Listing {
  data: readonly object[];
  rows: readonly Row[];
}

export const topics = ['stacks', 'scenarios', 'faults', 'settings', 'providers', 'labs', 'runs'] as const;
type Topic = (typeof topics)[number];

export const examples: Examples = [
  ['lab list', 'stacks, scenarios and providers'],
  ['lab list faults', 'faults for lab inject, with their options'],
  ['lab list settings heartbeat-sarge', 'settings for --set, with their defaults'],
  ['lab list runs', 'all runs with their verdicts, oldest first'],
  ['lab list runs --stack heartbeat-sarge --scenario hard-halt', 'only some runs'],
  ['lab list runs --night <id> --json', 'runs of a night, with phases, errors and settings'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(`List ${topics.slice(0, -1).join(', ')} or ${topics.at(-1) ?? ''}.`)
    .argument('[topic]', 'what to list (default: stacks, scenarios and providers)')
    .argument('[stack]', 'same as --stack')
    .addOption(new Option('--stack <name>', 'stack whose settings or runs are listed').env('LAB_STACK'))
    .option('--scenario <name>', 'only runs of this scenario')
    .option('--night <id>', 'only runs of this night')
    .option('--rebuild', 'rebuild the index of the runs first')
    .addOption(outOption)
    .action(async (topic, stackArg, _options, command) => {
      const options = command.optsWithGlobals();
      const wanted: readonly Topic[] =
        topic === undefined ? ['stacks', 'scenarios', 'providers'] : [choiceOf(topics, topic, 'cannot list')];
      if (stackArg !== undefined && topic !== 'settings' && topic !== 'runs')
        throw new UsageError(
          `unexpected argument ${inQuotes(stackArg)}`,
          `'lab list ${topic ?? ''}' lists all of them`,
        );
      // LAB_STACK is a default for commands; it does not filter the list of runs.
      const named = stackArg ?? (command.getOptionValueSource('stack') === 'cli' ? options.stack : undefined);
      const isOwn = topic === 'runs' && named !== undefined && isPath(named);
      const ownStack = isOwn ? (await loadStack(context, named)).name : undefined;
      const { scenario, night } = options;
      if (topic !== 'runs' && (scenario !== undefined || night !== undefined || options.rebuild === true))
        throw new UsageError(
          '--scenario, --night and --rebuild only work with runs',
          "use them with 'lab list runs'",
        );
      const asked: ListRequest = {
        stack: stackArg ?? options.stack,
        results: resolve(context.cwd, options.out),
        filter: { stack: ownStack ?? named, scenario, night },
        ownStack,
        rebuild: options.rebuild === true,
      };
      const lists: [Topic, Listing][] = [];
      for (const each of wanted) lists.push([each, await listingOf(each, context, asked)]);
      const all = Object.fromEntries(lists.map(([name, { data }]) => [name, data]));
      const text = lists.map(([name, { rows }]) => renderTable(name, rows, lists.length > 1)).join('\n\n');
      printResult(context, options, topic === undefined ? all : all[topic], text);
    });
}

interface ListRequest {
  stack: string | undefined;
  results: string;
  /** Selects the runs; an undefined value matches every run. */
  filter: Record<'stack' | 'scenario' | 'night', string | undefined>;
  /** The stack's name, if the user gave a path instead of a name. */
  ownStack: string | undefined;
  rebuild: boolean;
}

async function listingOf(topic: Topic, context: CliContext, asked: ListRequest): Promise<Listing> {
  const plain = (rows: readonly Row[]): Listing => ({ data: rows, rows });
  switch (topic) {
    case 'stacks':
      return await stackListing(context, asked);
    case 'runs':
      return await runListing(context, asked);
    case 'faults': {
      const { namedFaults } = await import('../../faults/parts/catalogue.ts');
      return {
        data: namedFaults.map(({ name, summary, options }) => ({ name, summary, options })),
        rows: namedFaults.flatMap(faultRows),
      };
    }
    case 'scenarios': {
      const { scenarios } = await import('../registry/scenarios.ts');
      return plain(scenarios.map(({ name, title, question, needs }) => ({ name, title, question, needs })));
    }
    case 'providers': {
      const { providers } = await import('../registry/providers.ts');
      return plain(
        providers.map(({ name, title }) => ({ name, title, capabilities: [...providerCapabilities[name]] })),
      );
    }
    case 'settings':
      return settingListing(await loadStack(context, asked.stack));
    case 'labs': {
      const labs = await (await import('../labs/known-labs.ts')).listLabs(labsHome(context.cwd));
      return plain(
        labs.map(({ description: { name, stack, edition }, state }) => ({ name, stack, edition, state })),
      );
    }
  }
}

function faultRows({ name, summary, options }: NamedFault): Row[] {
  return [
    { fault: name, option: '', description: summary },
    ...Object.entries(options).map(([key, description]) => ({ fault: '', option: `${key}=`, description })),
  ];
}

/** The table has a column of defaults for each edition, or a single one. JSON always has both editions. */
function settingListing(stack: Stack): Listing {
  const listed = stack.settings.filter(({ isOptional, defaults }) => !isOptional || defaults.current !== '');
  const data = [...listed, ...applicationSettings].map((setting) => ({
    name: setting.name,
    unit: setting.unit ?? '',
    current: setting.defaults.current,
    period: periodDefault(setting),
    description: setting.description,
  }));
  if (stack.period !== undefined) return { data, rows: data };
  const rows = data.map(({ name, unit, current, description }) => ({
    name,
    unit,
    default: current,
    description,
  }));
  return { data, rows };
}

/** All stacks with their latest results; records that cannot be read are reported on stderr. */
/** The store is imported only if it is needed, because it brings the migrations of all records. */
async function storeIn(results: string): Promise<Store> {
  const { openStore } = await import('../../store/open-store.ts');
  return openStore(results);
}

async function stackListing(context: CliContext, { results }: ListRequest): Promise<Listing> {
  const { runs, unreadable } = existsSync(results)
    ? await (await storeIn(results)).read()
    : { runs: [], unreadable: [] };
  for (const { run, problem } of unreadable)
    printNote(context, `note: skipped ${run}, whose record cannot be read: ${problem}`);
  const data = stacks.map((stack) => stackRuns(stack, runs));
  return { data, rows: data.map(stackRow) };
}

/**
 * Lists the runs that match the filter, then all unreadable runs, which cannot be filtered.
 * @throws UsageError if a filter has a name that is not built in and occurs in no run
 */
async function runListing(
  context: CliContext,
  { results, filter, ownStack, rebuild }: ListRequest,
): Promise<Listing> {
  const store = await storeIn(results);
  const { runs, unreadable, notes } = rebuild ? await store.rebuild() : await store.read();
  for (const note of notes) printNote(context, `note: ${note}`);
  const { scenarios } = await import('../registry/scenarios.ts');
  const known = {
    stack: stacks.map(({ name }) => name).concat(ownStack ?? []),
    scenario: scenarios.map(({ name }) => name),
    night: [],
  };
  const keys = ['stack', 'scenario', 'night'] as const;
  for (const key of keys)
    ensureKnown(key, filter[key], [...known[key], ...runs.flatMap((run) => run[key] ?? [])]);
  const wanted = runs.filter((run) => keys.every((key) => (filter[key] ?? run[key]) === run[key]));
  const failures = unreadable.map(({ run, problem }) => ({ run, verdict: 'unreadable', problem }));
  return {
    data: [...wanted, ...failures.map(({ run, ...rest }) => ({ id: run, ...rest }))],
    rows: [...wanted.map(runRow), ...failures],
  };
}

function ensureKnown(what: string, name: string | undefined, known: readonly string[]): void {
  if (name === undefined) return;
  const hint = `none of the recorded runs belongs to a ${what}`;
  if (known.length === 0) throw new UsageError(`unknown ${what} ${inQuotes(name)}`, hint);
  choiceOf([...new Set(known)].sort(), name, `unknown ${what}`);
}

function runRow(run: RunSummary): Row {
  return {
    run: run.id,
    stack: run.stack,
    scenario: run.scenario,
    verdict: run.verdict,
    stall: longestStallOf(run),
    when: `${run.startedAt.slice(0, 10)} ${run.startedAt.slice(11, 16)}`,
    night: run.night ?? '-',
  };
}

async function loadStack(context: CliContext, asked: string | undefined): Promise<Stack> {
  const { stackFrom } = await import('../load/own-stack.ts');
  if (asked !== undefined) return (await stackFrom(asked, context)).stack;
  const { configFile, readConfig } = await import('../labs/config.ts');
  const { stack } = await readConfig(context.cwd);
  if (stack !== undefined) return (await stackFrom(stack, context, configFile)).stack;
  throw new UsageError(
    'no stack given',
    "e.g. 'lab list settings heartbeat-sarge'; 'lab list stacks' lists all",
  );
}

function renderTable(topic: Topic, rows: readonly Row[], titled: boolean): string {
  if (rows.length === 0) return `no ${topic}`;
  const hidden = topic === 'scenarios' ? ['title'] : [];
  const keys = new Set(rows.flatMap((row) => Object.keys(row)));
  const columns = [...keys].filter((column) => !hidden.includes(column));
  const body = table([columns, ...rows.map((row) => columns.map((column) => cell(row[column])))]);
  return titled ? `${topic.toUpperCase()}\n${body}` : body;
}

/** Only the first edition can run. --json has all of them, and the article. */
function stackRow({ name, title, editions: [current] }: StackRuns): Row {
  return { name, title, 'latest results': current && describeRuns(current) };
}

function cell(value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

export type StackRuns = ReturnType<typeof stackRuns>;

/**
 * Returns the latest passed and the latest failed run of each edition. `runs` must be sorted oldest first.
 */
export function stackRuns(stack: Stack, runs: readonly RunSummary[]) {
  const { name, title, period } = stack;
  const editions = editionsOf(stack).map(({ edition, blueprint }) => {
    const editionRuns = runs.filter((run) => run.stack === name && run.edition === edition);
    const newestPass = newest(editionRuns, 'pass');
    const newestFail = newest(editionRuns, 'fail');
    const ran = newestPass !== null || newestFail !== null;
    return { edition, platform: blueprint.platform().name, ran, newestPass, newestFail };
  });
  return { name, title, article: period?.article ?? null, editions };
}

function newest(runs: readonly RunSummary[], verdict: RunSummary['verdict']) {
  const latest = runs.findLast((run) => run.verdict === verdict);
  if (latest === undefined) return null;
  const { id, scenario, provider, startedAt } = latest;
  return { run: id, scenario, provider, startedAt };
}

/** Returns e.g. `hard-halt passed 2026-11-21; link-flap failed 2026-11-20`. */
export function describeRuns(runs: StackRuns['editions'][number]): string {
  const { ran, newestPass, newestFail } = runs;
  if (!ran) return 'none yet';
  const describe = (run: ReturnType<typeof newest>, how: string): string[] =>
    run === null ? [] : [`${run.scenario} ${how} ${run.startedAt.slice(0, 10)}`];
  return [...describe(newestPass, 'passed'), ...describe(newestFail, 'failed')].join('; ');
}
