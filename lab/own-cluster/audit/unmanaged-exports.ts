import { listed } from '../../util/text/counted.ts';
import { allMountsOf, isBelow, isInNoClone, ownerOf, resourcesOf, starts } from '../resources.ts';
import { mountPointOf } from './data/chain.ts';
import { unreadScriptsAmong } from './data/keeps-data.ts';
import { finding, type Rule } from './finding.ts';

/** Finds a line of /etc/exports for a file system that moves, if the cluster does nothing about NFS. */
export const unmanagedExports: Rule = (configuration) => {
  const resources = resourcesOf(configuration);
  const isManaged = resources.some(
    (each) => starts(each, 'nfs') || starts(each, 'export') || each.type.includes('ganesha'),
  );
  const mounts = allMountsOf(configuration).filter((each) => isInNoClone(ownerOf(configuration, each)));
  const exported = configuration.exports.find(({ directory }) =>
    mounts.some((mount) => isBelow(directory, mountPointOf(mount))),
  );
  if (isManaged || exported === undefined || configuration.cib?.isPartial === true) return [];
  const { directory, at } = exported;
  const unread = unreadScriptsAmong(configuration, resources);
  if (unread.length > 0)
    return finding('not-checked', 'warning', at, {
      message: `lab has found nothing that starts NFS for ${directory}, but it has not read ${listed(unread.map(({ type }) => type))}.`,
      consequence: 'The audit may have missed problems of NFS.',
      remedy: 'If a script, agent or unit of your own starts NFS, add that file to the folder.',
    });
  return finding('unmanaged-export', 'warning', at, {
    message: `${directory} is on a file system that moves, but lab has found no resource that starts NFS or exports it.`,
    consequence:
      'Clients may get errors after a move, and they lose their locks. The running NFS server may also keep the old server from unmounting the disk.',
    remedy:
      'Let the cluster start the NFS server after the file system and before the address. That interrupts the clients, and lab has not tried it: test an edited copy of the files first.',
  });
};
