// Simulates keepalived's election for a user's cluster, and derives the findings from it.
import { memoised } from '../../../util/memoised.ts';
import { listed } from '../../../util/text/counted.ts';
import { hasNonstandardName } from '../../file-names.ts';
import type { OwnCluster } from '../../cluster.ts';
import {
  firstLineOf,
  nameOf,
  optionOf,
  placeText,
  type Line,
  type Option,
  type Place,
} from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { droppedTraffic } from './client-traffic.ts';
import { complaintsAbout } from './complaints.ts';
import { stepDownFindings } from './demotion.ts';
import { UndecidedError } from './election.ts';
import { missedTakeovers } from './no-takeover.ts';
import { refusals } from './refusals.ts';
import { scriptFindings } from './script-calls.ts';
import { peersWithoutFile, serversOf, unknownLine, type Server } from './servers.ts';
import { simulate, type Simulation } from './simulate.ts';
import { twoMasters } from './two-masters.ts';

export interface ElectionAudit {
  findings: AuditFinding[];
  /** Undefined if the cluster has no keepalived, or for the reason in `whyNotSimulated`. */
  simulation?: Simulation;
  whyNotSimulated?: string;
}

/** The twin, the findings and the report all ask for the same result. */
export const auditElection = memoised((cluster: OwnCluster) => auditServers(serversOf(cluster), cluster));

function auditServers(servers: readonly Server[], cluster: OwnCluster): ElectionAudit {
  const [first] = servers;
  if (first === undefined) return { findings: [] };
  const unknown = unknownLine(servers, cluster);
  if (unknown !== undefined)
    return { findings: [], whyNotSimulated: `lab cannot evaluate ${placeText(unknown.at)}` };
  const complaints = servers.flatMap(complaintsAbout);
  // After a mistake in the syntax, lab's own objections would only repeat it.
  const mistake = complaints.find(isSerious);
  const excerpts = servers.find((server) => complaintsAbout(server).some((each) => isExcerpt(server, each)));
  if (excerpts !== undefined) return ofExcerpts(excerpts);
  if (mistake !== undefined) return { findings: complaints, whyNotSimulated: correctFirst(mistake) };
  const refused = refusals(servers);
  const ofFiles = [
    ...complaints,
    ...refused,
    ...droppedTraffic(servers),
    ...servers.flatMap((each) => scriptFindings(each, servers)),
  ];
  const obstacle = refused.find(isSerious);
  if (obstacle !== undefined) return { findings: ofFiles, whyNotSimulated: correctFirst(obstacle) };
  const simulated = simulateServers(servers, firstLineOf(first.keepalived.source.file));
  return { ...simulated, findings: [...ofFiles, ...simulated.findings] };
}

/**
 * Returns true if keepalived refuses a file that no server would give to it: one that is not named like a
 * configuration, or that has another name and the instances of several servers.
 */
function isExcerpt({ keepalived: { source } }: Server, complaint: AuditFinding): boolean {
  if (!isSerious(complaint) || !hasNonstandardName(source)) return false;
  return !/\.(?:conf|cfg)\b/.test(nameOf(source)) || complaint.message.includes('already defined');
}

function ofExcerpts({ keepalived: { source } }: Server): ElectionAudit {
  const text =
    'keepalived would refuse this file, but it may be notes and not the keepalived.conf of a server';
  const remedy = 'Give the keepalived.conf of each server, under that name and in a folder of its own.';
  const findings = [{ ...notChecked({ text, at: firstLineOf(source.file) }, remedy), preventsStart: true }];
  return { findings, whyNotSimulated: `${source.file} may be notes` };
}

const correctFirst = (at: Place): string => `correct ${placeText(at)} first`;
const isSerious = ({ severity }: AuditFinding): boolean => severity === 'serious';

function simulateServers(servers: readonly Server[], at: Place): ElectionAudit {
  const reversed = servers.flatMap(optionsOf).find(isReversed);
  if (reversed !== undefined)
    return notSimulated({ text: "lab does not simulate 'reverse'", at: reversed.at });
  try {
    const simulation = simulate(servers);
    const missingPeers = peersWithoutFile(servers);
    const findings = [
      ...twoMasters(simulation),
      ...missedTakeovers(simulation, missingPeers.length > 0),
      ...stepDownFindings(simulation, servers),
      ...missingServers(missingPeers),
      ...servers.flatMap(unsimulatedTracking),
    ];
    return { findings, simulation };
  } catch (error) {
    if (!(error instanceof UndecidedError)) throw error;
    return notSimulated({ text: 'The election has too many states to simulate, or never comes to rest', at });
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
