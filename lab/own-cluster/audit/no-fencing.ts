import type { Configuration } from '../cluster.ts';
import { fenceOutcomeOf } from '../fence-outcome.ts';
import { fencingLevelsOf, isFencingUnknown, isStopped, watchdogPropertyOf } from '../fencing.ts';
import { propertyOf, type Cib } from '../model/cib.ts';
import { startsPacemaker, wordsOf } from '../model/heartbeat.ts';
import { collectHint } from '../input/no-configuration.ts';
import { kindOf, managerOf, resourcesOf } from '../resources.ts';
import { firstLineOf, isOff, optionOf, type Place } from '../source.ts';
import { deviceOf } from './data/devices.ts';
import { unfenceable } from './fencing.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { splitBrainOf } from './split-brain.ts';

type Answers = Parameters<Rule>[1];

/** Checks that each server can be fenced before another one takes over. */
export const noFencing: Rule = (configuration, answers) => {
  const { cib } = configuration;
  if (managerOf(configuration) === 'keepalived') return underKeepalived(configuration) ?? [];
  if (cib === undefined) return underHeartbeat(configuration) ?? [];
  return underPacemaker(configuration, cib, answers) ?? [];
};

const realDeviceRemedy =
  'Give each server a fence device that works even if the server hangs, such as IPMI, and configure it with the exact node name.';

/** Returns the finding for a cluster that takes over without fencing. */
function splitBrainFinding(
  configuration: Configuration,
  at: Place,
  words: { message: string; remedy: string; set?: string[] },
): AuditFinding {
  const { severity, consequence } = splitBrainOf(configuration);
  const { message, ...rest } = words;
  return finding('no-fencing', severity, at, { message, consequence, ...rest });
}

function noDeviceMessage(configuration: Configuration): string {
  return `No device can fence ${unfenceable(configuration).join(' and ')} (${ignoredDevicesText(configuration)}).`;
}

/** Says why the configured devices may not count. */
function ignoredDevicesText(configuration: Configuration): string {
  const stopped = resourcesOf(configuration, 'fence').filter((each) => isStopped(configuration, each));
  if (stopped.length === 0) return 'ssh, kdump and test agents do not count';
  return `target-role=Stopped disables ${stopped.map(({ id }) => id).join(', ')}`;
}

function underKeepalived(configuration: Configuration): AuditFinding | undefined {
  const data = resourcesOf(configuration).find((each) => kindOf(each) === 'drbd' || deviceOf(each));
  if (data === undefined) return undefined;
  return splitBrainFinding(configuration, data.at, {
    message: `keepalived moves ${data.id} without fencing.`,
    remedy: 'Use Pacemaker with a fence device, or accept the risk in lab.yaml.',
  });
}

function underHeartbeat(configuration: Configuration): AuditFinding | undefined {
  const { haCf } = configuration;
  const [node] = wordsOf(haCf, 'node');
  if (node === undefined || startsPacemaker(haCf) || unfenceable(configuration).length === 0)
    return undefined;
  const device = optionOf(haCf, 'stonith', 'stonith_host');
  if (device !== undefined)
    return splitBrainFinding(configuration, device.at, {
      message: noDeviceMessage(configuration),
      remedy: realDeviceRemedy,
    });
  return splitBrainFinding(configuration, node.at, {
    message: 'heartbeat has no fence device.',
    remedy: 'Add stonith_host for each server. Until then, send heartbeats over two independent paths.',
  });
}

function underPacemaker(configuration: Configuration, cib: Cib, answers: Answers): AuditFinding | undefined {
  const enabled = propertyOf(cib.properties, 'fencing-enabled');
  const remedy = `Configure a fence device for each server, and set ${enabled?.name ?? 'stonith-enabled'}=true.`;
  const at = enabled?.at ?? firstLineOf(cib.source.file);
  if (enabled !== undefined && isOff(enabled.value))
    return splitBrainFinding(configuration, at, {
      message: `Fencing is off (${enabled.name}=${enabled.value}).`,
      remedy,
      set: [`property.${enabled.name}=true`],
    });
  const [device] = resourcesOf(configuration, 'fence');
  // The output of 'pcs resource config' omits fence devices, so do not report them as missing.
  if (device === undefined && cib.source.kind === 'pcs-config' && cib.isPartial) return undefined;
  const hasNoDevice = device === undefined && watchdogPropertyOf(configuration) === undefined;
  if (hasNoDevice && isFencingUnknown(configuration))
    return finding('not-checked', 'warning', at, {
      message:
        'lab could read only a part of the configuration, and cannot tell whether the servers are fenced.',
      consequence: 'The audit may have missed problems there.',
      remedy: `Audit the live configuration; ${collectHint}.`,
    });
  if (hasNoDevice)
    return finding('no-fencing', seriousIf(!cib.isPartial), at, {
      message: cib.isPartial
        ? 'Fencing is on, and the part of the configuration that lab could read has no fence device.'
        : 'Fencing is on, but there is no fence device.',
      consequence: 'If this is the whole configuration, Pacemaker starts no resource.',
      remedy,
    });
  return (
    unfenceableServers(configuration, cib, device?.at ?? at) ??
    simulatedWithoutFencing(configuration, answers, at)
  );
}

function unfenceableServers(configuration: Configuration, cib: Cib, at: Place): AuditFinding | undefined {
  const nodes = unfenceable(configuration);
  const outcomes = nodes.map((node) => fenceOutcomeOf(configuration, node));
  const [outcome] = outcomes;
  if (outcome === undefined) return undefined;
  if (outcome.kind === 'pretended' && outcomes.every(({ kind }) => kind === 'pretended')) {
    const { id, type, at: place } = outcome.device;
    const message = `${id} (${type}) reports success without switching a server off, so Pacemaker takes over without real fencing.`;
    return splitBrainFinding(configuration, place, { message, remedy: realDeviceRemedy });
  }
  const remedies = [
    realDeviceRemedy,
    'Location constraints must allow the device on the server that has to use it.',
  ];
  if (fencingLevelsOf(configuration, nodes[0] ?? '').length > 0)
    remedies.push('The device must also be in a fencing level whose devices all work.');
  return finding('no-fencing', seriousIf(!cib.isPartial), at, {
    message: noDeviceMessage(configuration),
    consequence: outcomes.some(({ kind }) => kind === 'impossible')
      ? 'If such a server fails, the others keep waiting for it to be fenced, and nothing takes over.'
      : 'If such a server hangs or loses power, either nothing takes over, or the takeover has no real fencing.',
    remedy: remedies.join(' '),
    about: nodes,
  });
}

function simulatedWithoutFencing(
  configuration: Configuration,
  { simulations }: Answers,
  at: Place,
): AuditFinding | undefined {
  const takeover = simulations?.byNode.find(
    ({ isFenced, afterFailure }) =>
      !isFenced && afterFailure.some(({ resource }) => !resource.agent.startsWith('stonith:')),
  );
  if (takeover === undefined) return undefined;
  return splitBrainFinding(configuration, at, {
    message: `Pacemaker would take over from ${takeover.node} without fencing it.`,
    remedy: 'Look for a rule that switches fencing off.',
  });
}
