// npm runs this after `npm ci`, before `npm pack`, and in a clone before it installs from Git: it completes
// dist/.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ensureDependencies } from './dependencies.js';

const folder = dirname(dirname(fileURLToPath(import.meta.url)));

const isPacking = ['pack', 'publish'].includes(process.env.npm_command);

// npm packs a checkout without installing anything, but a package needs the compiler and the type
// declarations.
if (isPacking) {
  // With `npm pack --dry-run`, the installation would inherit that flag.
  delete process.env.npm_config_dry_run;
  // An installation begins by removing the packages that are there, and offline it may not get them back.
  const isOffline = process.env.npm_config_offline === 'true';
  const failure = await ensureDependencies(folder, { withDevelopment: !isOffline });
  if (failure !== undefined) {
    process.stderr.write(`error: ${failure.message}\nhint: ${failure.hint}\n`);
    process.exit(failure.exitCode);
  }
}

const { compile, removeOrphans } = await import('./compile.js');
await compile(folder);
removeOrphans(folder);

// The package contains the plugin for virtual time. Without a compiler here, lab builds it when it needs it.
if (process.env.npm_command !== 'ci' && process.platform === 'linux' && process.arch === 'x64') {
  const module = pathToFileURL(join(folder, 'dist/lab/providers/qemu/virtual-time/plugin.js'));
  const { buildPlugin, pluginSources } = await import(module.href);
  await buildPlugin(pluginSources, pluginSources).catch((error) => {
    process.stderr.write(`note: virtual time: ${error.message}\n`);
  });
}

// An installation without development packages needs no type declarations.
const tsc = join(folder, 'node_modules', 'typescript', 'bin', 'tsc');
if (existsSync(tsc)) {
  const { status } = spawnSync(process.execPath, [tsc, '--project', 'tsconfig.package.json'], {
    cwd: folder,
    stdio: 'inherit',
  });
  process.exitCode = status ?? 1;
} else if (isPacking) {
  process.stderr.write(
    'note: the package has no type declarations, because TypeScript is not installed\n' +
      "hint: run 'npm ci' with a network, and pack again\n",
  );
}
