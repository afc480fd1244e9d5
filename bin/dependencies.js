import { spawn, spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

// Runs before anything is installed, and must get as far as the check of the version on any Node. So it imports no
// npm package, and has no new syntax.

export const minimumNode = 26;

const installTimeoutMs = 15 * 60_000;
const waitTimeoutMs = installTimeoutMs + 60_000;

/** @param {string} version as process.versions.node has it */
export function nodeIsNewEnough(version) {
  return Number.parseInt(version) >= minimumNode;
}

/**
 * Installs the npm packages of package-lock.json where they are missing or of other versions. Several
 * processes may ask at once; one installs, the others wait for it.
 * @param {string} packageFolder
 * @param {{ withDevelopment: boolean }} options
 * @returns {Promise<{ message: string, hint: string, exitCode: number } | undefined>} what went wrong
 */
export async function ensureDependencies(packageFolder, { withDevelopment }) {
  if (reasonToInstall(packageFolder, withDevelopment) === undefined) return undefined;
  let lock;
  try {
    lock = await takeLock(join(packageFolder, '.install.lock'));
  } catch (error) {
    return {
      message: `cannot install npm packages in ${packageFolder}: ${error.message}`,
      hint: "make the folder writable, wait until the other installation has finished, or run 'npm ci' there",
      exitCode: 69,
    };
  }
  try {
    const reason = reasonToInstall(packageFolder, withDevelopment);
    return reason === undefined ? undefined : await install(packageFolder, withDevelopment, reason);
  } finally {
    await lock.release();
  }
}

/** Why an install is due; undefined when all packages are there in the versions of package-lock.json. */
function reasonToInstall(packageFolder, withDevelopment) {
  const wanted = readPackages(join(packageFolder, 'package-lock.json'));
  if (wanted === undefined) return undefined;
  const modules = join(packageFolder, 'node_modules');
  const installed = readPackages(join(modules, '.package-lock.json'));
  if (!existsSync(modules)) return 'first start';
  if (installed === undefined) return 'the last install did not finish';
  for (const [path, entry] of Object.entries(wanted)) {
    if (path === '' || entry.optional || entry.devOptional || (entry.dev && !withDevelopment)) continue;
    const name = path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);
    const found = installed[path];
    if (found === undefined) return `${name} ${entry.version} is missing`;
    if (found.version !== entry.version)
      return `${name} is ${found.version}, but package-lock.json needs ${entry.version}`;
  }
  return undefined;
}

function readPackages(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).packages;
  } catch {
    return undefined;
  }
}

/** Only a checkout installs packages, and it has the sources, which Node runs without a compiler. */
async function takeLock(file) {
  const { holdLock, lockPurpose } = await import('../lab/util/files/file-lock.ts');
  const other = await lockPurpose(file);
  if (other !== undefined) process.stderr.write(`lab: waiting for another process: ${other}\n`);
  return await holdLock(file, 'installing npm packages', { waitMs: waitTimeoutMs });
}

async function install(packageFolder, withDevelopment, reason) {
  const keepDevelopment = withDevelopment || developmentIsInstalled(packageFolder);
  const parameters = ['ci', ...(keepDevelopment ? [] : ['--omit=dev']), '--no-audit', '--no-fund'];
  process.stderr.write(`lab: installing npm packages (${reason}): npm ${parameters.join(' ')}\n`);
  const logFile = join(packageFolder, '.install.log');
  const startedMs = performance.now();
  const outcome = await runNpm(packageFolder, parameters, logFile);
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  if (outcome.problem === undefined) {
    process.stderr.write(`lab: npm packages installed in ${seconds} s\n`);
    return undefined;
  }
  const tail = readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-15).join('\n');
  return {
    message: `npm ${parameters.join(' ')} ${outcome.problem} after ${seconds} s${tail === '' ? '' : `:\n${tail}`}`,
    hint: outcome.hint ?? `the full output is in ${logFile}; to try again, run 'npm ci' in ${packageFolder}`,
    exitCode: outcome.exitCode ?? 69,
  };
}

/** An installation with development packages (for the tests) stays one. */
function developmentIsInstalled(packageFolder) {
  const installed = readPackages(join(packageFolder, 'node_modules', '.package-lock.json')) ?? {};
  return Object.values(installed).some((entry) => entry.dev === true);
}

function runNpm(packageFolder, parameters, logFile) {
  return new Promise((resolve) => {
    const log = openSync(logFile, 'w');
    const options = { cwd: packageFolder, stdio: ['ignore', log, log] };
    // On Windows, npm is a batch file, which needs a shell.
    const npm =
      process.platform === 'win32'
        ? spawn(['npm', ...parameters].join(' '), { ...options, shell: true })
        : spawn('npm', parameters, options);
    closeSync(log);
    const stopTicker = showElapsed();
    let interruptedBy;
    let expired = false;
    const end = (signal) => {
      // The child is only the shell there.
      if (process.platform === 'win32')
        spawnSync('taskkill', ['/T', '/F', '/PID', String(npm.pid)], { timeout: 30_000 });
      npm.kill(signal);
    };
    const interrupt = (signal) => {
      interruptedBy = signal;
      end('SIGTERM');
    };
    const timer = setTimeout(() => {
      expired = true;
      end('SIGKILL');
    }, installTimeoutMs);
    const finish = (outcome) => {
      clearTimeout(timer);
      stopTicker();
      process.off('SIGINT', interrupt);
      process.off('SIGTERM', interrupt);
      resolve(outcome);
    };
    process.on('SIGINT', interrupt);
    process.on('SIGTERM', interrupt);
    npm.once('error', (error) => {
      if (error.code === 'ENOENT')
        finish({
          problem: 'could not start: npm is not installed',
          hint: "install it, e.g. with 'apt-get install npm'",
        });
      else finish({ problem: `could not start: ${error.message}` });
    });
    npm.once('exit', (code, signal) => {
      if (interruptedBy !== undefined)
        finish({ problem: 'was interrupted', hint: 'run the command again', exitCode: 130 });
      else if (expired) finish({ problem: 'timed out' });
      else if (code !== 0) finish({ problem: `failed (${signal ?? `status ${String(code)}`})` });
      else finish({});
    });
  });
}

/** One line that counts the seconds, on a terminal only. */
function showElapsed() {
  if (!process.stderr.isTTY) return () => undefined;
  const startedMs = performance.now();
  const ticker = setInterval(() => {
    process.stderr.write(`\r\u001b[Knpm ci: ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
  }, 1000);
  return () => {
    clearInterval(ticker);
    process.stderr.write('\r\u001b[K');
  };
}
