// What a reader must know about a run on a Vagrant project, besides its figures.
import type { Measurement } from '../../results/measurement.ts';
import type { FaultResult } from '../../results/record.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { listed } from '../../util/text/counted.ts';
import { sharedMountsOf } from '../machines/boots.ts';
import type { KnownMachines } from '../machines/known-machines.ts';
import type { Played } from './project-stage.ts';

const steppedClocks =
  "lab sets the guests' clocks forward after each snapshot and restore, and that alone can keep some software from recovering, " +
  "such as Patroni 3.0. To rule it out, run 'vagrant reload', and cause the fault with 'lab inject' (untried).";

export function projectCautions(
  project: VagrantProject,
  { machines, provider }: KnownMachines,
  { faults, health }: Pick<Played, 'faults' | 'health'>,
): string[] {
  const losesPower = ({ node, effects }: FaultResult): boolean =>
    ['off', 'reset', 'halted'].includes(effects?.power ?? '') &&
    machines.some(({ name, hasWriteCache }) => name === node && hasWriteCache);
  const shared = new Set(machines.flatMap(sharedMountsOf).map(({ point }) => point));
  return [
    health.some(({ ok }) => !ok) && steppedClocks,
    faults.some(losesPower) &&
      `${provider} keeps every write that has reached a virtual disk. A real disk may lose those that were not flushed.`,
    wayOutCaution(project),
    shared.size > 0 && `The snapshot does not undo what the machines write to ${listed([...shared])}.`,
  ].filter((each) => each !== false);
}

function wayOutCaution({ allow = [] }: VagrantProject): string | false {
  if (allow === 'all') return false;
  const reachable = new Intl.ListFormat('en-GB').format(['each other', 'this host', ...allow]);
  return `The machines reached only ${reachable}, so no other fence device could answer.`;
}

interface Observed {
  /** The servers without a journal. */
  unfollowed: readonly string[];
  hasAskedHealth: boolean;
  hasSkippedLock: boolean;
  /** The types of the file systems that the clients use. */
  mountTypes: readonly string[];
}

const spreadsFiles = /gluster|ceph|lustre|beegfs|mfs|moosefs/;

export function notCheckedOnProject(
  { healthy }: VagrantProject,
  { unfollowed, hasAskedHealth, hasSkippedLock, mountTypes }: Observed,
): Measurement['notChecked'] {
  const whyNoHealth =
    healthy === undefined ? 'that needs a command healthy in lab.yaml' : 'the run ended before that';
  return [
    unfollowed.length > 0 && { what: `what ${listed(unfollowed)} logged`, why: 'that needs journalctl' },
    !hasAskedHealth && { what: 'whether the cluster became healthy again', why: whyNoHealth },
    mountTypes.some((type) => spreadsFiles.test(type)) && {
      what: 'files that the volume may keep on other servers',
      why: 'each client writes to one file',
    },
    hasSkippedLock && { what: 'file locks', why: 'a client that is cut off may rightly lose them' },
  ].filter((each) => each !== false);
}
