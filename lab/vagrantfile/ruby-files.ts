import { fenceDevice } from '../machines/fabric/fencing.ts';
import { guestProgram } from '../util/programs/guest-program.ts';
import { indented, rubyString, rubyText } from './ruby.ts';

/** The Vagrantfile, or a file beside it. */
export interface VagrantFolderFile {
  /** Relative to the folder. */
  path: string;
  text: string;
}

/** A Vagrantfile without the files of lib/ and scripts/ that it uses. */
export interface Draft {
  /** Comments at its top. */
  heading: readonly string[];
  /** `Vagrant.configure` and its block. */
  body: readonly string[];
  /** Generated files, by their paths. */
  generated?: Readonly<Record<string, string>>;
  /** Additional files in lib/ to load, without the extension. */
  requires?: readonly string[];
}

/** In a single-file Vagrantfile, this line introduces the helper code and scripts. */
const machineryHeading = '# The rest is machinery. "lab vagrantfile --out" writes it to files of its own.';

/** Returns the Vagrantfile, followed by its files in lib/ and scripts/. */
export function asFolder(draft: Draft): VagrantFolderFile[] {
  const requires = librariesOf(draft).map((name) => `require_relative "lib/${name}"`);
  const lines = [...draft.heading, ...(requires.length === 0 ? [] : ['', ...requires]), '', ...draft.body];
  return [{ path: 'Vagrantfile', text: `${lines.join('\n')}\n` }, ...filesOf(draft)];
}

/**
 * Returns everything as a single Vagrantfile. The helper code can come last, because Vagrant runs the
 * `configure` block later.
 */
export function asOneFile(draft: Draft): string {
  const files = filesOf(draft);
  const libraries = files
    .filter(({ path }) => path.startsWith('lib/'))
    .flatMap(({ text }) => ['', text.replace(/^require_relative .*\n/gm, '').trim()]);
  const scripts = files
    .filter(({ path }) => path.startsWith('scripts/'))
    .flatMap(({ path, text }) => {
      const { opening, following } = rubyText(text);
      return [`SCRIPTS[${rubyString(path.slice('scripts/'.length))}] = ${opening}`, ...following];
    });
  const lines = [
    ...[...draft.heading, '', ...draft.body],
    ...(files.length === 0 ? [] : ['', machineryHeading, ...libraries]),
    ...(scripts.length === 0 ? [] : ['', 'module Lab', ...indented(['SCRIPTS = {}', ...scripts]), 'end']),
  ];
  return `${lines.join('\n')}\n`;
}

/** Returns a file that is the same for all clusters, e.g. `lib/host.rb`. */
export function fixedFile(path: string): string {
  // Ruby's own __dir__ looks like a placeholder of guestProgram, so it is replaced with itself.
  return guestProgram(new URL(path, import.meta.url), { dir: '__dir__', device: fenceDevice });
}

const libraries = {
  BaseBox: 'base_box',
  Cluster: 'cluster',
  Host: 'host',
  VirtualboxDisks: 'virtualbox_disks',
};

function librariesOf({ body, requires = [] }: Draft): string[] {
  const used = Object.entries(libraries).filter(([name]) =>
    body.some((line) => line.includes(`Lab::${name}.`)),
  );
  return [...used.map(([, file]) => file), ...requires];
}

/** Returns the files in lib/ and scripts/ that a draft needs, dependencies first. */
function filesOf(draft: Draft): VagrantFolderFile[] {
  const files = new Map<string, string>();
  const add = (path: string): void => {
    if (files.has(path)) return;
    const text = draft.generated?.[path] ?? fixedFile(path);
    for (const [, name = ''] of text.matchAll(/^require_relative "(\w+)"$/gm)) add(`lib/${name}.rb`);
    files.set(path, text);
  };
  for (const name of librariesOf(draft)) add(`lib/${name}.rb`);
  if (files.has('lib/first_boot.rb')) add('scripts/first-boot.sh');
  const textByPath = { ...Object.fromEntries(files), ...draft.generated };
  return Object.entries(textByPath).map(([path, text]) => ({ path, text }));
}
