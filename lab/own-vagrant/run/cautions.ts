// What a reader must know about a run on a Vagrant project, besides its figures.
import type { Measurement } from '../../results/measurement.ts';
import type { FaultResult, RunRecord } from '../../results/record.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { listed } from '../../util/text/counted.ts';
import { sharedMountsOf } from '../machines/boots.ts';
import { clockJumps, type Lags } from '../machines/clocks.ts';
import type { KnownMachines } from '../machines/known-machines.ts';

export function projectCautions(
  project: VagrantProject,
  { machines, provider }: KnownMachines,
  faults: readonly FaultResult[],
): string[] {
  const losesPower = ({ node, effects }: FaultResult): boolean =>
    ['off', 'reset', 'halted'].includes(effects?.power ?? '') &&
    machines.some(({ name, hasWriteCache }) => name === node && hasWriteCache);
  const shared = new Set(machines.flatMap(sharedMountsOf).map(({ point }) => point));
  return [
    faults.some(losesPower) &&
      `${provider} keeps every write that has reached a virtual disk. A real disk may lose those that were not flushed.`,
    wayOutCaution(project),
    shared.size > 0 && `The snapshot does not undo what the machines write to ${listed([...shared])}.`,
  ].filter((each) => each !== false);
}

/**
 * A clock that was behind after the restore may have been set in spite of lab. A failure may then be due to the
 * restore, so it is no verdict on the cluster.
 */
export function withClockJumps(
  facts: RunRecord,
  before: Lags,
  after: Lags,
  fails: (facts: RunRecord) => boolean,
): RunRecord {
  const { faults, measurement, broken } = facts;
  const changesClock = ({ name, effects }: FaultResult): boolean =>
    name === 'clock-jump' || effects?.power === 'frozen';
  const changed = faults.filter(changesClock).map(({ node }) => node);
  const jumps = clockJumps(before, new Map([...after].filter(([node]) => !changed.includes(node))));
  if (jumps.length === 0) return facts;
  const reason = `${listed(jumps)}, which may be due to lab's snapshot`;
  return {
    ...facts,
    broken: broken ?? (fails(facts) ? reason : null),
    measurement: measurement && {
      ...measurement,
      cautions: [...measurement.cautions, `During the run, ${reason}. Disable what sets the time there.`],
    },
  };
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
  expectsNoTakeover: boolean;
  hasSkippedLock: boolean;
  /** The types of the file systems that the clients use. */
  mountTypes: readonly string[];
}

const spreadsFiles = /gluster|ceph|lustre|beegfs|mfs|moosefs/;

export function notCheckedOnProject(
  { healthy }: VagrantProject,
  { unfollowed, hasAskedHealth, expectsNoTakeover, hasSkippedLock, mountTypes }: Observed,
): Measurement['notChecked'] {
  const whyNoHealth =
    healthy === undefined ? 'that needs a command healthy in lab.yaml' : 'the run ended before that';
  return [
    unfollowed.length > 0 && { what: `what ${listed(unfollowed)} logged`, why: 'that needs journalctl' },
    !hasAskedHealth && { what: 'whether the cluster became healthy again', why: whyNoHealth },
    expectsNoTakeover && {
      what: 'whether this fault caused a needless takeover',
      why: "lab does not know the cluster's timers",
    },
    mountTypes.some((type) => spreadsFiles.test(type)) && {
      what: 'files that the volume may keep on other servers',
      why: 'each client writes to one file',
    },
    hasSkippedLock && { what: 'file locks', why: 'a client that is cut off may rightly lose them' },
  ].filter((each) => each !== false);
}
