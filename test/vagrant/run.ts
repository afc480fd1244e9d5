// `npm run test:vagrant`: runs the tests of this folder with a real Vagrant and a real libvirt, in network,
// mount and process namespaces of their own, with which all that they started ends. Status 69 and "not
// available" say that this host cannot run them, which is no pass. `--no-guests` runs the part for CI, and
// `--exec command...` a command instead of the tests.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { missingRequirements, thisHost } from '../../lab/machines/host/programs.ts';
import { installRequirementsCommand } from '../../lab/machines/host/requirements.ts';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { twinSystem } from '../../lab/machines/platforms/twin-system.ts';
import { debian12 } from '../../lab/machines/platforms/debian-12.ts';
import { debian13 } from '../../lab/machines/platforms/debian-13.ts';
import { ensureImage } from '../../lab/providers/qemu/image.ts';
import { silent } from '../../lab/util/progress.ts';
import { insideNamespaces } from '../namespaces.ts';
import { vagrantNeeds, exampleNeeds } from '../needs.ts';
import { usePrivateRuntime } from '../private-runtime.ts';
import { debianServer } from './cloud-image.ts';
import { furnishLibvirt } from './libvirt-room.ts';
import { ensureExampleBox } from './example-box.ts';

const project = join(import.meta.dirname, '..', '..');
const runTimeoutMs = 240 * 60_000;
const unavailableStatus = 69;
/** The tests that boot no Linux, and need no image. */
const withoutGuests = ['--no-config', '--timeout=300000', 'test/vagrant/1*.test.ts'];

/** Outside: as the user started it. Inside: in namespaces, where nothing has to be undone. */
async function outside(args: string[]): Promise<number> {
  const hasGuests = args[0] !== '--no-guests';
  const needs = hasGuests ? [...vagrantNeeds, ...exampleNeeds] : vagrantNeeds;
  const missing = missingRequirements(thisHost(process.env), needs);
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    return unavailable('the test needs Linux and root, for namespaces');
  if (missing.length > 0) return unavailable(installRequirementsCommand(missing, 'apt', { root: true }));
  // There is no network inside.
  if (hasGuests) {
    const signal = AbortSignal.timeout(runTimeoutMs);
    for (const platform of [debian12, twinSystem]) await ensureImage(platform, silent, signal);
    await ensureTools(silent, signal);
  }
  if (hasGuests && args[0] !== '--exec')
    await Promise.all([...[debian12, debian13].map(debianServer), ensureExampleBox()]);
  return await insideNamespaces(fileURLToPath(import.meta.url), args, {
    folderPrefix: '/tmp/lab-vagrant-',
    timeoutMs: runTimeoutMs,
  });
}

function unavailable(why: string): number {
  process.stderr.write(`not available: ${why}\n`);
  return unavailableStatus;
}

async function inside(folder: string, args: string[]): Promise<number> {
  mkdirSync(join(folder, 'runtime'), { mode: 0o700 });
  usePrivateRuntime(join(folder, 'runtime'));
  const env = {
    ...process.env,
    ...(await furnishLibvirt(folder)),
    LAB_TEST_FOLDER: folder,
    XDG_STATE_HOME: join(folder, 'state'),
  };
  const mocha = join(project, 'node_modules', '.bin', 'mocha');
  const [program = mocha, ...words] =
    args[0] === '--exec'
      ? args.slice(1)
      : args[0] === '--no-guests'
        ? [mocha, ...withoutGuests, ...args.slice(1)]
        : [mocha, '--config', join(import.meta.dirname, '.mocharc.json'), ...args];
  const result = await execa(program, words, {
    cwd: project,
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
    reject: false,
  });
  return result.exitCode ?? 1;
}

const [mode, folder = '', ...rest] = process.argv.slice(2);
process.exitCode = mode === '--inside' ? await inside(folder, rest) : await outside(process.argv.slice(2));
