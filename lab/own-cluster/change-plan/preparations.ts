// What the user's system must have before its configuration changes: agents, folders and corrections.
import { dirname } from 'node:path/posix';
import { everyServer, oneServer } from '../../results/change-plan.ts';
import { portblockCopyCommands, whyPortblockCopy } from '../../software/pacemaker/portblock.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { editsOfKind, type Edit } from '../formats/edit.ts';
import { hasBug, packagedBugs, type BugName, type PackagedBug } from '../packaged-bugs.ts';
import { dopdPrograms } from '../patch/dopd.ts';
import { resourcesOf } from '../resources.ts';
import { valueOf } from '../source.ts';
import { restoreStep } from './backup.ts';
import { correctionCommands } from '../patch/corrections/commands.ts';
import { bugsToCorrect } from '../patch/corrections/needed.ts';
import { cibLacks } from './pacemaker/cib-checks.ts';
import type { Correction } from './pacemaker/parts.ts';
import { addedPortblocks } from './pacemaker/state.ts';
import { anyOf, hasPrograms, type Part, type Site, type Step } from './part.ts';

export function addsDopd(edits: readonly Edit[]): boolean {
  return editsOfKind(edits, 'ha.cf', 'drbd').some(({ value }) => /dopd|drbd-peer-outdater/.test(value));
}

/** Returns apart the corrections that Pacemaker must not meet unprepared. */
export function preparationsOf(site: Site): { parts: Part[]; ofAgents: Correction[] } {
  const configurations = site.servers.map(({ configuration }) => configuration);
  const corrections = bugsToCorrect(configurations, site.edits).map((name) => correctionPart(site, name));
  const ofAgents = corrections.filter(
    ({ touched }) => site.configuration.cib !== undefined && touched.length > 0,
  );
  const parts = [
    ...scopeParts(site),
    ...portblockParts(site),
    ...corrections.filter((each) => !ofAgents.includes(each)),
    ...(addsDopd(site.edits) ? [dopdPart(site)] : []),
  ];
  return { parts, ofAgents };
}

function filesPart({ backupOf }: Site, files: string[], steps: Step[]): Part {
  return {
    stage: 'quiet',
    files,
    steps,
    undo: files.length === 0 ? [] : [restoreStep(backupOf('quiet'), files)],
  };
}

function correctionPart(site: Site, name: BugName): Correction {
  const { configuration } = site;
  const bug: PackagedBug = packagedBugs[name];
  const { command, check, files, undo, note, agents = [], isSafe } = correctionCommands[name];
  const backup = site.backupOf('quiet');
  const where = bug.versions ? `If you run ${bug.versions.text}` : `On Debian ${bug.releases.join(' and ')}`;
  const sentences = [
    `${where}, ${bug.part} ${bug.flaw}.`,
    bug.consequence,
    hasBug(configuration, bug) === true ? [] : 'On other systems, this does no harm.',
    note ?? [],
  ];
  const why = sentences.flat().join(' ');
  const { release } = site.twin;
  const isOnTwin = release !== undefined && bug.releases.includes(release);
  const unproven = isOnTwin ? undefined : `The twin's ${bug.part} is missing, or does not have this bug.`;
  const step = { title: `Correct ${bug.part}`, on: everyServer, command: command(backup), check, why };
  const part = filesPart(site, files, [{ ...step, dependsOn: agents, unproven }]);
  if (undo !== undefined)
    part.undo.push({ title: `Use ${bug.part} as before`, on: everyServer, ...undo(backup), unproven });
  const needs =
    isSafe === undefined
      ? []
      : [{ title: isSafe.title, on: oneServer, command: cibLacks(isSafe.unless), why: isSafe.why }];
  return { ...part, needs, touched: agents };
}

const portblockCopy = '/usr/lib/ocf/resource.d/lab/portblock';

/** A copy or a folder that exists is left alone, because other services may be using it. */
function portblockParts(site: Site): Part[] {
  const portblocks = addedPortblocks(site.edits);
  if (portblocks.length === 0) return [];
  const inUse = resourcesOf(site.configuration, 'portblock').map(({ params }) =>
    valueOf(params, 'tickle_dir'),
  );
  const folders = new Set(portblocks.flatMap(({ params }) => params['tickle_dir'] ?? []));
  const install: Step = {
    title: 'Install a corrected copy of portblock',
    on: everyServer,
    command: portblockCopyCommands.join('\n'),
    check: `test -x ${portblockCopy}`,
    why: whyPortblockCopy,
  };
  const isInstalled: Step = {
    title: 'The corrected copy of portblock is installed',
    on: everyServer,
    command: anyOf(`test ! -e ${site.backupOf('quiet')}/done`, `test -x ${portblockCopy}`),
    why: 'Undo the first stage, and make it again.',
  };
  const isUnused = unusedCheck(
    portblockCopy,
    anyOf(
      `test -e ${site.backupOf('quiet')}${portblockCopy}`,
      cibLacks('//primitive[@provider="lab"][@type="portblock"]'),
    ),
  );
  return [
    {
      ...filesPart(site, [portblockCopy], [install]),
      needs: [hasPrograms('iptables', 'unshare')],
      undoNeeds: [isUnused],
    },
    { stage: 'restart', needs: [isInstalled], steps: [], undo: [] },
    ...[...folders].filter((folder) => !inUse.includes(folder)).map(folderPart),
  ];
}

function unusedCheck(path: string, command: string): Step {
  return {
    title: `No resource uses ${path}`,
    on: oneServer,
    command,
    why: 'Remove that resource first, as docs/guides/portblock.md describes.',
  };
}

function folderPart(path: string): Part {
  const [folder, disk] = [shellQuote(path), shellQuote(dirname(path))];
  const create: Step = {
    title: `Create ${path}`,
    on: everyServer,
    command: `if mountpoint -q ${disk}; then mkdir -p -m 700 ${folder}; fi`,
    check: `! mountpoint -q ${disk} || test -d ${folder}`,
    why: 'portblock lists the connections of the clients in this folder. Only the active server creates it.',
  };
  const remove: Step = {
    title: `Remove ${path}`,
    on: everyServer,
    command: `rm -f ${folder}/[0-9]*\nrmdir ${folder}`,
    check: `test ! -e ${folder}`,
  };
  const isUnused = unusedCheck(path, cibLacks(`//nvpair[@name="tickle_dir"][@value="${path}"]`));
  return { stage: 'quiet', steps: [create], undoNeeds: [isUnused], undo: [remove] };
}

/** Pacemaker accepts a parameter that the agent lacks, and the clients would still lose their locks. */
function scopeParts({ configuration, edits }: Site): Part[] {
  const ids = editsOfKind(edits, 'param').flatMap(({ id, name }) => (name === 'nfs_server_scope' ? id : []));
  const agents = resourcesOf(configuration).flatMap(({ id, agent }) => (ids.includes(id) ? agent : []));
  const needs = [...new Set(agents)].map((agent): Step => ({
    title: `${agent} knows nfs_server_scope, which came with resource-agents 4.10`,
    on: everyServer,
    command: `crm_resource --show-metadata ${shellQuote(agent)} | grep 'name="nfs_server_scope"'`,
    why: "Add the output of 'dpkg -l' or 'rpm -qa' to your files as packages.txt, and tune again.",
  }));
  return needs.length === 0 ? [] : [{ stage: 'restart', needs, steps: [], undo: [] }];
}

function dopdPart(site: Site): Part {
  const links = ['dopd', 'drbd-peer-outdater'].map((name) => `${dopdPrograms}/${name}`);
  const tools = ['/lib/drbd/drbdsetup-84', '/sbin/drbdsetup', '/sbin/drbdmeta'];
  const link: Step = {
    title: `Provide dopd in ${dopdPrograms}`,
    on: everyServer,
    command: [
      `mkdir -p ${dopdPrograms}`,
      'for name in dopd drbd-peer-outdater; do for folder in /usr/libexec/heartbeat /usr/lib64/heartbeat; do',
      `  [ ! -x $folder/$name ] || [ -e ${dopdPrograms}/$name ] || ln -s $folder/$name ${dopdPrograms}/`,
      'done; done',
    ].join('\n'),
    check: links.map((each) => `test -x ${each}`).join(' && '),
    why: 'The patch expects it there, and some systems install it elsewhere.',
  };
  const permit: Step = {
    title: 'Let dopd change the state of DRBD',
    on: everyServer,
    command: `for tool in ${tools.join(' ')}; do\n  [ ! -e $tool ] || { chgrp haclient $tool && chmod 4750 $tool; }\ndone`,
    check: `test -x /sbin/drbdmeta && ! stat -Lc %a:%G ${tools.join(' ')} 2>/dev/null | grep -vx 4750:haclient`,
    why: 'dopd runs as hacluster. Repeat this after an upgrade of drbd-utils.',
  };
  return filesPart(site, [...links, ...tools], [link, permit]);
}
