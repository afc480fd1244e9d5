import { createHash } from 'node:crypto';
import { fenceDevice } from '../fabric/fencing.ts';
import { addressOf } from '../machines/topology.ts';
import type { Plan } from '../plans/plan.ts';
import type { Secrets } from '../stack.ts';
import type { Anatomy } from '../stack/fault-targets.ts';
import { guestProgram } from '../util/guest-program.ts';
import { boxSource, defaultBootTimeoutSeconds } from './box.ts';
import { dialects } from './dialects.ts';
import { block, indented } from './lines.ts';
import { oldSshPreamble, oldSshSettings } from './old-ssh.ts';
import type { VagrantfileRequest } from './request.ts';
import { rubyComment, rubyString, rubyStrings, rubyText } from './ruby.ts';
import { hooksOf, withLifeCycle } from './standalone/life-cycle.ts';
import { machineDefinitions, machineNames, withNetwork } from './standalone/machines.ts';
import { withRealDisks } from './standalone/real-disks.ts';
import { scriptsOf } from './standalone/scripts.ts';
import { stagesOf } from './standalone/stages.ts';
import { variablesOf, withPlaceholders, type Variable } from './standalone/variables.ts';

/** The Vagrantfile, or a file beside it. */
export interface VagrantFolderFile {
  /** Relative to the folder. */
  path: string;
  text: string;
}

export interface StandaloneCluster {
  plan: (secrets: Secrets) => Plan;
  secretNames: readonly string[];
  anatomy: Anatomy | undefined;
  /** Defaults of the variables, by name. */
  chosen?: Readonly<Record<string, string | undefined>>;
  /** Disks instead of loop devices. */
  realDisks?: boolean;
  /** The scripts go into the Vagrantfile. */
  oneFile?: boolean;
}

/**
 * Returns a Vagrantfile and its scripts, with which `vagrant up` builds a cluster without `lab`. They hold no secrets: the
 * Vagrantfile makes its own.
 * @throws UsageError for a choice that is invalid for this cluster
 */
export function standaloneFolder(
  machines: VagrantfileRequest,
  cluster: StandaloneCluster,
): VagrantFolderFile[] {
  const { anatomy, secretNames } = cluster;
  const markers = secretNames.map((name) => [name, markerOf(name)] as const);
  const original = withLifeCycle(cluster.plan(Object.fromEntries(markers)), anatomy);
  const { plan, topology } =
    cluster.realDisks === true ? withRealDisks(original, machines.topology) : { ...machines, plan: original };
  const request = { ...machines, topology };
  const stages = stagesOf(plan);
  const fences = anatomy?.fences === true;
  const scripts = Object.entries(scriptsOf([...stages, ...hooksOf(plan, anatomy)], plan.nodes)).map(
    ([path, script]) => ({
      path,
      text: markers.reduce(
        (text, [name, marker]) => text.replaceAll(marker, `{{${name}}}`),
        withPlaceholders(script, topology),
      ),
    }),
  );
  if (fences) scripts.push({ path: 'fence.rb', text: `${ruby('fence.rb')}\n` });
  const addresses = topology.serviceAddresses.map(({ address }) => addressOf(address)).join(' and ');
  const lines = [
    ...rubyComment(`${plan.title}. "vagrant up" builds it.`, 130),
    'require "json"',
    'require "securerandom"',
    ...oldSshPreamble(request.platform),
    '',
    ...variableTable(variablesOf(request, plan, cluster.chosen ?? {})),
    '',
    '# Functions of the scripts, in order. All machines finish a stage before the next one begins.',
    'STAGES = %w[',
    ...indented(
      stages
        .map(({ name }) => name)
        .join(' ')
        .match(/\S.{0,124}(?= |$)|\S+/g) ?? [],
    ),
    ']',
    ...(cluster.oneFile === true ? inlineScripts(scripts) : [readScripts(scripts)]),
    '',
    ruby('settings.rb', { secrets: rubyStrings(secretNames) }),
    ...machineNames(request),
    '',
    ...configuration(request, fences),
    '',
    ruby('provisioning.rb', {
      ready: withNetwork(`The cluster is ready. It serves at ${addresses}.`, request),
    }),
    ...(fences ? ['', ruby('start-fencing.rb')] : []),
  ];
  const beside =
    cluster.oneFile === true ? [] : scripts.map(({ path, text }) => ({ path: `scripts/${path}`, text }));
  return [{ path: 'Vagrantfile', text: `${lines.join('\n')}\n` }, ...beside];
}

/** Looks like a secret, so that a plan accepts it. */
function markerOf(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 32);
}

function ruby(file: string, values: Readonly<Record<string, string>> = {}): string {
  return guestProgram(new URL(`standalone/${file}`, import.meta.url), {
    // Ruby's own __dir__ looks like a placeholder.
    dir: '__dir__',
    device: fenceDevice,
    ...values,
  }).trimEnd();
}

function variableTable(variables: readonly Variable[]): string[] {
  const row = ({ name, value, pattern, expected }: Variable): string =>
    `  ${rubyString(name).padEnd(15)} => [${`${rubyString(value)},`.padEnd(14)} /${pattern}/, ${rubyString(expected)}],`;
  return [
    '# Change a default here, or in the environment: LAB_MEMORY=1024 vagrant up. That is remembered until "vagrant destroy".',
    'VARIABLES = {',
    ...variables.map(row),
    '}',
  ];
}

/** The mode lets editors save the scripts with CRLF or a byte order mark. */
function readScripts(scripts: readonly VagrantFolderFile[]): string {
  const names = scripts.map(({ path }) => path).join(' ');
  return `SCRIPTS = %w[${names}].to_h { |name| [name, File.read(File.join(__dir__, "scripts", name), mode: "rt:bom|utf-8")] }`;
}

function inlineScripts(scripts: readonly VagrantFolderFile[]): string[] {
  return [
    'SCRIPTS = {}',
    ...scripts.flatMap(({ path, text }) => {
      const { opening, following } = rubyText(text);
      return [`SCRIPTS[${rubyString(path)}] = ${opening}`, ...following];
    }),
  ];
}

function configuration(request: VagrantfileRequest, fences: boolean): string[] {
  const { box, provider, platform } = request;
  const source = boxSource(box);
  const trigger = (when: string, code: string): string =>
    `config.trigger.${when} { |trigger| trigger.ruby { ${code} } }`;
  const started = 'after(:up, :reload, :resume, :provision)';
  return [
    'ENV["VAGRANT_NO_PARALLEL"] = "yes"',
    ...block('Vagrant.configure("2") do |config|', [
      'config.vm.box = VALUES["box"]',
      ...source.map((line) => `${line} if VALUES["box"] == ${rubyString(box.name)}`),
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
        memory: 'VALUES["memory"].to_i',
        cpus: 'VALUES["cpus"].to_i',
        hasScreen: 'VALUES["console"] == "on"',
      }),
      '',
      ...machineDefinitions(request),
      '',
      trigger('before(:up, :reload, :provision)', '|_, machine| check_changes(machine)'),
      trigger(
        'before(:suspend)',
        '|_, machine| call_function("before_suspend", [machine]) if in_service?(machine)',
      ),
      ...(fences ? [trigger(started, '|_, machine| start_fencing(machine)')] : []),
      trigger(started, '|env, machine| provision_cluster(env, machine)'),
    ]),
  ];
}
