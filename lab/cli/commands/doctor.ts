import { exitCode, InterruptedError, messageOf, UsageError } from '../../util/errors.ts';
import { hostArch } from '../../machines/host/architecture.ts';
import type { ProviderChoice } from '../../machines/host/candidates.ts';
import { capacityOf, kvmDevice, neededMemoryMib } from '../../machines/host/capacity.ts';
import { diagnose, type Diagnosis } from '../../machines/host/diagnose.ts';
import { kernelOfCachedImage, type Findings } from '../../machines/host/findings.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import { ensureHostPackages } from '../../machines/host/install.ts';
import { installCommandFor, findRequirements, thisHost } from '../../machines/host/programs.ts';
import { compilerRequirements, requirements } from '../../machines/host/requirements.ts';
import { sandboxRefusal } from '../../own-cluster/tools/sandbox.ts';
import { imageIsBuilt } from '../../providers/qemu/image.ts';
import { machineFolder } from '../../providers/virtualbox/diagnose.ts';
import { namespaceRefusal } from '../../providers/qemu/namespaces.ts';
import { lacksCompiler } from '../../providers/qemu/virtual-time/plugin.ts';
import { labsHome } from '../../run/cluster/lab-folder.ts';
import { named } from '../../util/input/did-you-mean.ts';
import type { Progress } from '../../util/progress.ts';
import { vagrantCandidates } from '../labs/candidates.ts';
import { askedProvider, configFile, readConfig, type LabConfig } from '../labs/config.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { layoutOf, painter, printColoured, printJson, printNote, table } from '../output.ts';
import { stacks } from '../registry/stacks.ts';
import { providers } from '../registry/providers.ts';
import { withProgress } from '../terminal/progress.ts';

export const examples: Examples = [
  ['lab doctor', 'check this host'],
  ['lab doctor --provider libvirt', 'check that this provider can run here'],
  ['lab doctor --fix', 'install what is missing, then check'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Check what this host can run, and what is missing.\n\nExit status: 0 if clusters can run here, otherwise 69',
    )
    .option('--fix', 'install missing packages (as root on Debian and Ubuntu; otherwise print the command)')
    .action(async (_options, command) => {
      const options = command.optsWithGlobals();
      const asked = askedProvider(options, context.env, await usableConfig(context));
      if (asked !== undefined) named('provider', asked.name, providers); // Refuses an unknown name.
      const findings = await withProgress(context, options, async (progress) => {
        const { env, signal } = context;
        const host = thisHost(env);
        // Only virtual time needs the compiler. Include it only for root, so that --fix does not fail for
        // other users.
        const compiler = host.root && (await lacksCompiler()) ? compilerRequirements : [];
        // Install the packages for all users: after `sudo lab doctor --fix`, e.g. in CI, clusters are run by
        // an ordinary user.
        const wanted = [...requirements, ...compiler].map((each) => ({ ...each, who: 'everyone' as const }));
        if (options.fix === true && process.platform === 'linux')
          await ensureHostPackages({ host, env, folder: cacheFolder(env), progress, signal, wanted });
        return await progress.step('check this host', (inner) => inspectHost(context, inner, asked?.name));
      });
      const diagnosis = diagnose(findings, hostArch(), asked);
      const { rows, ready, provider, pace } = diagnosis;
      if (options.json === true)
        printJson(context, { ready, provider, pace, accelerator: findings.accelerator, rows });
      else
        printColoured(
          context,
          renderDiagnosis(findings, diagnosis, asked, layoutOf(context, options).colour),
        );
      if (!ready) context.exitWith(exitCode.unavailable);
    });
}

/** The host can be checked even if lab.yaml has a mistake. */
async function usableConfig(context: CliContext): Promise<Pick<LabConfig, 'provider'>> {
  try {
    return await readConfig(context.cwd);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    printNote(context, `note: the provider in ${configFile} was not checked: ${error.message}`);
    return {};
  }
}

export async function inspectHost(
  { env, cwd, signal }: Pick<CliContext, 'env' | 'cwd'> & { signal?: AbortSignal },
  progress: Progress,
  askedName?: string,
): Promise<Findings> {
  const host = thisHost(env);
  const cache = cacheFolder(env);
  const folders = { cache, labs: labsHome(cwd) };
  const nodes = stacks[0]?.topology().nodes ?? [];
  const [found, candidates, kvm] = await Promise.all([
    findRequirements(host),
    vagrantCandidates(env, askedName),
    kvmDevice(),
  ]);
  const isInstalled = (name: string): boolean =>
    found.every((each) => each.requirement.name !== name || each.where !== undefined);
  const hasQemu = isInstalled('qemu-system-x86_64');
  const hasVirtualbox = candidates.some(({ name, usable }) => name === 'virtualbox' && usable);
  const canTryNamespaces = isInstalled('unshare') && isInstalled('newuidmap');
  return {
    host,
    nodeVersion: process.versions.node,
    requirements: found,
    capacity: capacityOf(folders),
    folders,
    machineFolder: hasVirtualbox ? await machineFolder(env) : undefined,
    neededMemoryMib: neededMemoryMib(nodes.map((node) => node.memoryMib)),
    imageIsBuilt: stacks[0] !== undefined && (await imageIsBuilt(cache, stacks[0].platform())),
    namespaces: canTryNamespaces ? ((await namespaceRefusal(host)) ?? 'allowed') : 'not tested',
    sandboxRefusal:
      host.platform === 'linux' && process.arch === 'x64' && isInstalled('unshare')
        ? await sandboxRefusal(host)
        : undefined,
    kvm,
    accelerator: hasQemu
      ? await testAccelerator(cache, progress, signal)
      : { name: null, why: 'QEMU is missing' },
    ...(hasQemu ? await testVirtualTime() : { virtualTimeRefusal: 'QEMU is missing' }),
    candidates,
  };
}

async function testVirtualTime(): Promise<Pick<Findings, 'virtualTimeRefusal' | 'hasInstantFlushes'>> {
  const { testClockPlugin } = await import('../../providers/qemu/virtual-time/prove.ts');
  const result = await testClockPlugin();
  if ('why' in result) return { virtualTimeRefusal: result.why };
  return { virtualTimeRefusal: undefined, hasInstantFlushes: !result.delaysFlushes };
}

/** Tests whether KVM works by booting the kernel of a system image, if an image has been built already. */
async function testAccelerator(
  cache: string,
  progress: Progress,
  signal: AbortSignal | undefined,
): Promise<Findings['accelerator']> {
  const kernel = kernelOfCachedImage(cache);
  if (kernel === undefined) return { name: null, why: "can be tested after the first 'lab up'" };
  const { detectAccelerator } = await import('../../providers/qemu/accelerator.ts');
  return progress.step('boot a kernel to test the accelerator', () =>
    detectAccelerator(kernel, { again: true, signal }).catch((error: unknown) => {
      if (error instanceof InterruptedError) throw error;
      return { name: null, why: `the test kernel did not boot: ${messageOf(error)}` };
    }),
  );
}

function renderDiagnosis(
  { host, sandboxRefusal: refusal }: Findings,
  diagnosis: Diagnosis,
  asked: ProviderChoice | undefined,
  hasColour: boolean,
): string {
  const paint = painter(hasColour);
  const colours = { ok: 'green', missing: 'red', note: 'yellow' } as const;
  const [heading = '', ...lines] = table([
    ['requirement', 'found', 'status', 'note'],
    ...diagnosis.rows.map(({ what, found, verdict, follows: note }) => [what, found, verdict, note]),
  ]).split('\n');
  const coloured = lines.map((line, i) => {
    const verdict = diagnosis.rows[i]?.verdict ?? 'note';
    return verdict === 'ok' ? line : paint(colours[verdict], line);
  });
  const fixes = diagnosis.rows
    .filter((row) => row.mend !== '' && !diagnosis.installable.some((each) => each.name.endsWith(row.what)))
    .map((row) => `  ${row.what}: ${row.mend}`);
  if (diagnosis.installable.length > 0) fixes.unshift(`  ${installCommandFor(diagnosis.installable, host)}`);
  const fixesTitle = diagnosis.ready ? 'Hints:' : 'To fix:';
  return [
    paint('bold', heading),
    ...coloured,
    ...(fixes.length === 0 ? [] : ['', fixesTitle, ...fixes]),
    '',
    conclusionOf(diagnosis, asked),
    ...(refusal === undefined ? [] : ["'lab audit' and twins cannot run here until namespaces are allowed."]),
  ].join('\n');
}

function conclusionOf(
  { ready, provider, pace, installable }: Diagnosis,
  asked: ProviderChoice | undefined,
): string {
  const withProvider = `with provider ${provider.name} (${provider.why})`;
  if (ready) return `Clusters can run here, ${withProvider}.\n${pace}`;
  const problem =
    asked === undefined ? 'Clusters cannot run here yet.' : `Clusters cannot run here ${withProvider}.`;
  // --fix installs only what the provider qemu needs.
  const canFix = installable.length > 0 && (asked === undefined || asked.name === 'qemu');
  const advice = canFix ? "Fix what is missing, or run 'lab doctor --fix'." : 'Fix what is missing.';
  return `${problem} ${advice}`;
}
