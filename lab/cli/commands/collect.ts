import { existsSync } from 'node:fs';
import { mkdtempDisposable, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { findProgram } from '../../machines/host/programs.ts';
import { compareSecrets } from '../../own-cluster/input/compare-secrets.ts';
import { folderOfServer, readServer, type ServerFile } from '../../own-cluster/input/read-server.ts';
import { placeText } from '../../own-cluster/source.ts';
import { HostError, UsageError, hostFailure } from '../../util/errors.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { printResult } from '../output.ts';
import { writeFiles } from '../../util/files/files.ts';

export const examples: Examples = [
  ['lab collect root@nfs1 root@nfs2', 'then: lab audit ./my-cluster'],
  ['lab collect db1 db2 --sudo --out orders', 'as an ordinary user'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Copy the configuration of your cluster from its servers, with your own ssh. It changes nothing there, and replaces the passwords and keys that it recognises.',
    )
    .argument('<host...>', 'the servers, as host or user@host')
    .option('--out <dir>', 'new folder for the files', 'my-cluster')
    .option('--sudo', 'read the files with sudo, which must not ask for a password')
    .action(async (hosts, _options, command) => {
      const options = command.optsWithGlobals();
      const { out, sudo = false } = options;
      const folder = resolve(context.cwd, out);
      if (new Set(hosts.map(folderOfServer)).size < hosts.length)
        throw new UsageError(`a server is named twice: ${hosts.join(' ')}`, 'name each server once');
      if (existsSync(folder))
        throw new UsageError(`${out} exists`, 'remove it, or name another folder with --out');
      const env = { PATH: context.env['PATH'] ?? '' };
      if (process.platform !== 'win32' && findProgram('ssh', env.PATH) === undefined)
        throw new HostError('ssh is not installed', "install it with 'apt-get install openssh-client'");
      const servers = new Map<string, ServerFile[]>();
      // Read the servers one at a time, because ssh may ask for a password.
      for (const host of hosts)
        servers.set(folderOfServer(host), await readServer(host, { sudo, env, signal: context.signal }));
      await write(folder, servers);
      const written = [...servers].map(([server, files]) => ({
        server,
        files: files.map(({ path }) => path),
        replaced: files.flatMap(({ path, replaced }) => replaced.map((line) => ({ file: path, line }))),
      }));
      const places = written.flatMap(({ server, replaced }) =>
        replaced.map((at) => `  ${server}/${placeText(at)}`),
      );
      const compared = compareSecrets(servers).map((secret) => ({
        ...secret,
        files: [...new Set(secret.places.map(({ server, at }) => `${server}/${at.file}`))],
      }));
      const secrets = {
        differentSecrets: compared.flatMap(({ name, files, differs }) => (differs ? { name, files } : [])),
        uncomparedSecrets: compared.flatMap(({ name, files, notFoundOn }) =>
          notFoundOn.length > 0 ? { name, files, notFoundOn } : [],
        ),
      };
      const lines = [
        ...written.flatMap(({ server, files }) => [`${server}:`, ...files.map((path) => `  ${path}`)]),
        '',
        ...(places.length === 0 ? [] : ['Secrets were replaced in these lines:', ...places]),
        'The files may still contain secrets, so read them before you share them. lab cannot recognise every secret,',
        'e.g. one in a comment, under an unusual name, or among the arguments of your own scripts.',
        ...secrets.differentSecrets.flatMap(({ name, files }) => [
          `Warning: the ${name} differs between the servers: ${files.join(', ')}`,
          '  Set the same secret on all servers. lab audit cannot see this difference in the copies.',
        ]),
        ...secrets.uncomparedSecrets.flatMap(({ name, files, notFoundOn }) => [
          `Warning: lab found the ${name} in ${files.join(', ')}, but not on ${notFoundOn.join(', ')}`,
          '  It could not be compared there. Check that every server that needs this secret has the same one.',
        ]),
        `Next: lab audit ${shellQuote(/^[./]/.test(out) ? out : `./${out}`)}\n`,
      ];
      printResult(context, options, { folder, servers: written, ...secrets }, lines.join('\n'));
    });
}

/** Writes the files to a temporary folder and renames it, so that a failure leaves no incomplete folder. */
async function write(folder: string, servers: ReadonlyMap<string, readonly ServerFile[]>): Promise<void> {
  await makeFolder(dirname(folder));
  await using temporary = await mkdtempDisposable(`${folder}.new-`);
  try {
    for (const [server, files] of servers)
      await writeFiles(join(temporary.path, server), new Map(files.map(({ path, text }) => [path, text])));
    await rename(temporary.path, folder);
  } catch (error) {
    throw hostFailure(`cannot write ${folder}`, error, 'name another folder with --out');
  }
}
