import { Option } from '@commander-js/extra-typings';
import { resolve } from 'node:path';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { providerCapabilities } from '../../provider.ts';
import type { AnyStack } from '../../stack.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import type { NamedFault } from '../../faults/parts/catalogue.ts';
import { choiceOf, outOption } from '../options.ts';
import { printResult, table } from '../output.ts';
import type { ListRequest, Listing, Row } from '../lists/listing.ts';
import { isPath } from '../load/is-path.ts';

export const topics = ['stacks', 'scenarios', 'faults', 'settings', 'providers', 'labs', 'runs'] as const;
type Topic = (typeof topics)[number];
const topicsOfStack: readonly Topic[] = ['scenarios', 'settings', 'runs'];

export const examples: Examples = [
  ['lab list', 'stacks, scenarios and providers'],
  ['lab list scenarios --stack heartbeat-sarge', 'scenarios that apply to a stack'],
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
    .addOption(
      new Option('--stack <name>', 'stack whose scenarios, settings or runs are listed').env('LAB_STACK'),
    )
    .option('--scenario <name>', 'only runs of this scenario')
    .option('--night <id>', 'only runs of this night')
    .option('--rebuild', 'rebuild the index first, and judge all older runs again')
    .addOption(outOption)
    .action(async (topic, stackArg, _options, command) => {
      const options = command.optsWithGlobals();
      const wanted: readonly Topic[] =
        topic === undefined ? ['stacks', 'scenarios', 'providers'] : [choiceOf(topics, topic, 'cannot list')];
      // LAB_STACK is a default for commands; it does not filter a list.
      const named = stackArg ?? (command.getOptionValueSource('stack') === 'cli' ? options.stack : undefined);
      if (stackArg !== undefined && !wanted.some((each) => topicsOfStack.includes(each)))
        throw new UsageError(
          `unexpected argument ${inQuotes(stackArg)}`,
          `'lab list ${topic ?? ''}' lists all of them`,
        );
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
        isJson: options.json === true,
      };
      const lists: [Topic, Listing][] = [];
      for (const each of wanted) lists.push([each, await listingOf(each, context, asked)]);
      const all = Object.fromEntries(lists.map(([name, { data }]) => [name, data]));
      const text = lists.map(([name, { rows }]) => renderTable(name, rows, lists.length > 1)).join('\n\n');
      printResult(context, options, topic === undefined ? all : all[topic], text);
    });
}

/** Each topic imports only what it lists, so that the command starts fast. */
async function listingOf(topic: Topic, context: CliContext, asked: ListRequest): Promise<Listing> {
  const plain = (rows: readonly Row[]): Listing => ({ data: rows, rows });
  switch (topic) {
    case 'stacks': {
      const { stackListing } = await import('../lists/stacks.ts');
      return await stackListing(context, asked);
    }
    case 'runs': {
      const { runListing } = await import('../lists/runs.ts');
      return await runListing(context, asked);
    }
    case 'faults': {
      const { namedFaults } = await import('../../faults/parts/catalogue.ts');
      return {
        data: namedFaults.map(({ name, summary, options }) => ({ name, summary, options })),
        rows: namedFaults.flatMap(faultRows),
      };
    }
    case 'scenarios': {
      const { stack } = asked.filter;
      const scenarios =
        stack === undefined
          ? (await import('../registry/scenarios.ts')).scenarios
          : await (await import('../lists/scenarios.ts')).scenariosFor(context, stack);
      return plain(scenarios.map(({ name, title, question, needs }) => ({ name, title, question, needs })));
    }
    case 'providers': {
      const { providers } = await import('../registry/providers.ts');
      return plain(
        providers.map(({ name, title }) => ({ name, title, capabilities: [...providerCapabilities[name]] })),
      );
    }
    case 'settings': {
      const { settingListing } = await import('../lists/settings.ts');
      return settingListing(await loadStack(context, asked.stack));
    }
    case 'labs': {
      const { listLabs } = await import('../labs/known-labs.ts');
      const { labsHome } = await import('../../run/cluster/lab-folder.ts');
      const labs = await listLabs(labsHome(context.cwd));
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

async function loadStack(context: CliContext, asked: string | undefined): Promise<AnyStack> {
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

function cell(value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}
