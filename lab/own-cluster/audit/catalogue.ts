import type { Entry } from './catalogue/entry.ts';
import { coverageFindings } from './catalogue/coverage.ts';
import { drbdFencingFindings } from './catalogue/drbd-fencing.ts';
import { fencingFindings } from './catalogue/fencing.ts';
import { filesFindings } from './catalogue/files.ts';
import { keepalivedFindings } from './catalogue/keepalived.ts';
import { membershipFindings } from './catalogue/membership.ts';
import { nfsAndIscsiFindings } from './catalogue/nfs-and-iscsi.ts';
import { replicationFindings } from './catalogue/replication.ts';
import { resourcesFindings } from './catalogue/resources.ts';

/** The findings under the headings of docs/reference/findings.md. */
export const topics = {
  'Fencing and SBD': fencingFindings,
  'Nodes, links and quorum': membershipFindings,
  "DRBD's fencing and handlers": drbdFencingFindings,
  'Replication and the path of the data': replicationFindings,
  'Resources and constraints': resourcesFindings,
  'NFS and iSCSI': nfsAndIscsiFindings,
  keepalived: keepalivedFindings,
  'Files and packages': filesFindings,
  'Limits of the audit and the twin': coverageFindings,
};

type Topic = keyof typeof topics;
export type FindingId = { [Title in Topic]: keyof (typeof topics)[Title] }[Topic];

/** Every kind of finding. `lab explain <id>`, SARIF and docs/reference/findings.md show them. */
export const catalogue = Object.assign({}, ...Object.values(topics)) as Readonly<Record<FindingId, Entry>>;

export function isFindingId(text: string): text is FindingId {
  return Object.hasOwn(catalogue, text);
}
