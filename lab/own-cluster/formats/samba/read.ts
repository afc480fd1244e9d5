// Source: smb.conf(5).
import {
  continuedLinesOf,
  isOff,
  isOn,
  joinedLine,
  optionOf,
  valueOf,
  type Line,
  type Option,
} from '../../source.ts';
import { unquoted, type FlushOption, type ServiceFormat } from '../service-format.ts';

const flushOptions: readonly FlushOption[] = [
  {
    name: 'strict sync',
    safe: /^(?:yes|true|on|1)$/i,
    lazy: /^(?:no|false|off|0)$/i,
    advised: 'yes',
    harm: "Samba ignores a client's request to flush. If the server crashes, writes are lost that it has confirmed as stored.",
  },
];

/** Samba ignores case and spaces in names. For each name and synonym, this has the name that lab uses. */
const names = new Map([
  ['path', 'path'],
  ['directory', 'path'],
  ['readonly', 'read only'],
  ['writable', 'writable'],
  ['writeable', 'writable'],
  ['writeok', 'writable'],
  ['writelist', 'write list'],
  ['printable', 'printable'],
  ['printok', 'printable'],
  ['copy', 'copy'],
  ['strictsync', 'strict sync'],
  ['include', 'include'],
  ['configfile', 'include'],
]);

function optionIn({ text, at }: Line): Option[] {
  const heading = /^\[(.*?)\]/.exec(text)?.[1];
  if (heading !== undefined) return [{ name: 'section', value: heading.trim().toLowerCase(), at }];
  const [, written = '', value = ''] = /^([^=]+)=(.*)$/.exec(text) ?? [];
  const key = written.replace(/\s/g, '').toLowerCase();
  const usesRegistry =
    key === 'registryshares' ? isOn(value.trim()) : key === 'configbackend' && /registry/i.test(value);
  if (usesRegistry) return [{ name: 'include', value: 'registry', at }];
  const name = names.get(key);
  return name === undefined ? [] : [{ name, value: unquoted(value.trim()), at }];
}

/** Returns the options of each section. A section that is opened again continues. */
function sectionsOf(options: readonly Option[]): Map<string, Option[]> {
  let section = 'global';
  return Map.groupBy(options, ({ name, value }) => {
    if (name === 'section') section = value;
    return section;
  });
}

/** Returns the options of each share to which clients can write, after those that it inherits. */
function writableShares(options: readonly Option[]): Map<string, readonly Option[]> {
  const sections = sectionsOf(options);
  const shares = [...sections]
    .filter(([name]) => !['global', 'printers', 'print$'].includes(name))
    .map(([name, own]) => {
      const copied = sections.get(valueOf(own, 'copy')?.toLowerCase() ?? '') ?? [];
      return [name, [...(sections.get('global') ?? []), ...copied, ...own]] as const;
    });
  return new Map(shares.filter(([, all]) => isWritable(all)));
}

function isWritable(share: readonly Option[]): boolean {
  if (isOn(valueOf(share, 'printable'))) return false;
  const access = optionOf(share, 'read only', 'writable');
  const isOpen = access?.name === 'writable' ? isOn(access.value) : isOff(access?.value);
  return isOpen || Boolean(valueOf(share, 'write list'));
}

function foldersOf(options: readonly Option[]): Option[] {
  const shares = writableShares(options);
  const paths = [...shares.values()].flatMap((share) => optionOf(share, 'path') ?? []);
  // A variable such as %U stands for any folder.
  return paths.map((path) => ({ ...path, value: path.value.replace(/\/[^/]*%.*/, '') }));
}

export const sambaFormat: ServiceFormat = {
  service: 'samba',
  software: 'Samba',
  owns: (path, text) =>
    /\/smb[^/]*\.conf(?:\.[\w-]+)?$|\/samba\/.*\.conf$/.test(path) ||
    /^[ \t]*(?:workgroup|writ(?:e?able|e list)|browse?able|guest ok)[ \t]*=/im.test(text),
  mainFile: /\/smb\.conf$/,
  includedFile: /\.conf$/,
  parse: (lines) =>
    continuedLinesOf(lines, (line) => (/^\s*[#;]/.test(line) ? '' : line))
      .map(joinedLine)
      .flatMap(optionIn),
  parseArguments: () => [],
  flushOptions,
  folderOptions: [],
  fileOptions: [],
  foldersOf,
  flushValuesOf: (options, name) => {
    const shares = [...writableShares(options).values()];
    return (shares.length > 0 ? shares : [options]).flatMap((share) => optionOf(share, name) ?? []);
  },
  // Packages come with the share homes, so it counts only if it is the only one.
  defaultFolderOf: (options) =>
    foldersOf(options).length === 0 && writableShares(options).has('homes') ? '/home' : undefined,
};
