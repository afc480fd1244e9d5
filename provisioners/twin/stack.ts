import { askPacemakerAndCorosync } from '../../lab/own-cluster/audit/ask/answers.ts';
import { audit } from '../../lab/own-cluster/audit/audit.ts';
import type { AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { placeText } from '../../lab/own-cluster/source.ts';
import type { Tools } from '../../lab/own-cluster/tools/sandbox.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import type { OwnPackages } from '../../lab/machines/platforms/platform.ts';
import { differsBetweenFiles } from '../../lab/results/implied-settings.ts';
import { standInText, type StandIn, type TwinFacts } from '../../lab/results/cluster/twin-facts.ts';
import type { PhaseMarker, Setting, Settings, Stack } from '../../lab/stack.ts';
import { stackOf } from '../model/stack-of.ts';
import { writeIntervalSetting, sizeSetting } from '../parts/cluster/cluster-settings.ts';
import { versionsOf } from '../parts/guest/system.ts';
import { additionsOf } from './additions.ts';
import { agentsSetting, correctionsSetting } from './corrections.ts';
import { designOf, type Design } from './design.ts';
import { modelOf } from './model.ts';
import { sectionsOf } from './plan.ts';
import { serverNamed } from './servers.ts';
import { usualDiskMib } from './storage.ts';
import { timersOf } from './timers.ts';
import { asWrittenSetting, tunablesOf, withDefault } from './tunables.ts';
import { quotableScripts } from './own-scripts.ts';
import { changedTunables, citableLines, settingLines } from './tuned-files.ts';

/** The packages whose versions are saved with each run. Every twin has all of them installed. */
const recordedPackages = [
  'heartbeat',
  'corosync',
  'pacemaker',
  'resource-agents',
  'corosync-qdevice',
  'sbd',
  'keepalived',
  'samba',
  'drbd-utils',
  'nfs-kernel-server',
];

export interface TwinRequest {
  name: string;
  /** The folder or archive with the files. */
  path: string;
  options: TwinOptions;
  packages?: OwnPackages | undefined;
  /**
   * The programs of Pacemaker and Corosync that the audit consults. If absent, the audit skips those checks.
   */
  tools?: Tools;
}

/**
 * Returns the twin of a user's cluster: a stack that runs the user's own files.
 * @throws NoTwinError with what is missing or not supported
 */
export function twinOf(cluster: OwnCluster, { name, path, options, packages, tools }: TwinRequest): Stack {
  const design = designOf(cluster, options, () => undefined);
  const { manager, topology, storage } = design;
  const { platform } = design.system;
  const clientSetups = design.testedServices.map(({ clientSetup }) => clientSetup);
  const disk =
    storage.resources.length > 0 ? 'DRBD' : storage.devices.length > 0 ? 'a shared disk' : 'no disk';
  const title = `Twin of ${name}: ${clientSetups.map((clientSetup) => clientSetup.title).join(' and ')} with ${disk} and ${manager.title}`;
  /**
   * Lists the differences from the user's cluster, by building a throwaway plan and collecting its
   * `addCaveat` calls.
   */
  const standIns = (values: Settings): StandIn[] => {
    const found = new Map<string, StandIn>();
    const reporting = designOf(cluster, options, ({ file, line }, text, ...weights) => {
      const reliances = weights.filter((each) => each !== 'routine');
      const standIn: StandIn = {
        file,
        line,
        text,
        ...(weights.includes('routine') && { isRoutine: true }),
        ...(reliances.length > 0 && { reliances }),
      };
      if (!found.has(text)) found.set(text, standIn);
    });
    sectionsOf(reporting, values, { authkeys: 'none' });
    return [...found.values()];
  };
  const lines = Object.fromEntries(
    design.servers.toReversed().flatMap((each) => Object.entries(settingLines(each.configuration))),
  );
  let findings: AuditFinding[] | undefined;
  let audited: Promise<void> | undefined;
  const stack = stackOf({
    name,
    title,
    twin: (values) => ({
      path,
      writes: clientSetups.some(({ records }) => records !== undefined),
      ...(disk === 'a shared disk' && { sharedDisk: true }),
      ...(disk === 'no disk' && { noDisk: true }),
      standIns: standIns(values),
      timers: timersOf(design, values),
      lines,
      statements: citableLines(cluster.configurations),
      definitions: definitionsOf(design),
      ...(findings && auditFacts(findings, design, values)),
    }),
    settings: settingsOf(design),
    validate: (values) => [
      ...manager.validate(values),
      ...clientSetups.flatMap((clientSetup) => clientSetup.validate?.(values) ?? []),
    ],
    topology: () => topology,
    platform:
      packages === undefined ? platform : { ...platform, image: { ...platform.image, own: packages } },
    secretNames: ['authkeys'],
    plan: (values, secrets) => ({
      title,
      introduction: standIns(values).map(standInText),
      sections: sectionsOf(design, values, secrets),
    }),
    cluster: (values) => modelOf(design, values),
  });
  /**
   * Appends the file and line of the setting that determines a phase's length, e.g. `deadtime=10 (ha.cf:3)`.
   */
  const withLine = (marker: PhaseMarker): PhaseMarker => {
    const { governedBy = '', setting = '' } = marker;
    const line = lines[setting];
    return line === undefined ? marker : { ...marker, governedBy: `${governedBy} (${placeText(line)})` };
  };
  return {
    ...stack,
    audit: () =>
      (audited ??= Promise.all(
        cluster.configurations.map(async (each) => (tools ? await askPacemakerAndCorosync(each, tools) : {})),
      )
        .catch(() => [])
        .then((answers) => void (findings = audit(cluster, answers)))),
    ...(manager.live && { live: manager.live }),
    scripts: () => quotableScripts(cluster.configurations.flatMap(({ sources }) => sources)),
    versionsCommand: versionsOf(recordedPackages),
    phases: (takeover, values) => stack.phases(takeover, values).map(withLine),
  };
}

/**
 * Returns where each resource is defined. heartbeat's log names a resource by its script, and Pacemaker's by
 * its id.
 */
function definitionsOf({ configuration }: Design): TwinFacts['definitions'] {
  return Object.fromEntries(
    resourcesOf(configuration).map(({ id, agent, type, at: { file, line } }) => [
      agent.startsWith('heartbeat:') ? type : id,
      { file, line },
    ]),
  );
}

function settingsOf(design: Design): Setting[] {
  const { configuration, servers, testedServices, storage } = design;
  const volumes = Math.max(1, storage.devices.filter(({ logical }) => logical !== undefined).length);
  const databases = resourcesOf(configuration, 'mariadb', 'postgresql').length;
  const settings = [
    ...tunablesOf(configuration).map(({ setting, written }) => ({
      ...setting,
      description: `${setting.description} ${written.length === 0 ? 'Your files do not set it' : `See ${written.map(({ at }) => placeText(at)).join(', ')}`}.`,
    })),
    ...new Map(
      testedServices.flatMap(({ clientSetup }) => clientSetup.settings).map((each) => [each.name, each]),
    ).values(),
    withDefault(sizeSetting(usualDiskMib), usualDiskMib * volumes * (1 + databases)),
    withDefault(writeIntervalSetting, testedServices[0].clientSetup.records === undefined ? 100 : 250),
    agentsSetting(design),
    correctionsSetting,
    ...additionsOf(configuration),
  ];
  const tunablesByServer = servers.map((each) => tunablesOf(each.configuration));
  return [...settings, ...asWrittenSetting(settings, tunablesByServer)];
}

/**
 * Returns the settings that differ from the files, and the audit findings that still apply with these
 * settings.
 */
function auditFacts(
  findings: readonly AuditFinding[],
  design: Design,
  values: Settings,
): Pick<TwinFacts, 'findings' | 'set'> {
  const all = settingsOf(design);
  const exists = (setting: string): boolean => all.some(({ name }) => setting.startsWith(`${name}=`));
  const inFiles = Object.fromEntries(all.map(({ name, defaults }) => [name, defaults.current]));
  const changed = all
    .filter(({ name }) => name in values && name !== 'asWritten' && !differsBetweenFiles(values, name))
    .filter(({ name }) => values[name] !== inFiles[name] || differsBetweenFiles(inFiles, name));
  const changedLines = design.servers
    .flatMap((each) => changedTunables(each.configuration, values))
    .flatMap(({ written }) => written.map(({ at }) => placeText(at)));
  const optionIn = (setting = ''): string => setting.replace(/=.*/, '').replace(/.*\./, '');
  const aboutServers = ['no-fencing', 'fence-delay-eats-timeout', 'no-takeover'];
  const machineName = (name: string): string => serverNamed(design.servers, name)?.node ?? name;
  const stillApplies = (each: AuditFinding): boolean =>
    each.isNotReproducedByTwin !== true &&
    !changedLines.includes(placeText(each)) &&
    !changed.some(({ name }) => optionIn(name) === optionIn(each.set?.[0]));
  return {
    set: changed.map(({ name }) => `${name}=${String(values[name])}`),
    findings: findings.filter(stillApplies).map(({ id, file, line, message, remedy, about, set }) => ({
      id,
      file,
      line,
      message,
      remedy,
      ...(about && { about: aboutServers.includes(id) ? about.map(machineName) : about }),
      ...(set?.every(exists) && { set }),
    })),
  };
}
