import { activeServer, everyServer, oneServer, standbyServer } from '../../results/change-plan.ts';
import { checkCommand, reloadCommand, whyTwoReloads } from '../../software/corosync/reload.ts';
import { furtherTokenMsOf } from '../../software/corosync/timers.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Configuration } from '../cluster.ts';
import { linkOptionsOf } from '../formats/corosync/links.ts';
import { editsOfKind, type CorosyncEdit, type Edit } from '../formats/edit.ts';
import { sectionsOf } from '../model/corosync.ts';
import { corosyncOf } from '../nodes.ts';
import { valuesOf } from '../patch/edits/tunables.ts';
import { valueOf } from '../source.ts';
import { corosyncConf, filePart, withActivation } from './file-part.ts';
import { allOf, anyOf, hasPrograms, type Part, type Site, type Step } from './part.ts';

const timers = ['token', 'consensus', 'token_coefficient'];

/** config_version is raised from its running value, because it never goes back. */
const optionEdits = (edits: readonly Edit[]): CorosyncEdit[] =>
  editsOfKind(edits, 'corosync').filter(({ name }) => name !== 'config_version');

const runningValue = (key: string): string => `$(running_option ${key})`;
const versionInFile = `$(config_version_in ${corosyncConf})`;

export function corosyncParts(site: Site): Part[] {
  const { configuration } = site;
  const edits = optionEdits(site.edits);
  if (edits.length === 0) return [];
  // The servers must not count votes differently.
  const needsRestart = edits.some(({ section }) => section.startsWith('quorum'));
  const hasVersion = edits.length < editsOfKind(site.edits, 'corosync').length;
  const stage = needsRestart ? 'quorum' : 'quiet';
  const activation = (values: string, reload: (isLoaded: string) => Step[]): Step[] => {
    const hasLoadedVersion = `test "${versionInFile}" = "${runningValue('totem.config_version')}"`;
    const isLoaded = hasVersion ? allOf(values, hasLoadedVersion) : values;
    const raise = hasVersion ? [versionStep(site.backupOf(stage), isLoaded)] : [];
    return [...raise, ...(needsRestart ? restart : reload)(isLoaded)];
  };
  const before = runsWith(configuration, edits, 'before');
  const files = filePart(site, stage, (server) => optionEdits(server.edits));
  const needs: Step[] = [
    hasPrograms('corosync-cmapctl', 'pgrep', needsRestart ? 'systemctl' : 'corosync-cfgtool'),
    {
      title: 'Corosync runs as its file says',
      on: everyServer,
      command: `corosync_runs_as_its_file ${corosyncConf}`,
      why: 'The plan would activate that edit too. Take it back, or activate it first.',
    },
    {
      title: 'Corosync runs with the values that were collected',
      on: everyServer,
      command: before,
      why: `If ${corosyncConf} has other values, collect the files again. Otherwise run '${reloadCommand}'.`,
    },
  ];
  const steps = activation(runsWith(configuration, edits, 'after'), reloadSteps);
  // A server on which Corosync is down reads the file when it starts.
  const undo = activation(before, (isLoaded) => reloadSteps(anyOf('! pgrep -x corosync', isLoaded)));
  return [withActivation(site, files, { needs, steps, undo })];
}

/** Returns the check that Corosync runs as it would after a start with the old or the new file. */
function runsWith(
  configuration: Configuration,
  edits: readonly CorosyncEdit[],
  side: 'before' | 'after',
): string {
  const isTimer = ({ section, name }: CorosyncEdit): boolean => section === 'totem' && timers.includes(name);
  const changed = side === 'after' ? edits.filter(isTimer) : [];
  const settings = {
    ...valuesOf(configuration),
    ...Object.fromEntries(changed.map(({ name, value }) => [name, Number(value)])),
  };
  const corosync = corosyncOf(configuration);
  const furtherTokenMs = furtherTokenMsOf(sectionsOf(corosync, 'nodelist.node').length, settings);
  const others = edits
    .filter((each) => !isTimer(each))
    .map(({ section, name, value }) => {
      const key = `${section}.${name}`;
      const wanted = side === 'after' ? value : (valueOf(corosync?.options, key) ?? '');
      return `test "${runningValue(key)}" = ${shellQuote(wanted)}`;
    });
  return allOf(checkCommand(settings, { furtherTokenMs, links: linkOptionsOf(configuration) }), ...others);
}

function versionStep(backup: string, isLoaded: string): Step {
  const runningVersion = `$(cluster_config_version ${backup}${corosyncConf})`;
  return {
    title: 'Raise config_version',
    on: everyServer,
    command: [
      `version=$((${runningVersion} + 1))`,
      String.raw`sed -i -E --follow-symlinks "s/^(\s*config_version:\s*)[0-9]+/\1$version/" ${corosyncConf}`,
    ].join('\n'),
    check: anyOf(`test "${versionInFile}" -gt "${runningVersion}"`, isLoaded),
    why: 'A server with a lower one cannot join.',
  };
}

function reloadSteps(isLoaded: string): Step[] {
  const title = 'Let Corosync read its file again';
  return [
    { title, on: oneServer, command: reloadCommand, check: isLoaded, why: whyTwoReloads },
    { title: 'Check the running timers', on: everyServer, command: isLoaded },
  ];
}

function restart(isLoaded: string): Step[] {
  const stop = {
    title: 'Stop the cluster',
    command: 'systemctl stop pacemaker corosync',
    check: anyOf('! pgrep -x corosync', isLoaded),
  };
  return [
    { ...stop, on: standbyServer, why: 'The servers must not count votes differently.' },
    { ...stop, on: activeServer, restarts: 'every resource of the cluster' },
    {
      title: 'Start the cluster',
      on: everyServer,
      command: 'systemctl start corosync pacemaker',
      check: allOf('pgrep -x pacemakerd', isLoaded),
    },
  ];
}
