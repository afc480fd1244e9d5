// Source: PostgreSQL, "Setting Parameters" and "Non-Durable Settings".
import { dirname } from 'node:path/posix';
import { optionOf, type Line, type Option } from '../../source.ts';
import { argumentWords, unquoted, type FlushOption, type ServiceFormat } from '../service-format.ts';

// PostgreSQL accepts every unambiguous prefix of a Boolean value.
const on = /^(?:on|1|t|tr|true?|y|yes?)$/i;
const off = /^(?:off?|0|f|fal?|false?|no?)$/i;

const flushOptions: readonly FlushOption[] = [
  {
    name: 'fsync',
    safe: on,
    lazy: off,
    advised: 'on',
    harm: 'PostgreSQL flushes nothing. If the server crashes, commits are lost, and the database can be corrupt.',
  },
  {
    name: 'synchronous_commit',
    safe: /^(?:on|1|true|yes|local|remote_write|remote_apply)$/i,
    lazy: off,
    advised: 'on',
    harm: 'PostgreSQL confirms a commit before it is on the disk. If the server crashes, the last commits are lost.',
  },
  {
    name: 'full_page_writes',
    safe: on,
    lazy: off,
    advised: 'on',
    harm: 'Unless the storage writes whole pages atomically, a crash can leave pages that PostgreSQL cannot repair.',
    isConditional: true,
  },
];

const folderOptions = ['data_directory', 'pgdata'];
const fileOptions = ['config_file'];
const includes = ['include', 'include_if_exists', 'include_dir'];
const known = [...flushOptions.map(({ name }) => name), 'data_directory', ...fileOptions, ...includes];

function optionIn({ text, at }: Line): Option[] {
  const [, written = '', value = ''] = /^\s*([\w-]+)(?:\s*=\s*|\s+|(?='))('[^']*'|[^\s#]+)/.exec(text) ?? [];
  const name = written.toLowerCase().replaceAll('-', '_');
  return known.includes(name) ? [{ name, value: unquoted(value), at }] : [];
}

function parseArguments({ text, at }: Line): Option[] {
  const words = argumentWords(text.replace(/(?<![\w-])(-[cD])\s+/g, '$1'));
  return words.flatMap((word) => {
    if (word === '-F') return { name: 'fsync', value: 'off', at };
    if (word.startsWith('-D')) return { name: 'pgdata', value: word.slice(2), at };
    return /^-[c-]/.test(word) ? optionIn({ text: word.slice(2), at }) : [];
  });
}

/** data_directory overrides the folder with which the server is started. */
const folderOf = (options: readonly Option[]): Option | undefined =>
  optionOf(options, 'data_directory') ?? optionOf(options, 'pgdata');

export const postgresqlFormat: ServiceFormat = {
  service: 'postgresql',
  software: 'PostgreSQL',
  owns: (path, text) =>
    /\/postgresql[^/]*\.conf(?:\.[\w-]+)?$/.test(path) ||
    /^[ \t]*(?:data_directory|listen_addresses|shared_buffers|wal_level|synchronous_commit)[ \t]*=/m.test(
      text,
    ),
  mainFile: /\/postgresql\.conf$/,
  lastFile: 'postgresql.auto.conf',
  includedFile: /\.conf$/,
  parse: (lines) => lines.flatMap(optionIn),
  parseArguments,
  flushOptions,
  folderOptions,
  fileOptions,
  foldersOf: (options) => [folderOf(options) ?? []].flat(),
  // Outside of /etc, the configuration lies in the data folder.
  defaultFolderOf: (options, path) =>
    folderOf(options) === undefined && /^\/(?:var|srv)\//.test(path) ? dirname(path) : undefined,
};
