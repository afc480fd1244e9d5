// Source: MariaDB, "Configuring MariaDB with Option Files"; MySQL, "Using Option Files".
import { optionOf, uncommented, type Line, type Option } from '../../source.ts';
import { argumentWords, unquoted, type FlushOption, type ServiceFormat } from '../service-format.ts';

const flushOptions: readonly FlushOption[] = [
  {
    name: 'innodb_flush_log_at_trx_commit',
    safe: /^[13]$/,
    lazy: /^[02]$/,
    advised: '1',
    harm: 'InnoDB confirms a commit before it is on the disk. If the server crashes, the last commits are lost.',
  },
  {
    name: 'innodb_flush_method',
    safe: /^(?:fsync|fdatasync|O_DSYNC|O_DIRECT|O_DIRECT_NO_FSYNC)$/i,
    lazy: /^(?:nosync|littlesync)$/i,
    advised: 'fsync',
    harm: 'InnoDB does not flush all of its files. If the server crashes, commits can be lost.',
  },
  {
    name: 'innodb_doublewrite',
    safe: /^(?:1|on|true|fast|detect_and_recover)$/i,
    lazy: /^(?:0|off|false|detect_only)$/i,
    advised: 'ON',
    harm: 'Unless the storage writes whole pages atomically, a crash can leave pages that InnoDB cannot repair.',
    isConditional: true,
  },
  {
    name: 'sync_binlog',
    safe: /^1$/,
    lazy: /^(?:0|[2-9]|\d{2,})$/,
    advised: '1',
    harm: 'Unless the binary log is off, the recovery from a crash can roll back commits that are missing from it.',
    isConditional: true,
  },
  {
    name: 'default_storage_engine',
    safe: /^InnoDB$/i,
    lazy: /^(?:MyISAM|MEMORY)$/i,
    advised: 'InnoDB',
    harm: 'Unless the tables name another engine, their last writes do not survive a crash.',
    isConditional: true,
  },
];

const folderOptions = [
  'datadir',
  'innodb_data_home_dir',
  'innodb_log_group_home_dir',
  'innodb_undo_directory',
];
const fileOptions = ['defaults_file', 'defaults_extra_file'];
const known = [...flushOptions.map(({ name }) => name), ...folderOptions, ...fileOptions];

/** The sections that every server reads. Those for one release or one instance may or may not apply. */
const serverSection = /^(?:mysqld|server|mariadbd?|galera|client-server)$/;

function optionIn({ text, at }: Line): Option[] {
  const [, written = '', value = 'ON'] = /^([\w-]+)\s*(?:=\s*(.*))?$/.exec(text) ?? [];
  const name = written.replaceAll('-', '_').replace(/^loose_/, '');
  const [, negated] = /^(?:skip|disable)_(.*)/.exec(name) ?? [];
  if (!known.includes(negated ?? name)) return [];
  return [{ name: negated ?? name, value: negated === undefined ? unquoted(value) : 'OFF', at }];
}

function parse(lines: readonly Line[]): Option[] {
  let section = '';
  return lines.flatMap(({ text: whole, at }): Option[] => {
    const text = uncommented(whole).trim();
    const [, directive, path] = /^!(include|includedir)\s+(.+)/.exec(text) ?? [];
    if (path !== undefined)
      return [{ name: directive === 'include' ? 'include' : 'include_dir', value: path, at }];
    const heading = /^\[(.*)\]/.exec(text)?.[1]?.trim().toLowerCase();
    section = heading ?? section;
    if (!serverSection.test(section)) return [];
    if (heading === undefined) return optionIn({ text, at });
    return heading === 'client-server' ? [] : [{ name: 'section', value: heading, at }];
  });
}

export const mysqlFormat: ServiceFormat = {
  service: 'mariadb',
  software: 'MySQL or MariaDB',
  owns: (path, text) =>
    (/\.cnf$/.test(path) && /my|mariadb|server/.test(path)) || /^[ \t]*\[(?:mysqld|mariadbd?)\]/m.test(text),
  mainFile: /\/(?:my|mariadb)\.cnf$|\/etc\/mysql\/mysql\.cnf$/,
  includedFile: /\.cnf$/,
  parse,
  parseArguments: ({ text, at }) =>
    argumentWords(text).flatMap((word) =>
      word.startsWith('--') ? optionIn({ text: word.slice(2), at }) : [],
    ),
  flushOptions,
  folderOptions,
  fileOptions,
  foldersOf: (options) => folderOptions.flatMap((name) => optionOf(options, name) ?? []),
  defaultFolderOf: (options) =>
    optionOf(options, 'section') && !optionOf(options, 'datadir') ? '/var/lib/mysql' : undefined,
};
