// Simulates keepalived's election for a user's cluster, and derives the findings from it.
import { listed } from '../../../util/text/counted.ts';
import type { OwnCluster } from '../../cluster.ts';
import { optionOf, placeText, type Line, type Option } from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { UndecidedError } from './election.ts';
import { missedTakeovers } from './no-takeover.ts';
import { refusals } from './refusals.ts';
import { peersWithoutFile, serversOf, unknownLine, type Server } from './servers.ts';
import { simulate, type Simulation } from './simulate.ts';
import { twoMasters } from './two-masters.ts';

export interface ElectionAudit {
  findings: AuditFinding[];
  /** Undefined if the cluster has no keepalived, or for the reason in `whyNotSimulated`. */
  simulation?: Simulation;
  whyNotSimulated?: string;
}

export function auditElection(cluster: OwnCluster): ElectionAudit {
  const servers = serversOf(cluster);
  const [first] = servers;
  if (first === undefined) return { findings: [] };
  const unknown = unknownLine(servers, cluster);
  if (unknown !== undefined)
    return { findings: [], whyNotSimulated: `lab cannot evaluate ${placeText(unknown.at)}` };
  const refused = refusals(servers);
  if (refused[0] !== undefined)
    return { findings: refused, whyNotSimulated: `correct ${placeText(refused[0])} first` };
  const reversed = servers.flatMap(optionsOf).find(isReversed);
  if (reversed !== undefined)
    return notSimulated({ text: "lab does not simulate 'reverse'", at: reversed.at });
  try {
    const simulation = simulate(servers);
    const missingPeers = peersWithoutFile(servers);
    const findings = [
      ...twoMasters(simulation),
      ...missedTakeovers(simulation, missingPeers.length > 0),
      ...missingServers(missingPeers),
      ...servers.flatMap(unsimulatedTracking),
    ];
    return { findings, simulation };
  } catch (error) {
    if (!(error instanceof UndecidedError)) throw error;
    const at = { file: first.keepalived.source.file, line: 1 };
    return notSimulated({ text: 'lab cannot tell whether the election comes to rest', at });
  }
}

function optionsOf({ keepalived: { instances, checks, processes } }: Server): Option[] {
  return [...instances, ...checks, ...processes].flatMap(({ options }) => options);
}

function isReversed({ name, value }: Option): boolean {
  return /^(?:weight|track_(?:script|process|interface))$/.test(name) && value.endsWith(' reverse');
}

const tryByHand = 'Try a takeover on your servers, and then accept this line in lab.yaml.';

function notChecked({ text, at }: Line, remedy: string): AuditFinding {
  const consequence = 'The audit may have missed problems there.';
  return finding('not-checked', 'warning', at, { message: `${text}.`, consequence, remedy });
}

function notSimulated(reason: Line): ElectionAudit {
  return { findings: [notChecked(reason, tryByHand)], whyNotSimulated: reason.text };
}

function missingServers(peers: readonly Option[]): AuditFinding[] {
  const text = `No file is known to belong to ${listed(peers.map(({ value }) => value))}`;
  return peers
    .slice(0, 1)
    .map(({ at }) => notChecked({ text, at }, 'Add the keepalived.conf of each server.'));
}

function unsimulatedTracking(server: Server): AuditFinding | [] {
  const option = optionOf(optionsOf(server), 'track_file', 'track_bfd');
  if (option === undefined) return [];
  return notChecked(
    { text: `The simulation of the election leaves out ${option.name}`, at: option.at },
    tryByHand,
  );
}
