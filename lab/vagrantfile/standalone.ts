import { fenceDevice } from '../machines/fabric/fencing.ts';
import { addressOf, clientsOf, serversOf, type Node } from '../machines/topology.ts';
import type { Plan } from '../stack/plans/plan.ts';
import { baseBox } from '../machines/platforms/platform.ts';
import type { Secrets } from '../stack.ts';
import type { FaultTargets } from '../stack/fault-targets.ts';
import { baseBoxLines, boxSource, defaultBootTimeoutSeconds } from './box.ts';
import { dialects } from './dialects.ts';
import { block, indented, hashComment, rubyString, rubyStrings } from './ruby.ts';
import { networkName } from './names.ts';
import { oldSshPreamble, oldSshSettings } from './old-ssh.ts';
import type { VagrantfileRequest } from './request.ts';
import { asFolder, asOneFile, fixedFile, type VagrantFolderFile } from './ruby-files.ts';
import { hooksOf, withLifeCycle } from './standalone/life-cycle.ts';
import {
  diskCreationStep,
  diskDefinitions,
  loopDisksOf,
  withDiskPlaceholders,
  withRealDisks,
  type LoopDisk,
} from './standalone/disks.ts';
import { machineDefinitions } from './standalone/machines.ts';
import { scriptsOf } from './standalone/scripts.ts';
import { stagesOf, type Stage } from './standalone/stages.ts';
import { variablesOf, withPlaceholders, type Variable } from './standalone/variables.ts';
import { UsageError } from '../util/errors.ts';
import { shortHash } from '../util/ids/short-hash.ts';

export interface StandaloneCluster {
  plan: (secrets: Secrets) => Plan;
  secretNames: readonly string[];
  /**
   * Names the cluster's service, mounts and fencing. Undefined for an edition that cannot run, which gets no
   * boot or suspend hooks.
   */
  targets: FaultTargets | undefined;
  /** Values from the command line, e.g. for `memory`. They become the defaults in the Vagrantfile. */
  chosen?: Readonly<Record<string, string | undefined>>;
  /** Gives the servers extra virtual disks instead of loop devices. */
  realDisks?: boolean;
  /** Embeds lib/ and scripts/ in the Vagrantfile. */
  oneFile?: boolean;
}

/**
 * Returns a Vagrantfile and the files beside it, with which `vagrant up` builds a cluster without `lab`. They
 * hold no secrets: the Vagrantfile generates those when it runs.
 * @throws UsageError for a choice that is invalid for this cluster
 */
export function standaloneFolder(
  machines: VagrantfileRequest,
  cluster: StandaloneCluster,
): VagrantFolderFile[] {
  const { targets, secretNames } = cluster;
  const helper = machines.topology.nodes.find(({ role }) => role === 'helper')?.name;
  if (helper !== undefined)
    throw new UsageError(`a standalone cluster cannot have the helper ${helper}`, 'start it with lab up');
  // Dummy secrets in the format that plans require. In the finished scripts, they are replaced with
  // {{placeholders}}.
  const markers = secretNames.map((name) => [name, shortHash(name, 32)] as const);
  const original = withLifeCycle(cluster.plan(Object.fromEntries(markers)), targets);
  const { plan, topology } =
    cluster.realDisks === true ? withRealDisks(original, machines.topology) : { ...machines, plan: original };
  const request = { ...machines, topology };
  const stages = stagesOf(plan);
  const creation = diskCreationStep(plan);
  const disks = creation === undefined ? [] : loopDisksOf(creation);
  const variables = variablesOf(request, plan, cluster.chosen ?? {});
  const scripts = Object.entries(scriptsOf([...stages, ...hooksOf(plan, targets)], plan.nodes)).map(
    ([name, script]): [string, string] => [
      `scripts/${name}`,
      markers.reduce(
        (text, [secret, marker]) => text.replaceAll(marker, `{{${secret}}}`),
        withPlaceholders(withDiskPlaceholders(script, disks), topology),
      ),
    ],
  );
  const oldSsh = oldSshPreamble(request.platform).slice(1);
  const draft = {
    heading: hashComment(`${plan.title}. "vagrant up" builds it.`, 118),
    body: configuration(request, variables, disks),
    requires: oldSsh.length === 0 ? [] : ['old_ssh'],
    generated: {
      'lib/plan.rb': planFile(request, cluster, variables, stages),
      ...(oldSsh.length === 0 ? {} : { 'lib/old_ssh.rb': `${oldSsh.join('\n')}\n` }),
      ...Object.fromEntries(scripts),
      ...(targets?.fences === true ? { 'scripts/fence.rb': fixedFile('scripts/fence.rb') } : {}),
    },
  };
  return cluster.oneFile === true ? [{ path: 'Vagrantfile', text: asOneFile(draft) }] : asFolder(draft);
}

/** Returns lib/plan.rb: the constants that describe this cluster to the other Ruby files. */
function planFile(
  { lab, topology, platform }: VagrantfileRequest,
  { targets, secretNames }: StandaloneCluster,
  variables: readonly Variable[],
  stages: readonly Stage[],
): string {
  const addresses = topology.serviceAddresses.map(({ address }) => addressOf(address)).join(' and ');
  const names = (nodes: readonly Node[]): string => rubyStrings(nodes.map(({ name }) => name));
  const rule = ({ name, pattern, expected }: Variable): string =>
    `${rubyString(name)} => [/${pattern}/, ${rubyString(expected)}],`;
  const constants = {
    READY_MESSAGE: rubyString(withPlaceholders(`The cluster is ready. It serves at ${addresses}.`, topology)),
    SECRETS: rubyStrings(secretNames),
    DOMAIN: rubyString(topology.domain),
    CLIENT_NETWORK: rubyString(networkName(lab, clientsOf(topology)[0]?.nics[0]?.network ?? '')),
    BASE_BOX: rubyString(baseBox(platform)?.name ?? ''),
    FENCE_DEVICE: targets?.fences === true ? rubyString(fenceDevice) : 'nil',
  };
  const lines = block('module Lab', [
    '# Functions of the scripts, in order. All machines finish a stage before the next one begins.',
    ...['STAGES = %w[', ...indented(stages.map(({ name }) => name)), '].freeze', ''],
    '# The values that each setting can have.',
    ...['RULES = {', ...indented(variables.map(rule)), '}.freeze', ''],
    '# The default host names. LAB_SERVERS and LAB_CLIENT_PREFIX override them.',
    `SERVERS = ${names(serversOf(topology))}`,
    `CLIENTS = ${names(clientsOf(topology))}`,
    '',
    ...Object.entries(constants).map(([name, value]) => `${name} = ${value}`),
  ]);
  return `${lines.join('\n')}\n`;
}

function configuration(
  request: VagrantfileRequest,
  variables: readonly Variable[],
  disks: readonly LoopDisk[],
): string[] {
  const { box, provider, platform } = request;
  const source = boxSource(request);
  const setting = ({ name, value, expected }: Variable): string =>
    `${`${name}: ${/^\d+$/.test(value) ? value : rubyString(value)},`.padEnd(27)} # ${expected}`;
  return block('Vagrant.configure("2") do |config|', [
    '# Change a default here, or in the environment: LAB_MEMORY=1024 vagrant up. That lasts until "vagrant destroy".',
    ...['cluster = Lab::Cluster.new(', ...indented(['config, __dir__,', ...variables.map(setting)]), ')'],
    '',
    'config.vm.box = cluster[:box]',
    ...(source.length === 0 ? [] : block(`if cluster[:box] == ${rubyString(box.name)}`, source)),
    ...baseBoxLines(request),
    'config.vm.box_check_update = false',
    `config.vm.boot_timeout = ${defaultBootTimeoutSeconds}`,
    ...(provider === 'libvirt'
      ? [
          '# Otherwise the plugin answers "vagrant halt -f" with the power button instead of a power cut.',
          'config.vm.graceful_halt_timeout = 0 if ARGV.include?("-f") || ARGV.include?("--force")',
        ]
      : []),
    'config.vm.synced_folder ".", "/vagrant", disabled: true',
    ...oldSshSettings(platform),
    ...dialects[provider].shared(request, {
      memory: 'cluster[:memory].to_i',
      cpus: 'cluster[:cpus].to_i',
      hasScreen: 'cluster[:console] == "on"',
    }),
    '',
    ...diskDefinitions(disks),
    ...machineDefinitions(request),
  ]);
}
