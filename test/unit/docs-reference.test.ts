import { expect } from 'chai';
import { labJsonSchema } from '../../lab/cli/labs/config.ts';
import { createProgram } from '../../lab/cli/program.ts';
import { scenarios } from '../../lab/cli/registry/scenarios.ts';
import { knownCommands } from '../../lab/cli/load-commands.ts';
import { namedFaults } from '../../lab/faults/parts/catalogue.ts';
import { phases } from '../../lab/results/phases.ts';
import { inFolder, runLab } from './cli/run-lab.ts';
import { applicationSettings } from '../../lab/stack/application-settings.ts';
import { expectGeneratedPage } from './generated-page.ts';

interface Setting {
  name: string;
  unit: string;
  current: unknown;
  description: string;
}

const escaped = (text: string): string => text.replaceAll(/[*_<[\\]/g, '\\$&');

function settingLine({ name, unit, current, description }: Setting): string {
  const value = typeof current === 'boolean' ? (current ? 'on' : 'off') : String(current);
  return `- \`${name}=${value}\`${unit === '' ? '' : ` (${unit})`}: ${escaped(description)}`;
}

const table = (...[head = [], ...rows]: string[][]): string =>
  [head, head.map(() => '-'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

interface Key {
  description?: string;
  enum?: unknown[];
  properties?: Record<string, Key>;
  additionalProperties?: Key | false;
}

/** Returns a line for each key of a JSON schema, with the keys inside it indented. */
function keyLines({ properties = {}, additionalProperties }: Key): string[] {
  return [
    ...Object.entries(properties).flatMap(([name, key]) => [
      `- \`${name}\`${key.enum ? ` (${key.enum.join(', ')})` : ''}${key.description ? `: ${escaped(key.description)}` : ''}`,
      ...keyLines(key).map((line) => `  ${line}`),
    ]),
    ...(additionalProperties ? keyLines(additionalProperties) : []),
  ];
}

/** Returns the parts of the page, from what lab itself prints. */
async function reference(cwd: string): Promise<string[]> {
  const printed = async (...words: string[]): Promise<string> => (await runLab(cwd, words)).stdout.trimEnd();
  const parts = [
    '## Commands',
    table(
      ['option of every command', 'effect'],
      ...createProgram().options.map(({ flags, description }) => [`\`${flags}\``, escaped(description)]),
    ),
  ];
  for (const { name } of knownCommands)
    parts.push(`### lab ${name}`, `\`\`\`text\n${await printed(name, '--help')}\n\`\`\``);
  parts.push(
    '## Scenarios',
    table(
      ['scenario', 'what happens'],
      ...scenarios.map(({ name, title }) => [`\`${name}\``, escaped(title)]),
    ),
    '## Faults',
    namedFaults
      .flatMap(({ name, summary, proof, options }) => [
        `- \`${name}\`: ${summary}. Proof: ${proof}.`,
        ...Object.entries(options).map(([option, text]) => `  - \`${option}\`: ${text}`),
      ])
      .join('\n'),
    '## Findings',
    '[Findings](findings.md) explains everything that `lab audit` reports.',
    '## Phases',
    'The parts of a stall, and of a wait for a lock. Records have the name, reports the label.',
    table(
      ['name', 'label', 'ends when'],
      ...Object.entries(phases).map(([name, { label, endsWhen }]) => [`\`${name}\``, label, endsWhen]),
    ),
    '## lab.yaml',
    keyLines(labJsonSchema() as Key).join('\n'),
    '## Settings',
    'Each has its default here. Change it with `--set`, or in [`lab.yaml`](command-line.md#settings). "The article" is the ' +
      'how-to article that [the stack](../guides/stacks.md) follows.',
  );
  for (const { name } of JSON.parse(await printed('list', 'stacks', '--json')) as { name: string }[]) {
    const settings = JSON.parse(await printed('list', 'settings', '--stack', name, '--json')) as Setting[];
    const own = settings.filter((each) => applicationSettings.every((common) => common.name !== each.name));
    parts.push(
      `### ${name}`,
      `See [its description](../guides/stacks.md#${name}).`,
      own.map(settingLine).join('\n'),
    );
  }
  return [
    ...parts,
    '### Own client and load',
    'Every stack has these; see [Your own client, and load](../guides/own-client.md).',
    applicationSettings.map(({ name, description }) => `- \`${name}\`: ${escaped(description)}`).join('\n'),
  ];
}

describe('docs/reference/commands-and-settings.md', () => {
  it('is what the program says (LAB_UPDATE_GOLDEN=1 writes it)', () =>
    inFolder(async (cwd) => {
      const text = await expectGeneratedPage(
        'reference/commands-and-settings.md',
        'Reference',
        import.meta.filename,
        await reference(cwd),
      );
      expect(text).to.contain('--max-stall <time>').and.contain('`deadtime=10` (s)');
    })).timeout(60_000);
});
