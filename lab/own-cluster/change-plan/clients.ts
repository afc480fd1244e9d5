// The mount options of the clients.
import { everyClient } from '../../results/change-plan.ts';
import { guestScript } from '../../util/programs/guest-program.ts';
import { editsOfKind } from '../formats/edit.ts';
import { restoreStep } from './backup.ts';
import type { Part, Site, Step } from './part.ts';

const fstab = '/etc/fstab';

export function clientParts({ edits, address, backupOf }: Site): Part[] {
  // The other options only describe how the twin mounts.
  const [timeo] = editsOfKind(edits, 'outside').flatMap(({ name, value }) =>
    name === 'nfs.mountOptions' ? (/\btimeo=\d+/.exec(value) ?? []) : [],
  );
  if (timeo === undefined) return [];
  const mounts = guestScript(new URL('service-mounts.sh', import.meta.url), { address });
  const forEach = (...commands: string[]): string =>
    [mounts, 'for mount in $mounts; do', ...commands.map((each) => `  ${each}`), 'done'].join('\n');
  const timeoIn = (table: string): string =>
    `"$(findmnt ${table} -no OPTIONS "$mount" | grep -Eo 'timeo=[0-9]+' || echo timeo=600)"`;
  const isAsInFile = forEach(`test ${timeoIn('--kernel')} = ${timeoIn('--fstab')} || exit 1`);
  const need: Step = {
    title: `${fstab} has a hard mount of the service`,
    on: everyClient,
    command: [
      forEach('! findmnt --fstab -no OPTIONS "$mount" | grep -w soft || exit 1'),
      'test -n "$mounts"',
    ].join('\n'),
    why: `Leave this client out of CLIENTS, and give its mount the option ${timeo} where it is defined.`,
  };
  const edit: Step = {
    title: `Give the mounts the option ${timeo}`,
    on: everyClient,
    command: forEach(
      String.raw`sed -i -E --follow-symlinks "\@^\s*[^#[:space:]]+\s+$mount\s@ { s/\btimeo=[0-9]+/${timeo}/; t; s/^(\s*(\S+\s+){3}\S+)/\1,${timeo}/; }" ${fstab}`,
    ),
    check: forEach(`test ${timeoIn('--fstab')} = ${timeo} || exit 1`),
  };
  const remount: Step = {
    title: 'Mount again',
    on: everyClient,
    command: forEach('! mountpoint -q "$mount" || umount "$mount"', 'mount "$mount"'),
    check: isAsInFile,
    restarts: 'the mount, so stop the programs that use it first',
    why: 'A remount cannot change this option.',
  };
  return [
    {
      stage: 'clients',
      files: [fstab],
      needs: [need],
      steps: [edit, remount],
      undo: [restoreStep(backupOf('clients'), [fstab], everyClient), remount],
      untried: "The twin's clients cannot unmount while they write.",
    },
  ];
}
