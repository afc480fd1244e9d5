// Which bugs of Debian's packages a plan corrects, and the settings that give a twin the same.
import type { Configuration } from '../../cluster.ts';
import { editsOfKind, type Edit } from '../../formats/edit.ts';
import {
  hasBug,
  mayHaveBug,
  packaged,
  packagedBugs,
  usesNfsInitScript,
  type BugName,
} from '../../packaged-bugs.ts';
import type { Resource } from '../../model/resource.ts';
import { withEdits } from '../edits/edited-cluster.ts';

const names = Object.keys(packagedBugs) as BugName[];

/** A bug that only the patch makes the cluster meet is corrected even if the user is unlikely to have it. */
export function bugsToCorrect(servers: readonly Configuration[], edits: readonly Edit[]): BugName[] {
  const ofServers = servers.flatMap((configuration) => {
    const patched = withEdits(configuration, editsOfKind(edits, 'param', 'drbd'));
    return names.filter((name) => {
      const bug = packagedBugs[name];
      if (name === 'nfsAgent' && usesNfsInitScript(configuration)) return false;
      // Even without a shared state, the nfsdcld that this agent leaves running can flood the log after a move.
      if (
        name === 'nfsAgent' &&
        packaged(configuration, 'nfsserver').length > 0 &&
        mayHaveBug(configuration, bug)
      )
        return true;
      if (bug.placeIn(patched) === undefined || hasBug(configuration, bug) === false) return false;
      return bug.placeIn(configuration) === undefined || mayHaveBug(configuration, bug);
    });
  });
  return names.filter((name) => ofServers.includes(name));
}

/** Returns the settings of a twin that has every bug which a server may have, apart from those that are corrected. */
export function agentSettings(servers: readonly Configuration[], corrected: readonly BugName[]): string[] {
  const absent = names.filter((name) => servers.every((each) => hasBug(each, packagedBugs[name]) === false));
  if (names.every((name) => absent.includes(name) || 'versions' in packagedBugs[name]))
    return ['agents=corrected'];
  const corrections = names.filter((name) => corrected.includes(name) || absent.includes(name));
  return ['agents=packaged', ...(corrections.length > 0 ? [`corrections=${corrections.join('+')}`] : [])];
}

/** Returns the NFS servers whose bug no plan can correct. A restart can leave their nfsdcld in its endless loop. */
export function unrestartableServers(configuration: Configuration): Resource[] {
  const keepsBug = usesNfsInitScript(configuration) && mayHaveBug(configuration, packagedBugs.nfsAgent);
  return keepsBug ? packaged(configuration, 'nfsserver') : [];
}
