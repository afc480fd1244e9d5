// Makes edits in memory. No tool runs, and it does not matter whether a patch could change the user's files.
// Every option keeps its place in those files; a new one gets that of the line above it.
import type { Settings } from '../../../stack.ts';
import type { Configuration, OwnCluster } from '../../cluster.ts';
import { readCorosync } from '../../formats/corosync/read.ts';
import { joinDrbdFiles } from '../../formats/drbd/includes.ts';
import { drbdVersionOf } from '../../formats/drbd/version.ts';
import {
  isCibEdit,
  type CibEdit,
  type DrbdEdit,
  type OptionEdit,
  type Pair,
  type CorosyncEdit,
} from '../../formats/edit.ts';
import { readHaCf } from '../../formats/heartbeat/read.ts';
import { readKeepalivedAfter } from '../../formats/keepalived/config-test.ts';
import { readNfsConf } from '../../formats/nfs/read.ts';
import type { Drbd } from '../../model/drbd.ts';
import { followResourceScripts } from '../../read/resource-scripts.ts';
import { firstLineOf, optionOf, sourcesOf, type Option, type Place, type Source } from '../../source.ts';
import { editedSource } from './draft.ts';
import { targetOf } from './edit-targets.ts';
import { editedCib } from './edited-cib.ts';
import { editsOfSettings, withNextVersions } from './setting-edits.ts';
import { sectionsOf, type Corosync } from '../../model/corosync.ts';

/** Returns the cluster whose files have these settings on every server. */
export function editedCluster(cluster: OwnCluster, values: Settings): OwnCluster {
  const { configurations } = cluster;
  const ofSettings = configurations.map((each) => editsOfSettings(each, values));
  const edits = withNextVersions(configurations, ofSettings);
  const edited = configurations.map((each, n) => withEdits(each, edits[n] ?? []));
  return { ...cluster, configurations: edited as OwnCluster['configurations'] };
}

export function withEdits(configuration: Configuration, edits: readonly OptionEdit[]): Configuration {
  const edited = edits.filter((edit) => !isCibEdit(edit)).reduce(withEdit, configuration);
  const ofCib = edits.filter(isCibEdit);
  if (edited.cib === undefined || ofCib.length === 0) return edited;
  const result = { ...edited, cib: editedCib(edited.cib, ofCib) };
  followResourceScripts(result);
  return result;
}

function withEdit(configuration: Configuration, edit: Exclude<OptionEdit, CibEdit>): Configuration {
  const { cib, drbd, keepalived } = configuration;
  const start = firstLineOf(configuration.sources[0]?.file);
  if (edit.kind === 'sbd') return { ...configuration, sbd: withOption(configuration.sbd, edit, start) };
  if (edit.kind === 'corosync' && configuration.corosync === undefined) {
    const impliedCorosync = cib?.impliedCorosync && withImpliedOption(cib.impliedCorosync, edit, start);
    return { ...configuration, cib: cib && { ...cib, impliedCorosync } };
  }
  const { sources, editor } = targetOf(configuration, edit);
  const replacements = new Map(sources.map((each) => [each, editedSource(each, editor(each.text) ?? [])]));
  const current = (source: Source): Source => replacements.get(source) ?? source;
  const edited = { ...configuration, sources: configuration.sources.map(current) };
  const [file] = replacements.values();
  switch (edit.kind) {
    case 'corosync':
      return { ...edited, corosync: file && readCorosync(file) };
    case 'ha.cf':
      return { ...edited, haCf: file && readHaCf(file) };
    case 'drbd':
      return { ...edited, drbd: drbd && editedDrbd(configuration, drbd, edit, current) };
    case 'keepalived': {
      const [fstab] = sourcesOf(edited, 'fstab');
      const copied = sourcesOf(edited, 'verbatim');
      const read =
        keepalived && readKeepalivedAfter(keepalived.configTest, current(keepalived.source), copied, fstab);
      return { ...edited, keepalived: read };
    }
    case 'nfs.conf': {
      const written = readNfsConf(sourcesOf(edited, 'nfs.conf'), sourcesOf(edited, 'nfs-variables'), []);
      const option = { name: `nfsd.${edit.name}`, value: edit.value };
      return { ...edited, nfsConf: file ? written : withOption(edited.nfsConf, option, start) };
    }
  }
}

/** @param at the place of the option if `options` lack it */
function withOption(options: readonly Option[], { name, value }: Pair, at: Place): Option[] {
  if (optionOf(options, name) === undefined) return [...options, { name, value, at }];
  return options.map((each) => (each.name === name ? { ...each, value } : each));
}

/** Changes the corosync.conf that `pcs cluster setup` would write, of which there is no text. */
function withImpliedOption(corosync: Corosync, edit: CorosyncEdit, start: Place): Corosync {
  const { section: path, name, value } = edit;
  const at = corosync.sections[0]?.at ?? start;
  const added = sectionsOf(corosync, path).length === 0 ? [{ path, options: [], at }] : [];
  const sections = [...corosync.sections, ...added].map((each) =>
    each.path === path ? { ...each, options: withOption(each.options, edit, at) } : each,
  );
  const options = withOption(corosync.options, { name: `${path}.${name}`, value }, at);
  return { ...corosync, sections, options };
}

function editedDrbd(
  configuration: Configuration,
  drbd: Drbd,
  edit: DrbdEdit,
  current: (source: Source) => Source,
): Drbd {
  const files = new Map([...drbd.files].map(([path, source]) => [path, current(source)]));
  const { lines } = joinDrbdFiles([...files.values()]);
  const resources = drbd.resources.map((each) => ({
    ...each,
    options: withOption(each.options, edit, each.at),
  }));
  const common = drbd.common.map((each) => (each.name === edit.name ? { ...each, value: edit.value } : each));
  // Files for DRBD 9 get the policy in the section net, where 8.4 does not accept it.
  const lacking = drbd.resources.find(({ options }) => optionOf(options, edit.name) === undefined);
  const isForNine = edit.name === 'fencing' && drbdVersionOf(configuration) === '9';
  const refusal = isForNine && lacking && { refusedBy84: { text: 'fencing is not in net', at: lacking.at } };
  return { ...refusal, ...drbd, files, lines, resources, common };
}
