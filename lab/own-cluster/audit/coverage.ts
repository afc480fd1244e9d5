import type { OwnCluster } from '../cluster.ts';
import { startsPacemaker, wordsOf } from '../formats/heartbeat.ts';
import { include } from '../formats/keepalived.ts';
import { collectHint } from '../input/collect.ts';
import { exportsOf, kindOf, managerOf, resourcesOf } from '../resources.ts';
import { firstLineOf, valueOf, type Line } from '../source.ts';
import { listed } from '../../util/counted.ts';
import { asSentence } from '../../util/sentence.ts';
import { isWitness } from '../nodes.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { deviceOf, isDrbdDevice, drbdResourceName } from './data/devices.ts';
import { databaseBehindKeepalived, selfReplicating } from './data/keeps-data.ts';
import { groupBy } from '../../util/group-by.ts';

const addFilesRemedy = `Add the missing files; ${collectHint}.`;
const replicationRemedy = 'Check that it replicates synchronously, and then accept this line in lab.yaml.';

function notChecked({ text, at }: Line, remedy = addFilesRemedy): AuditFinding {
  return finding('not-checked', 'warning', at, {
    message: asSentence(text),
    consequence: 'The audit may have missed problems there.',
    remedy,
  });
}

export function unparsedParts({ unread, unchecked, placeholders }: OwnCluster): AuditFinding[] {
  return [
    ...unread.map(({ at, reason, hint }) => notChecked({ text: reason, at }, asSentence(hint ?? ''))),
    ...unchecked.map((each) => notChecked(each, `Audit the live configuration; ${collectHint}.`)),
    ...[...groupBy(placeholders, ({ at }) => at.file).values()].map((inFile) => {
      const all = [...new Set(inFile.map(({ text }) => text))];
      return finding('placeholder', 'warning', inFile[0].at, {
        message: `${listed(all)} ${all.length === 1 ? 'is a placeholder' : 'are placeholders'}.`,
        consequence: 'The rest of the file was checked with made-up values.',
        remedy: `Fill in the values, or use the file from a server; ${collectHint}.`,
      });
    }),
  ];
}

/** Returns a finding for each part of the cluster that is missing from the user's files. */
export const missingParts: Rule = (configuration, { simulations }, cluster) => {
  const { haCf, corosync, cib, drbd, keepalived, sources } = configuration;
  const manager = managerOf(configuration);
  const resources = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  const at = firstLineOf(cib?.source.file ?? resources[0]?.at.file ?? sources[0]?.file ?? '.');
  const managerFiles =
    corosync !== undefined || startsPacemaker(haCf)
      ? 'the configuration of Pacemaker'
      : haCf === undefined
        ? 'haresources, keepalived.conf or the configuration of Pacemaker'
        : 'haresources';
  const drbdReferences = resources.flatMap((each) => {
    const device = deviceOf(each);
    const name =
      kindOf(each) === 'drbd'
        ? valueOf(each.params, 'drbd_resource')
        : isDrbdDevice(device)
          ? (drbdResourceName(configuration, device) ?? device)
          : undefined;
    return name === undefined || name === 'all' ? [] : { name, at: each.at };
  });
  const undefinedResource = drbdReferences.find(
    ({ name }) => !drbd?.resources.some((each) => each.name === name) && !isWitness(configuration, cluster),
  );
  const [unused] =
    resources.length === 0 || drbdReferences.length + resourcesOf(configuration, 'drbd').length > 0
      ? []
      : (drbd?.resources ?? []);
  const isSetUpByPcs = cib?.source.kind === 'pcs' && cib.nodes.length > 0;
  const [nfsWithoutExports] = exportsOf(configuration).length === 0 ? resourcesOf(configuration, 'nfs') : [];
  // A copy made by `lab collect` has both etc/hostname and packages.txt.
  // `lab collect` follows all wildcard includes without braces, so one that matches nothing is not reported as a missing file.
  const isCollected =
    sources.some(({ kind }) => kind === 'hostname') &&
    sources.some(({ file }) => file.endsWith('packages.txt'));
  const database = databaseBehindKeepalived(configuration);
  const gaps: ((Line & { remedy?: string }) | false)[] = [
    manager === undefined && { text: `The cluster resources are unknown: ${managerFiles} is missing`, at },
    manager !== undefined &&
      resources.length === 0 && { text: 'No resource that serves clients was found', at },
    manager === 'heartbeat' &&
      wordsOf(haCf, 'node').length === 0 && {
        text: 'ha.cf is missing or names no node, so nodes and fencing are unknown',
        at,
      },
    manager === 'pacemaker' &&
      corosync === undefined &&
      haCf === undefined &&
      !isSetUpByPcs && { text: 'corosync.conf is missing, so quorum and links are unknown', at },
    undefinedResource !== undefined && {
      text: `No readable DRBD file defines ${undefinedResource.name}`,
      at: undefinedResource.at,
    },
    unused !== undefined && {
      text: `Nothing in these files promotes or uses the DRBD resource ${unused.name}`,
      at: unused.at,
    },
    nfsWithoutExports !== undefined && {
      text: `The exports of ${nfsWithoutExports.id} are unknown: /etc/exports is missing or empty`,
      at: nfsWithoutExports.at,
    },
    simulations?.whyUnreliable !== undefined && {
      text: `The simulation may not match your cluster: ${simulations.whyUnreliable}`,
      at,
    },
    ...(keepalived?.scripts ?? []).map(
      ({ text, at: place, source }) =>
        source === undefined && { text: `The script ${text} is not among the files`, at: place },
    ),
    ...(keepalived?.unchecked ?? []),
    ...(keepalived?.lines ?? [])
      .filter(({ text }) => include.test(text) && !(isCollected && /^[^{]*\*[^{]*$/.test(text)))
      .map((each) => ({ ...each, text: `'${each.text.trim()}' matches none of these files` })),
    ...resourcesOf(configuration, 'filesystem')
      .filter((each) => manager === 'keepalived' && deviceOf(each) === undefined)
      .map((each) => ({ text: `/etc/fstab is missing, or has no entry for ${each.id}`, at: each.at })),
    ...selfReplicating(configuration).map((each) => ({
      text: `lab does not check how ${each.id} replicates its data`,
      at: each.at,
      remedy: replicationRemedy,
    })),
    database !== undefined && {
      text: `This line uses ${database.text}, and lab does not check how that database replicates its data`,
      at: database.at,
      remedy: replicationRemedy,
    },
    ...(cib?.unanswered ?? []).map((each) => ({
      text: `The agent of ${each.id} did not answer within 20 s, so its parameters were not checked`,
      at: each.at,
      remedy: 'If this host was busy, run the audit again.',
    })),
  ];
  return gaps.flatMap((each) => (each === false ? [] : notChecked(each, each.remedy)));
};
