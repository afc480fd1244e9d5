import { existsSync, globSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { labJsonSchema } from '../../lab/cli/labs/config.ts';
import { knownCommands } from '../../lab/cli/load-commands.ts';
import { configFile, logFile, pidFile } from '../../lab/machines/fabric/config.ts';
import { logFileIn } from '../../lab/machines/host/install.ts';
import { nightlyJsonSchema } from '../../lab/campaigns/nightly/config.ts';
import { fabricSockets, machineSockets, nicSocket, nodeFiles } from '../../lab/providers/qemu/paths.ts';
import { messageOf } from '../../lab/util/errors.ts';
import { accepted } from './cli/accepted.ts';
import { formatted } from '../formatted.ts';
import { linkedFiles, linksOutside } from '../markdown-links.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const pages = [
  ...readdirSync(root).filter((name) => name.endsWith('.md')),
  ...globSync(['docs/*.*', 'docs/*/*.md'], { cwd: root }),
];

function read(page: string): string {
  return readFileSync(join(root, page), 'utf8');
}

/** Links to a heading of this page or another one. */
function linkedHeadings(page: string): { file: string; anchor: string }[] {
  return [...read(page).matchAll(/\]\(([^)#\s:]*)#([^)]+)\)/g)].map(([, target = '', anchor = '']) => ({
    file: target === '' ? page : join(dirname(page), target),
    anchor,
  }));
}

/** The anchors that GitHub gives to headings. */
function anchors(markdown: string): string[] {
  return [...markdown.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\- ]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Source files that are named as code, by their path from the root of the project. */
function namedFiles(markdown: string): string[] {
  return [
    ...markdown.matchAll(/`((?:bin|docs|lab|provisioners|reports|scenarios|test)\/[\w./-]+\.\w+)`/g),
  ].map(([, path = '']) => path);
}

/** Functions, variables and fields that are named as code, such as `stackOf`. */
function namedIdentifiers(markdown: string): string[] {
  return [...markdown.matchAll(/`([a-z]+[A-Z]\w*)`/g)].map(([, name = '']) => name);
}

/** Returns every word of the product's TypeScript files and of the rules about imports. */
function wordsOfSources(): Set<string> {
  const files = ['lab', 'provisioners', 'reports', 'scenarios'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => join(folder, path)),
  );
  return new Set([...files, 'test/unit/import-rules.ts'].flatMap((file) => read(file).match(/\w+/g) ?? []));
}

/** The words of commands that are shown: in `code`, or at the beginning of a line of a block. */
function shownCommands(markdown: string): string[][] {
  const blocks = markdown.match(/^```sh\n[^`]*```|^ {4}.*/gm) ?? [];
  const commands = [
    ...markdown.matchAll(/`(?:lab|\.\/bin\/lab\.js) ([a-z][^`]*)`/g),
    ...blocks.join('\n').matchAll(/^ *(?:lab|\.\/bin\/lab\.js) ([a-z].*)/gm),
  ];
  return commands.map(([, command = '']) =>
    (command.replace(/ (?:#|\||&&|>).*/, '').match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) =>
      word.replaceAll(/['"]/g, ''),
    ),
  );
}

/** Commands that lab would refuse, with the reason. A page may leave out arguments and values. */
async function refusedCommands(markdown: string): Promise<string[]> {
  const refused: string[] = [];
  for (const words of shownCommands(markdown))
    await accepted(words).catch((error: unknown) => {
      const reason = messageOf(error);
      if (!/missing|outputHelp/.test(reason)) refused.push(`${words.join(' ')}: ${reason}`);
    });
  return refused;
}

/** Paragraphs that begin like a command or like YAML: a block that has lost its fence. */
function unfenced(markdown: string): string[] {
  return markdown.replace(/^```[^]*?^```/gm, '').match(/(?<=\n\n)(?:lab [a-z].*|[a-z]\w*:$)/gm) ?? [];
}

/** What code calls its files, with the placeholders of the page instead of a lab's names. */
const writtenFiles = [
  ...Object.values(nodeFiles('/state', '<node>')).slice(1),
  ...Object.values(machineSockets('/runtime', '<node>')),
  nicSocket('/runtime', '<node>', '<nic>'),
  fabricSockets('/runtime', '<node>').fence,
  ...[configFile, logFile, pidFile, logFileIn('/cache')],
].map((path) => basename(path));

const nameOfAFile =
  /'([a-z][a-z.-]*\.(?:json|lock|log|html|raw|sock)|complete|dirty|lock|memory|saved|state-folder|vmlinuz|initrd)'/g;

/** File names that the engine's sources hold as literals. */
const literalFiles = [
  ...new Set(
    readdirSync(join(root, 'lab'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .flatMap((path) => [...read(join('lab', path)).matchAll(nameOfAFile)])
      .map(([, name = '']) => name),
  ),
];

/** Files that only lab itself uses. The manual describes the folder in which they are. */
const internalFiles = {
  '.lab/<name>/': ['dirty'],
  'nodes/': ['disk.qcow2', 'saved'],
  'snapshots/': ['complete'],
  'fencing/': ['config.json', 'fencing.log'],
  'images/': ['disk.raw', 'vmlinuz', 'initrd', 'image.json'],
  'bases/': ['memory'],
  'boxes/': ['box.json', 'metadata.json', 'partition.raw'],
  '~/.cache/lab': ['apt.lock'],
  'lab-<uid>/': [
    ...['state-folder', 'fabric.sock', 'fabric.json', 'fabric.pid'],
    ...['qmp', 'switch', 'pid', '<nic>', 'fence'].map((end) => `<node>.${end}`),
  ],
};

function isDescribed(page: string, file: string): boolean {
  const name = Object.entries(internalFiles).find(([, names]) => names.includes(file))?.[0] ?? file;
  return new RegExp(`\`(?:[^\`\\s]*/)?${name.replaceAll('.', '\\.')}\``).test(page);
}

const schemas = { 'lab.schema.json': labJsonSchema, 'nightly.schema.json': nightlyJsonSchema };

describe('the documentation', () => {
  for (const [name, schema] of Object.entries(schemas))
    it(`has the current schema for editors in docs/${name} (LAB_UPDATE_GOLDEN=1 writes it)`, async () => {
      const file = join(root, 'docs', name);
      const text = await formatted(file, JSON.stringify(schema()));
      if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(file, text);
      expect(read(join('docs', name))).to.equal(text);
      expect(schema()).to.have.property('additionalProperties', false);
      expect(schema()).not.to.have.property('required');
    });

  for (const page of pages) {
    it(`links to files that exist in ${page}`, () => {
      const missing = linkedFiles(read(page)).filter(
        (target) => !existsSync(join(root, dirname(page), target)),
      );
      expect(missing).to.deep.equal([]);
    });

    it(`links to headings that exist in ${page}`, () => {
      expect(
        linkedHeadings(page).filter(({ file, anchor }) => !anchors(read(file)).includes(anchor)),
      ).to.deep.equal([]);
    });

    it(`names source files that exist in ${page}`, () => {
      expect(namedFiles(read(page)).filter((path) => !existsSync(join(root, path)))).to.deep.equal([]);
    });

    it(`shows commands that lab accepts in ${page}`, async () => {
      expect(await refusedCommands(read(page))).to.deep.equal([]);
      if (page.endsWith('.md')) expect(unfenced(read(page))).to.deep.equal([]);
    }).timeout(60_000);
  }

  it('shows every command outside the generated reference', () => {
    const guides = pages.filter(
      (page) => page.endsWith('.md') && !page.endsWith('docs/reference/commands-and-settings.md'),
    );
    expect(guides.flatMap((page) => shownCommands(read(page))).map(([verb]) => verb)).to.include.members(
      knownCommands.map((verb) => verb.name),
    );
  });

  it('names only functions and fields that exist in the pages for developers', () => {
    const aboutCode = [
      'CONTRIBUTING.md',
      'docs/guides/own-stack.md',
      ...globSync('docs/dev/*.md', { cwd: root }),
    ];
    const named = aboutCode.flatMap((page) => namedIdentifiers(read(page)));
    const words = wordsOfSources();
    expect(named).to.include('stackOf');
    expect(named.filter((name) => !words.has(name))).to.deep.equal([]);
  });

  it('lists every page in README.md', () => {
    const linked = linkedFiles(read('README.md'));
    const unlisted = pages.filter(
      (page) => page.startsWith('docs') && page.endsWith('.md') && !linked.includes(page),
    );
    expect(unlisted).to.deep.equal([]);
  });

  const files = read('docs/reference/files.md');

  it('describes every file of a running lab', () => {
    expect(writtenFiles).to.have.length.greaterThan(8);
    expect(writtenFiles.filter((file) => !isDescribed(files, file))).to.deep.equal([]);
  });

  it('describes every file that the sources in lab/ name', () => {
    expect(literalFiles).to.include.members(['lab.json', 'record.json', 'state-folder']);
    expect(literalFiles.filter((file) => !isDescribed(files, file))).to.deep.equal([]);
  });
});

describe('the readers of the documentation', () => {
  it('find a link to a file, and leave addresses and anchors alone', () => {
    const text = '[a](gone.md) [b](docs/also-gone.md#part) [c](https://example.org/x.md) [d](#here)';
    expect(linkedFiles(text)).to.deep.equal(['gone.md', 'docs/also-gone.md']);
  });

  it('find a link that leaves the package', () => {
    const text = '[a](b.md) [c](../examples/sbd) [d](../examples/sb) [e](../lab/scenario.ts)';
    expect(linksOutside(['docs/b.md', 'examples/sbd/crm.txt'], 'docs/a.md', text)).to.deep.equal([
      '../examples/sb',
      '../lab/scenario.ts',
    ]);
  });

  it('find code outside a block', () => {
    expect(unfenced('# A\n\nlab up\n\nboxes:\n\n```sh\n\nlab down\n```\n')).to.deep.equal([
      'lab up',
      'boxes:',
    ]);
  });

  it('find the anchor of a heading', () => {
    expect(anchors('# The `lab`\n\n## What is left, where?\n')).to.deep.equal([
      'the-lab',
      'what-is-left-where',
    ]);
  });

  it('find a source file that is named', () => {
    expect(namedFiles('see `lab/gone.ts`, `.lab/<name>/` and `lab/<word>.ts`')).to.deep.equal([
      'lab/gone.ts',
    ]);
  });

  it('find unknown commands and options in code and in blocks, not in prose', async () => {
    const text =
      "`lab explode now`, `lab up` and lab itself\n\n    ./bin/lab.js down --al\n```sh\nlab up a 'b c' # d\n```\n";
    expect(shownCommands(text).at(-1)).to.deep.equal(['up', 'a', 'b c']);
    const refused = (await refusedCommands(text)).map((line) => line.split(':')[0]);
    expect(refused).to.deep.equal(['explode now', 'down --al', 'up a b c']);
  }).timeout(60_000);

  it('tell a described file from one whose name is a part of another', () => {
    expect(isDescribed('| `images/<id>/build.log` |', 'build.log')).to.equal(true);
    expect(isDescribed('| `not-a-lock` |', 'lock')).to.equal(false);
  });
});
