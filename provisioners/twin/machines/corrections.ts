import { z } from 'zod';
import {
  debianReleaseOf,
  hasBug,
  packagedBugs,
  type BugName,
  type PackagedBug,
  packaged,
} from '../../../lab/own-cluster/packaged-bugs.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import type { Place } from '../../../lab/own-cluster/source.ts';
import type { Occasion, Reliance } from '../../../lab/results/cluster/twin-facts.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { checkEdit } from '../../parts/guest/check-edit.ts';
import { oneOf } from '../../../lab/stack/setting-values.ts';
import { run } from '../../parts/guest/steps.ts';
import { fencePeerStep } from '../../parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../../parts/pacemaker/portblock-agent.ts';
import {
  correctionCommands,
  initiatorsEdit,
  iscsiTarget,
  portalEdit,
} from '../../../lab/own-cluster/patch/corrections/commands.ts';
import type { Layout } from '../layout/layout.ts';
import { isMixed, nodesOf } from '../layout/systems.ts';
import { always } from '../basics/occasions.ts';
import { implementationOf } from '../layout/iscsi-implementation.ts';
import { portblockAgent } from '../../../lab/software/pacemaker/portblock.ts';

export function agentsSetting(layout: Layout): Setting {
  const isUsersRelease = debianReleaseOf(layout.configuration) === layout.system.release;
  return {
    name: 'agents',
    description:
      "Which agents and units the twin runs. corrected: Debian's, with fixes for known bugs. packaged: Debian's, unchanged; the default if your files come from the twin's release of Debian, or if its servers run different releases.",
    defaults: { current: isUsersRelease || isMixed(layout) ? 'packaged' : 'corrected' },
    schema: oneOf('corrected', 'packaged'),
  };
}

const bugNames = Object.keys(packagedBugs) as BugName[];

/**
 * With these bugs, nfsdcld logs in an endless loop after a planned move, and an emulated second takes half a minute.
 * A mixed twin is there for such moves, so it corrects them by default.
 */
const floodingBugs = ['nfsAgent', 'nfsScript'] satisfies BugName[];

export function correctionsSetting(layout: Layout): Setting {
  const hasDefault = isMixed(layout) && resourcesOf(layout.configuration, 'nfs').length > 0;
  const list = new RegExp(`^(?:none$|(?:${bugNames.join('|')})(?:\\+|$))+$`);
  return {
    name: 'corrections',
    description: `The bugs that the twin corrects although agents=packaged, joined with +: ${bugNames.join(', ')}.`,
    schema: z.string().regex(list, `expected none, or some of ${bugNames.join('+')}`),
    defaults: { current: hasDefault ? floodingBugs.join('+') : '' },
    isOptional: true,
  };
}

/** Returns true if the twin corrects this bug. Without a bug, returns true if it corrects all. */
export function correctsAgents(settings: Settings, bug?: PackagedBug): boolean {
  const listed = String(settings['corrections'] ?? '').split('+');
  return (
    settings['agents'] === 'corrected' ||
    bugNames.some((name) => packagedBugs[name] === bug && listed.includes(name))
  );
}

/** A fix for a bug in one of Debian's packages. */
interface Correction {
  bug: PackagedBug;
  /** Returns the line for which the twin needs the fix, if any. The user's own cluster may not need it. */
  neededAt: (layout: Layout) => Place | undefined;
  /** When the bug would show. */
  when: Occasion;
  /** Absent if the steps that set up heartbeat have the fix. */
  steps?: (nodes: readonly string[]) => PlanStep[];
}

function firstOfType(type: string, implementation?: string): Correction['neededAt'] {
  return ({ configuration }) =>
    resourcesOf(configuration)
      .filter((each) => each.type === type)
      .find(
        (each) => implementation === undefined || implementationOf(configuration, each) === implementation,
      )?.at;
}

const agents = '/usr/lib/ocf/resource.d';
const packagedHint = 'use --set agents=packaged to run the agents unchanged';
const onRelease: Occasion = { events: ['unmounted', 'release-begun', 'resource-failed'] };

const corrections: readonly Correction[] = [
  {
    bug: packagedBugs.fencePeer,
    neededAt: firstOfType('drbd'),
    when: { events: ['fence-confirmed'] },
    steps: (nodes) => [fencePeerStep(nodes, packagedHint)],
  },
  {
    bug: packagedBugs.portblock,
    neededAt: ({ configuration }) =>
      resourcesOf(configuration, 'portblock').find(({ agent }) => agent !== portblockAgent)?.at,
    when: always,
    steps: (nodes) => [
      run(nodes, 'Let portblock find its rule', [
        correctionCommands.portblock.command(),
        checkEdit(`${agents}/heartbeat/portblock`, ['^DROP${w}[a-z0-9]*', '^DROP${w}${prot}'], packagedHint),
      ]),
    ],
  },
  {
    bug: packagedBugs.portal,
    neededAt: firstOfType('iSCSITarget', 'lio-t'),
    when: always,
    steps: (nodes) => [
      run(nodes, 'Let the agent create the default portal', [
        portalEdit,
        checkEdit(iscsiTarget, ['if true; then'], packagedHint),
      ]),
    ],
  },
  {
    bug: packagedBugs.initiators,
    neededAt: firstOfType('iSCSITarget', 'tgt'),
    when: always,
    steps: (nodes) => [
      run(nodes, 'Let the agent admit all initiators by default', [
        initiatorsEdit,
        checkEdit(iscsiTarget, ['allowed_initiators:-ALL}'], packagedHint),
      ]),
    ],
  },
  {
    bug: packagedBugs.nfsAgent,
    neededAt: firstOfType('nfsserver'),
    when: onRelease,
    steps: (nodes) => [
      run(nodes, 'Let the agent control NFS through systemd', ['chmod 644 /etc/init.d/nfs-kernel-server']),
    ],
  },
  {
    bug: packagedBugs.fsidd,
    neededAt: ({ configuration }) => resourcesOf(configuration, 'nfs', 'export')[0]?.at,
    when: onRelease,
    steps: (nodes) => [run(nodes, 'Disable fsidd', ['systemctl disable fsidd.service'])],
  },
  {
    bug: packagedBugs.nfsScript,
    neededAt: ({ configuration }) => packagedBugs.nfsScript.placeIn(configuration),
    when: onRelease,
  },
  {
    bug: packagedBugs.heartbeatUnit,
    neededAt: ({ configuration, mainFile }) => packagedBugs.heartbeatUnit.placeIn(configuration) && mainFile,
    when: { events: ['manager-restarting'] },
  },
];

export function correctionSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { configuration, nodes, addCaveat } = layout;
  const nfsnotify = resourcesOf(configuration).find(({ type }) => type === 'nfsnotify');
  if (nfsnotify !== undefined)
    addCaveat(
      nfsnotify.at,
      "Debian's nfsnotify does not notify clients, so the twin may lose NFSv3 locks that your cluster would keep.",
      { what: "Debian's nfsnotify, which notifies nobody", when: { events: ['lock-lost'] }, isHarsher: true },
    );
  const copy = resourcesOf(configuration).find(({ agent }) => agent === portblockAgent);
  if (copy !== undefined)
    addCaveat(copy.at, `${portblockAgent} is lab's corrected copy of portblock.`, 'routine');
  const ofBugs = corrections.flatMap(({ bug, neededAt, when, steps }) => {
    const affected = layout.systemGroups.filter(({ system }) => bug.releases.includes(system.release));
    const at = affected.length > 0 ? neededAt(layout) : undefined;
    if (at === undefined) return [];
    const { part, flaw } = bug;
    const isMet = bug.placeIn(configuration) !== undefined;
    const releases = affected.map(({ system }) => system.release);
    const original = `Debian ${releases.join(' and ')}'s ${part}`;
    const correction = steps?.(affected.flatMap(nodesOf)) ?? [];
    if (!correctsAgents(settings, bug)) {
      const reliance: Reliance = { what: `${original}, which ${flaw}`, when, isHarsher: true };
      if (isMet)
        addCaveat(
          at,
          `The twin runs ${original}, which ${flaw}. Use --set agents=corrected to fix that.`,
          reliance,
        );
      return [];
    }
    const corrected = `${part} is corrected, because it ${flaw}.`;
    const files = isMixed(layout) ? layout.servers.map((server) => server.configuration) : [configuration];
    const mayHideBug = isMet && files.some((each) => hasBug(each, bug) !== false);
    const reliances = mayHideBug ? [{ what: `lab's correction of ${original}, which ${flaw}`, when }] : [];
    if (correctsAgents(settings)) {
      const howToKeep = `If your servers run Debian ${releases.join(' or ')}, use --set agents=packaged to keep the bug.`;
      addCaveat(at, `${corrected} ${howToKeep}`, ...reliances);
    } else if (isMixed(layout))
      addCaveat(at, `${corrected} Use --set corrections=none to keep the bug.`, ...reliances);
    else addCaveat(at, corrected);
    return correction;
  });
  return [...(copy === undefined ? [] : [portblockStep(nodes)]), ...ofBugs];
}

/** The service may move once while a twin is built. The packaged agent then leaves nfsdcld in its endless loop. */
export function leftoverSteps({ configuration, nodes }: Layout, settings: Settings): PlanStep[] {
  const hasBuggyAgent =
    packaged(configuration, 'nfsserver').length > 0 && !correctsAgents(settings, packagedBugs.nfsAgent);
  const stop = 'systemctl is-active --quiet nfs-server || systemctl stop nfsdcld';
  return hasBuggyAgent ? [run(nodes, 'Stop nfsdcld where NFS does not run', [stop])] : [];
}
