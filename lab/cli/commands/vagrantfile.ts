import { join, resolve } from 'node:path';
import { vagrantFolder, vagrantfile } from '../../../Vagrantfile.ts';
import { ensureProviderSupports } from '../../stack/provider-support.ts';
import { parseBox, type Box } from '../../machines/platforms/box.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { sourceVariables, type PackageSource } from '../../machines/platforms/package-source.ts';
import { defaultBox, publicBox, type Platform } from '../../machines/platforms/platform.ts';
import { providerCapabilities } from '../../provider.ts';
import type { VagrantProvider, VagrantfileRequest } from '../../vagrantfile/request.ts';
import { configFile, readConfig } from '../labs/config.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { editionOption, oneStack, withStackArgument, choiceOf } from '../options.ts';
import { printResult } from '../output.ts';
import { checkedName } from '../labs/lab-name.ts';
import { planRequest, type PlanRequest } from '../labs/request.ts';
import { standaloneFolder, type StandaloneCluster } from '../../vagrantfile/standalone.ts';
import { writeOut, type OutFile } from '../write-out.ts';

const vagrantProviders: readonly VagrantProvider[] = ['virtualbox', 'libvirt'];

export const examples: Examples = [
  [
    'lab vagrantfile heartbeat-sarge --standalone --out cluster',
    'works without lab: cd cluster && vagrant up',
  ],
  ['lab vagrantfile heartbeat-sarge', 'only the machines and networks, for VirtualBox'],
  ['lab vagrantfile heartbeat-sarge --provider libvirt', 'the same for libvirt'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  withStackArgument(subcommand, editionOption)
    .description(
      "Write a Vagrantfile for a cluster, for VirtualBox or libvirt. With --standalone, it also sets up the DRBD disks and the cluster; without, it has only the machines that 'lab up' provisions.",
    )
    .option('--box <name>', "Vagrant box (default: from lab.yaml, then one made from Debian's cloud image)")
    .option('--box-version <version>', 'version of the box, e.g. 12.20240905.1 or "~> 12.0"')
    .option('--box-url <url>', 'address from which Vagrant downloads the box')
    .option('--standalone', "include provisioning, so that 'vagrant up' builds the cluster")
    .option('--memory <mib>', 'standalone: memory of each machine')
    .option('--cpus <n>', 'standalone: processors of each machine')
    .option('--clients <n>', 'standalone: number of clients (default: 2)')
    .option('--client-prefix <text>', "standalone: start of the clients' names (default: sv)")
    .option('--servers <one,other>', 'standalone: names of the servers (default: nfs01,nfs02)')
    .option('--network <a.b.c>', 'standalone: address range, a /24 (default: 192.168.33)')
    .option('--host-access', 'standalone: let this host reach the service')
    .option('--console', 'standalone: open a graphical console for each machine')
    .option('--disk', 'standalone: real disks for DRBD instead of loop devices')
    .option('--out <dir>', 'write to this folder instead of standard output')
    .option('--force', 'with --out: overwrite existing files')
    .action(async (stackName, _options, command) => {
      const options = command.optsWithGlobals();
      const config = await readConfig(context.cwd);
      const provider = checkedProvider(options.provider ?? config.provider);
      const asked = { ...options, stack: oneStack(stackName, options.stack) ?? context.env['LAB_STACK'] };
      const { blueprint, settings } = await planRequest(context, asked);
      if (blueprint.twin !== undefined)
        throw new UsageError(
          `${blueprint.name} is a twin, and twins have no Vagrantfile`,
          'start it with lab up',
        );
      const platform = blueprint.platform(settings);
      const request = {
        lab: checkedName(options.name ?? blueprint.name),
        topology: blueprint.topology(settings),
        platform,
        provider,
        box: chosenBox(options, platform, provider, config.boxes?.[platform.name]),
        options: { sources: sourcesWithoutSecrets(config.image ?? {}, context.cwd) },
      };
      const { out, force = false } = options;
      const files = filesOf({ blueprint, settings }, request, standaloneOf(options), out === undefined);
      if (out !== undefined) {
        const folder = resolve(context.cwd, out);
        await writeOut(folder, files, { force });
        const written = files.map(({ path }) => join(folder, path));
        printResult(context, options, { provider, written }, written.join('\n'));
      } else printResult(context, options, { provider, files }, files[0]?.text ?? '');
    });
}

type Standalone = Pick<StandaloneCluster, 'chosen' | 'realDisks'>;

type BoxFlags = Partial<Record<'box' | 'boxVersion' | 'boxUrl', string | undefined>>;

type StandaloneFlags = Partial<
  Record<'memory' | 'cpus' | 'clients' | 'clientPrefix' | 'servers' | 'network', string | undefined> &
    Record<'standalone' | 'hostAccess' | 'console' | 'disk', true | undefined>
>;

/** @throws UsageError for a flag that needs --standalone */
function standaloneOf(flags: StandaloneFlags): Standalone | undefined {
  const { memory, cpus, clients, servers, network, disk } = flags;
  const chosen = {
    memory,
    cpus,
    clients,
    servers,
    network: network?.replace(/\.0\/24$/, ''),
    client_prefix: flags.clientPrefix,
    host_access: flags.hostAccess && 'on',
    console: flags.console && 'on',
  };
  if (flags.standalone === true) return { chosen, realDisks: disk === true };
  const [name] = Object.entries({ ...chosen, disk }).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return undefined;
  throw new UsageError(
    `--${name.replace('_', '-')} only applies to a standalone cluster`,
    'add --standalone',
  );
}

function filesOf(
  { blueprint, settings }: PlanRequest,
  request: VagrantfileRequest,
  standalone: Standalone | undefined,
  oneFile: boolean,
): OutFile[] {
  const { provider } = request;
  ensureProviderSupports(
    { name: provider, capabilities: providerCapabilities[provider] },
    blueprint,
    settings,
  );
  if (standalone === undefined)
    return oneFile ? [{ path: 'Vagrantfile', text: vagrantfile(request) }] : vagrantFolder(request);
  return standaloneFolder(request, {
    plan: (secrets) => blueprint.plan(settings, secrets),
    secretNames: blueprint.secretNames,
    targets: blueprint.faultTargets?.(settings),
    oneFile,
    ...standalone,
  });
}

function checkedProvider(given = 'virtualbox'): VagrantProvider {
  const problem = 'lab cannot write a Vagrantfile for provider';
  if (given !== 'qemu') return choiceOf(vagrantProviders, given, problem);
  const hint = 'qemu works without Vagrant; use --provider virtualbox or libvirt';
  throw new UsageError(`${problem} ${inQuotes(given)}`, hint);
}

/**
 * Returns the package mirrors of lab.yaml without credentials and without the proxy, because a Vagrantfile is
 * often shared.
 */
function sourcesWithoutSecrets(source: PackageSource, cwd: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(sourceVariables({ ...source, proxy: undefined }, cwd)).map(([name, address]) => [
      name,
      address.replace(/^(\w+:\/\/)[^/]*@/, '$1'),
    ]),
  );
}

/** @throws UsageError if no box is given and the platform has none */
function chosenBox(options: BoxFlags, platform: Platform, provider: string, configured?: Box): Box {
  const { box: name, boxVersion: version, boxUrl: url } = options;
  // The default box may be one that lab builds locally, without a version or URL. So --box-version and
  // --box-url use the public box.
  const fallbackBox = version === undefined && url === undefined ? defaultBox : publicBox;
  const known = name === undefined ? (configured ?? fallbackBox(platform, provider)) : { name };
  if (known === undefined)
    throw new UsageError(
      `there is no public Vagrant box of ${platform.title}`,
      `give your own box with --box, or set boxes.${platform.name} in ${configFile}`,
    );
  if (version === undefined && url === undefined) return parseBox(known, '--box');
  // Drop the checksum, which would not match another version or URL.
  const { checksum: _checksum, ...rest } = known;
  // Drop the URL of the public box, because Vagrant rejects a version together with the URL of a .box file.
  if (known === publicBox(platform, provider)) delete rest.url;
  const given = { ...(version !== undefined && { version }), ...(url !== undefined && { url }) };
  return parseBox({ ...rest, ...given }, '--box');
}
