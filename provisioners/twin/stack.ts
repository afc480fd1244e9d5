import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { placeText } from '../../lab/own-cluster/source.ts';
import type { Tools } from '../../lab/own-cluster/tools/sandbox.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import type { OwnPackages } from '../../lab/machines/platforms/platform.ts';
import { standInText, type StandIn, type TwinFacts } from '../../lab/results/cluster/twin-facts.ts';
import type { LiveSettings, PhaseMarker, Settings, Stack } from '../../lab/stack.ts';
import { stackOf } from '../model/stack-of.ts';
import { versionsOf } from '../parts/guest/system.ts';
import { designOf, type Design } from './design.ts';
import { modelOf } from './model.ts';
import { sectionsOf } from './plan.ts';
import { quotableScripts } from './machines/own-scripts.ts';
import { citableLines, settingLines } from './cited-lines.ts';
import { auditsOf, keptFindings } from './findings.ts';
import { assignmentsOf, settingsOf } from './settings.ts';
import { valuesOf } from '../../lab/own-cluster/patch/edits/tunables.ts';
import { uniformSettings } from '../../lab/results/as-written.ts';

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
  const design = designOf(cluster, options, {}, () => undefined);
  const { manager, topology, storage } = design;
  const { platform } = design.system;
  const clientSetups = design.testedServices.map(({ clientSetup }) => clientSetup);
  const disk =
    storage.resources.length > 0 ? 'DRBD' : storage.devices.length > 0 ? 'a shared disk' : 'no disk';
  const title = `Twin of ${name}: ${clientSetups.map((clientSetup) => clientSetup.title).join(' and ')} with ${disk} and ${manager.title}`;
  const settings = settingsOf(design);
  const variants = new Map<string, Variant>();
  const variantWith = (given: Settings): Variant =>
    variants.getOrInsertComputed(JSON.stringify(given), () => variantOf(cluster, options, given));
  const audits = auditsOf(cluster, tools);
  const lines = Object.fromEntries(
    design.servers.toReversed().flatMap((each) => Object.entries(settingLines(each.configuration))),
  );
  const factsOf = (given: Settings): TwinFacts => {
    const { design: edited, values } = variantWith(given);
    const findings = audits.findingsWith(given);
    return {
      path,
      writes: clientSetups.some(({ records }) => records !== undefined),
      ...(disk === 'a shared disk' && { sharedDisk: true }),
      ...(disk === 'no disk' && { noDisk: true }),
      standIns: standInsOf(cluster, options, given),
      timers: edited.manager.timers(values).filter(({ seconds }) => seconds > 0),
      lines,
      statements: citableLines(cluster.configurations),
      definitions: definitionsOf(design),
      ...(findings && {
        set: assignmentsOf(design, settings, given),
        findings: keptFindings(findings, design.servers, settings),
      }),
    };
  };
  const stack = stackOf({
    name,
    title,
    twin: factsOf,
    settings,
    validate: (given) => {
      const { design: edited, values } = variantWith(given);
      const ofClients = edited.testedServices.flatMap(
        ({ clientSetup }) => clientSetup.validate?.(values) ?? [],
      );
      return [...edited.manager.validate(values), ...ofClients];
    },
    topology: () => topology,
    platform:
      packages === undefined ? platform : { ...platform, image: { ...platform.image, own: packages } },
    secretNames: ['authkeys'],
    plan: (given, secrets) => {
      const { design: edited, values } = variantWith(given);
      const introduction = standInsOf(cluster, options, given).map(standInText);
      return { title, introduction, sections: sectionsOf(edited, values, secrets) };
    },
    cluster: (given) => {
      const { design: edited, values } = variantWith(given);
      return modelOf(edited, values);
    },
  });
  const liveSteps: LiveSettings['steps'] = (given, changed) => {
    const { design: edited, values } = variantWith(given);
    return edited.manager.live?.steps(values, changed) ?? [];
  };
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
    audit: audits.run,
    ...(manager.live && { live: { ...manager.live, steps: liveSteps } }),
    scripts: () => quotableScripts(cluster.configurations.flatMap(({ sources }) => sources)),
    versionsCommand: versionsOf(recordedPackages),
    phases: (takeover, values) => stack.phases(takeover, values).map(withLine),
  };
}

/** The twin of the user's files after some settings have edited them. */
interface Variant {
  design: Design;
  /** The given settings, completed by what the edited files say. */
  values: Settings;
}

function variantOf(
  cluster: OwnCluster,
  options: TwinOptions,
  given: Settings,
  addCaveat: Design['addCaveat'] = () => undefined,
): Variant {
  const design = designOf(cluster, options, uniformSettings(given), addCaveat);
  return { design, values: valuesOf(design.configuration, given) };
}

/** Lists the differences from the user's cluster, by building a throwaway plan and collecting its caveats. */
function standInsOf(cluster: OwnCluster, options: TwinOptions, given: Settings): StandIn[] {
  const found = new Map<string, StandIn>();
  const { design, values } = variantOf(cluster, options, given, ({ file, line }, text, ...weights) => {
    const reliances = weights.filter((each) => each !== 'routine');
    found.getOrInsert(text, {
      file,
      line,
      text,
      ...(weights.includes('routine') && { isRoutine: true }),
      ...(reliances.length > 0 && { reliances }),
    });
  });
  sectionsOf(design, values, { authkeys: 'none' });
  return [...found.values()];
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
