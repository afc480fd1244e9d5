import type { Mention, ReadService } from '../model/service-file.ts';
import type { Line } from '../source.ts';
import { mysqlFormat } from './mysql/read.ts';
import { postgresqlFormat } from './postgresql/read.ts';
import { sambaFormat } from './samba/read.ts';
import type { ServiceFormat } from './service-format.ts';

export const formatOfService: Readonly<Record<ReadService, ServiceFormat>> = {
  mariadb: mysqlFormat,
  postgresql: postgresqlFormat,
  samba: sambaFormat,
};

export const serviceFormats = Object.values(formatOfService);

const searches = serviceFormats.flatMap(({ service, flushOptions, folderOptions, fileOptions }) =>
  [...flushOptions.map(({ name }) => name), ...folderOptions, ...fileOptions].map((name) => {
    const spellings = name.replace(/[_ ]/g, '[-_ ]?');
    // Between the name and the value may be what SQL, JSON, YAML or a table of values has there.
    const separator = String.raw`["']?[\s=:|]{1,80}(?:to |\{\s*"Value"\s*:\s*)?\\?["']?`;
    const pattern = new RegExp(String.raw`(?<![a-z\d])${spellings}${separator}(\w+|\/[\w/.@+-]*|[{$])`, 'gi');
    return { service, name, pattern };
  }),
);

/**
 * Finds the options of these formats in a line of any syntax, such as a command, a unit or a task of Ansible.
 * The value of a variable is `$`.
 */
export function mentionsIn({ text, at }: Line): Mention[] {
  return searches.flatMap(({ service, name, pattern }) =>
    [...text.matchAll(pattern)].map(([, value = '']) => ({
      service,
      name,
      value: value.replace(/^[${].*/, '$'),
      at,
    })),
  );
}
