import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { placeText } from '../../lab/own-cluster/source.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import type { OwnPackages } from '../../lab/machines/platforms/platform.ts';
import { standInText, type TwinFacts } from '../../lab/results/cluster/twin-facts.ts';
import type { LiveSettings, PhaseMarker, Settings, Stack } from '../../lab/stack.ts';
import { stackOf } from '../model/stack-of.ts';
import { versionsOf } from '../parts/guest/system.ts';
import { designOf, type Design } from './design.ts';
import { quotableScripts } from './machines/own-scripts.ts';
import { citableLines, settingLines } from './cited-lines.ts';
import { auditsOf, keptFindings, type AskTools } from './findings.ts';
import { mixedPlatformsOf, platformWith } from './platforms.ts';
import { assignmentsOf, settingsOf } from './settings.ts';
import { editedTwinOf, type EditedTwin } from './edited-twin.ts';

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
  /** If absent, the audit skips the checks that need the tools. */
  askTools?: AskTools;
}

/**
 * Returns the twin of a user's cluster: a stack that runs the user's own files.
 * @throws NoTwinError with what is missing or not supported
 */
export function twinOf(cluster: OwnCluster, { name, path, options, packages, askTools }: TwinRequest): Stack {
  const design = designOf(cluster, options, {}, () => undefined);
  const { manager, topology, storage } = design;
  const clientSetups = design.testedServices.map(({ clientSetup }) => clientSetup);
  const disk =
    storage.resources.length > 0 ? 'DRBD' : storage.devices.length > 0 ? 'a shared disk' : 'no disk';
  const title = `Twin of ${name}: ${clientSetups.map((clientSetup) => clientSetup.title).join(' and ')} with ${disk} and ${manager.title}`;
  const settings = settingsOf(design);
  const editedTwins = new Map<string, EditedTwin>();
  const twinWith = (values: Settings): EditedTwin =>
    editedTwins.getOrInsertComputed(JSON.stringify(values), () => editedTwinOf(cluster, options, values));
  const audits = auditsOf(cluster, askTools);
  const lines = Object.fromEntries(
    design.servers.toReversed().flatMap((each) => Object.entries(settingLines(each.configuration))),
  );
  const factsOf = (values: Settings): TwinFacts => {
    const findings = audits.findingsWith(values);
    return {
      path,
      writes: clientSetups.some(({ records }) => records !== undefined),
      ...(disk === 'a shared disk' && { sharedDisk: true }),
      ...(disk === 'no disk' && { noDisk: true }),
      standIns: twinWith(values).standIns(),
      timers: twinWith(values).timers(),
      lines,
      statements: citableLines(cluster.configurations),
      definitions: definitionsOf(design),
      ...(findings && {
        set: assignmentsOf(design, settings, values),
        findings: keptFindings(findings, design.servers, settings),
      }),
    };
  };
  const stack = stackOf({
    name,
    title,
    twin: factsOf,
    settings,
    validate: (values) => twinWith(values).problems(),
    topology: () => topology,
    platform: platformWith(design.system, packages),
    secretNames: ['authkeys'],
    plan: (values, secrets) => ({
      title,
      introduction: twinWith(values).standIns().map(standInText),
      sections: twinWith(values).sections(secrets),
    }),
    cluster: (values) => twinWith(values).model(),
  });
  const steps: LiveSettings['steps'] = (values, changed) => twinWith(values).liveSteps(changed);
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
    ...mixedPlatformsOf(design, packages),
    audit: audits.run,
    ...(manager.live && { live: { ...manager.live, steps } }),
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
