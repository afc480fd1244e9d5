// Gives the same settings to `--set` and to the patch of a tuning, and describes the two twins that result.
import { join } from 'node:path';
import { expect } from 'chai';
import { parseConfig } from '../../../../lab/cli/labs/config.ts';
import { assignments } from '../../../../lab/cli/options.ts';
import type { OwnCluster } from '../../../../lab/own-cluster/cluster.ts';
import { collect } from '../../../../lab/own-cluster/input/collect.ts';
import { tunablesOf } from '../../../../lab/own-cluster/patch/edits/tunables.ts';
import { writePatch } from '../../../../lab/own-cluster/patch/write-patch.ts';
import { readCluster } from '../../../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../../../lab/own-cluster/tools/sandbox.ts';
import type { Setting, Settings, Stack } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import type { Element } from '../../../../lab/util/xml/element.ts';
import { parseXml } from '../../../../lab/util/xml/parse.ts';
import { twinOf } from '../../../../provisioners/twin/stack.ts';
import { folderWith, type Files } from '../../../own-clusters/files.ts';
import type { Tunable } from '../../../../lab/own-cluster/formats/tunable.ts';

/** Values for the options that a time or a count would not suit, by the end of their names. */
const valuesByEnding: [RegExp, string][] = [
  [/on-fail$/, 'stop'],
  [/target-role$/, 'Started'],
  [/(?:clone|promoted|master)-node-max$|(?:promoted|master)-max$/, '1'],
  [/clone-max$/, '2'],
  [/(?:notify|interleave|ordered|collocated|symmetric-cluster|stonith-enabled|is-managed)$/, 'true'],
  [/(?:maintenance(?:-mode)?|globally-unique|stop-all-resources)$/, 'false'],
  [/watchdog-timeout$|^auto_tie_breaker$|^last_man_standing$|^two_node$/, '0'],
  [/no-quorum-policy$/, 'freeze'],
  [/\.options$/, 'rw,sync,no_root_squash,insecure'],
  [/\.portals$/, '192.0.2.100:3260'],
  [/\.action$|remote-node$|\.exclusive$|\.lvname$|\.tag$|vg_access_mode$/, ''],
  [/^nopreempt$/, 'on'],
  [/^warntime$/, '0'],
  [/^qdevice\.algorithm$/, 'lms'],
  [/^drbd\.protocol$/, 'B'],
  [/^drbd\.fencing$/, 'resource-only'],
  [/^drbd\..*rate$/, '30M'],
  [/^drbd\.after-sb-/, 'disconnect'],
  [/^drbd\.on-io-error$/, 'pass_on'],
  [/^drbd\.(?:un)?fence-peer$/, '/bin/true'],
];

/** Returns a value that differs from the default, if the option has another one that keeps a twin possible. */
function otherValueOf({ name, defaults: { current } }: Setting): string {
  const listed = valuesByEnding.find(([ending]) => ending.test(name))?.[1];
  if (listed !== undefined) return listed || String(current);
  if (typeof current === 'boolean') return current ? 'off' : 'on';
  if (current === '') return name.includes('-Promoted') ? '23' : '17';
  return String(current).replace(/^\d+/, (digits) => String(Number(digits) + 3));
}

/** Returns a new value for each option of the files, apart from those that `--set` refuses. */
function everyOptionOf(cluster: OwnCluster, twin: Stack, isWanted: (tunable: Tunable) => boolean): string[] {
  const all = [...tunablesOf(cluster.configurations[0]).values()]
    .filter(isWanted)
    .map(({ setting }) => `${setting.name}=${otherValueOf(setting)}`)
    .filter((each) => !each.endsWith('='));
  const problems = twin.validate(resolveSettings({ ...twin, validate: () => [] }, assignments(all)));
  return all.filter(
    (each) => !problems.some((problem) => problem.startsWith(`${each} would have no effect`)),
  );
}

/** Returns a filter that adds each option, such as stop.timeout, to only one of the resources that lack it. */
export function addingEachOnce(): (tunable: Tunable) => boolean {
  const seen = new Set<string>();
  return ({ setting: { name, isOptional } }) => {
    const option = name.replace(/^(?!drbd\.|property\.)[^.]*\./, '.');
    const isRepeated = seen.has(option);
    if (isOptional === true) seen.add(option);
    return isOptional !== true || !isRepeated;
  };
}

/** Returns what XML means, without the ids that tools make up, and whatever the order of its options. */
function meaningOf({ tag, attributes, children }: Element): string[] {
  const own = Object.entries(attributes)
    .filter(([name]) => name !== 'id' || /^(?:primitive|group|clone|master)$/.test(tag))
    .map(([name, value]) => `${name}=${value}`);
  const head = [tag, ...own.sort()].join(' ');
  const members = tag === 'group' ? children.flatMap((each) => each.attributes['type'] ?? []) : [];
  const lines = children.flatMap(meaningOf).map((line) => `${head} > ${line}`);
  return [...(own.length > 0 ? [[head, ...members].join(' ')] : []), ...lines].sort();
}

/** Returns the plan of a twin, and all that runs know about it. A patch moves lines, so their numbers are left out. */
async function described(twin: Stack, settings: Settings) {
  await twin.audit?.(settings);
  const { standIns = [], timers, findings = [] } = twin.twin?.(settings) ?? {};
  const [from = '', to = ''] = twin.topology(settings).nodes.map(({ name }) => name);
  const takeovers = (['node-lost', 'planned'] as const).map((cause) => ({ cause, from, to, emulated: true }));
  const steps = twin.plan(settings, { authkeys: 'x' }).sections.flatMap((section) => section.steps);
  const { detectionMs, heartbeatIntervalMs, pauseLimits, failsBack } = twin.manager(settings);
  const description = {
    steps: steps.map((step) => {
      const cib = step.kind === 'file' && step.path.endsWith('.xml') ? parseXml(step.content) : undefined;
      return cib === undefined ? step : meaningOf(cib);
    }),
    standIns: standIns.map(({ text }) => text),
    findings: findings.map(({ id, message }) => `${id}: ${message}`).sort(),
    timers,
    manager: { detectionMs, heartbeatIntervalMs, pauseLimits, failsBack },
    waits: twin.waits(settings),
    timeouts: twin.timeouts(settings),
    budgets: takeovers.map((takeover) => twin.budget(takeover, settings)),
  };
  return JSON.parse(JSON.stringify(description).replaceAll(/(\.\w+):\d+\b/g, '$1')) as typeof description;
}

/** The test's values need not make sense to an agent or to Pacemaker. `--set` does not ask those either. */
function withVerdictsOf(original: OwnCluster, { configurations: [first], ...rest }: OwnCluster): OwnCluster {
  const { errors = [], refusals = [] } = original.configurations[0].cib ?? {};
  return { ...rest, configurations: [{ ...first, cib: first.cib && { ...first.cib, errors, refusals } }] };
}

/** A patch creates no files, and changes no line with a password, or above a comment. */
function patchable(files: Files): Files {
  const texts = Object.entries(files).map(([file, text]) => [
    file,
    text.replaceAll(/ \w*passw(?:or)?d=\S+|shared-secret [^;]*;|^[ \t]*# .*/gm, ''),
  ]);
  const corosync = 'crm.txt' in files && { 'corosync.conf': 'totem {\n  version: 2\n}\n' };
  return { 'nfs.conf': '[nfsd]\n', ...corosync, ...(Object.fromEntries(texts) as Files) };
}

/**
 * Expects the same twin from `--set` and from the patched files, and returns its steps.
 * @param given arguments of `--set`, or a filter for the options that get a new value
 */
export async function expectSameTwin(
  tools: Tools,
  files: Files,
  given: string[] | ((tunable: Tunable) => boolean) = () => true,
) {
  const path = folderWith(patchable(files));
  const request = { name: 'twin', path, options: parseConfig(files['lab.yaml'] ?? '').twin ?? {} };
  const cluster = await readCluster(await collect(path), tools);
  const twin = twinOf(cluster, request);
  const set = Array.isArray(given) ? given : everyOptionOf(cluster, twin, given);
  const settings = resolveSettings(twin, assignments(set));

  // No patch has the timeouts of SBD, and it has a change completely or not at all.
  const changes = Object.values(Object.groupBy(set, (each) => String(each.startsWith('sbd.'))));
  const copy = join(folderWith({}), 'copy');
  const patch = await writePatch(
    path,
    cluster,
    changes.map((some = []) => ({ change: '', set: some })),
    copy,
  );
  const unpatched = patch.set.filter((each) => set.includes(each));
  expect(unpatched, JSON.stringify(patch.unpatched)).to.deep.equal(
    set.filter((each) => each.startsWith('sbd.')),
  );
  const patchedTwin = twinOf(withVerdictsOf(cluster, await readCluster(await collect(copy), tools)), request);
  // The default of this setting of the twin follows the timers of its files.
  const boot = Object.entries(settings).filter(([name]) => name === 'fence.bootSeconds');
  const patchedSettings = resolveSettings(patchedTwin, {
    ...assignments(unpatched),
    ...Object.fromEntries(boot),
  });

  const bySet = await described(twin, settings);
  expect(bySet).to.deep.equal(await described(patchedTwin, patchedSettings));
  return bySet.steps;
}
