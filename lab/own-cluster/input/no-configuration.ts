import { distinctBy } from '../../util/distinct-by.ts';
import { UsageError } from '../../util/errors.ts';
import { listed } from '../../util/text/counted.ts';
import { measureCommands, type Sighting } from '../other-software.ts';
import type { Source } from '../source.ts';
import { isVagrantfile } from '../../stack/vagrant-project.ts';

export const collectHint = "'lab collect <host>...' copies the files from the servers";

export const ownVagrantHint =
  "if Vagrant or a playbook can build the cluster, 'lab up ./Vagrantfile' tests its real software; see docs/guides/own-vagrant.md";

interface Found {
  sources: readonly Source[];
  others: readonly { file: string; content: string }[];
  reactorFiles: readonly string[];
  sightings: readonly Sighting[];
}

/** Returns the refusal of files in which no cluster manager and no DRBD is configured. */
export function noConfiguration(
  path: string,
  { sources, others, reactorFiles, sightings }: Found,
): UsageError {
  const files = [
    ...reactorFiles.map((file) => `${file} (a drbd-reactor promoter)`),
    ...others.map(({ file, content }) => (content === '' ? file : `${file} (${content})`)),
    ...sources.map(({ file, text }) => (text.trim() === '' ? `${file} (empty)` : file)),
  ];
  const found = `found: ${files.length === 0 ? 'nothing; it is empty' : listed(files, 8)}`;
  const hasNotes = others.some(({ content }) => content.startsWith('notes'));
  const canBeBuilt = others.some(({ file }) => isVagrantfile(file));
  const hint = canBeBuilt ? ownVagrantHint : collectHint;
  const software = mainSoftwareOf(sightings);
  if (software.length === 0)
    return new UsageError(
      `${path} contains no cluster configuration\n` +
        'missing: ha.cf and haresources, or corosync.conf and the configuration of Pacemaker, or keepalived.conf, or the DRBD configuration\n' +
        found,
      hasNotes ? `copy each quoted file, or the commands, into a file of its own; or ${hint}` : hint,
    );
  const names = new Intl.ListFormat('en-GB').format(software.map(({ name }) => name));
  const commands = measureCommands(software.map(({ protocol }) => protocol));
  return new UsageError(
    `the files in ${path} are for ${names}, which lab can neither audit nor build a twin of\n` +
      'it reads only the files of Pacemaker, heartbeat, keepalived and DRBD\n' +
      found,
    `to test the running cluster, cause a failover during: ${commands.join(', or ')}; see docs/guides/real-cluster.md. Or, ${ownVagrantHint}`,
  );
}

/** Returns the software that fails over or keeps data, or else the proxies and web servers. */
function mainSoftwareOf(sightings: readonly Sighting[]): Sighting[] {
  const withRole = (role: Sighting['role']): Sighting[] => sightings.filter((each) => each.role === role);
  const withData = [...withRole('cluster'), ...withRole('store')];
  return distinctBy(withData.length > 0 ? withData : withRole('stateless'), ({ name }) => name);
}
