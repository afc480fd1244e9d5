// Which suites `npm test` runs, and in which order. The speed of the host never changes that.
import { join } from 'node:path';

/** `npm test`, `npm test -- --ci` and `npm test -- --complete`. Each has all tests of the one before. */
export type Scope = 'quick' | 'ci' | 'complete';

export interface Suite {
  title: string;
  command: readonly string[];
  /** Its machines run in real time, so nothing else may run meanwhile. */
  needsHostAlone?: boolean;
}

const root = join(import.meta.dirname, '..', '..');
const mocha = join(root, 'node_modules', '.bin', 'mocha');

export const script = (file: string, ...args: string[]): string[] => [
  process.execPath,
  join(root, 'test', file),
  ...args,
];

function choosing(scope: Scope, pattern = ''): string[] {
  return ['--fail-zero', '--grep', `${scope === 'complete' ? '^' : String.raw`^(?!.*\[long])`}${pattern}`];
}

/** @param pattern what the titles of its tests begin with */
export function mochaCommand(scope: Scope, folder: string, pattern?: string): string[] {
  return [
    mocha,
    '--config',
    join('test', folder, '.mocharc.json'),
    '--slow=20000',
    ...choosing(scope, pattern),
  ];
}

const ofOtherStacks = 'one failover of (?!heartbeat-sarge |pacemaker-nfs )';

/** What users would miss most comes first. */
export function suitesOf(scope: Scope): Suite[] {
  const inRealTime = (title: string, folder: string, pattern?: string): Suite => ({
    title,
    command: mochaCommand(scope, folder, pattern),
  });
  /** Without KVM these have virtual time, so they can yield to the others. */
  const yielding = (title: string, folder: string, pattern?: string): Suite => ({
    title,
    command: ['nice', ...mochaCommand(scope, folder, pattern)],
  });
  if (scope === 'quick')
    return [
      yielding('a failover of heartbeat-sarge', 'failover', 'heartbeat-sarge hard-halt'),
      yielding('a failover of pacemaker-nfs', 'stacks', 'one failover of pacemaker-nfs '),
    ];

  const inCi: Suite[] = [
    yielding('three failures of heartbeat-sarge', 'failover', 'heartbeat-sarge '),
    yielding('two failures of pacemaker-nfs', 'failover', 'pacemaker-nfs '),
    yielding('a twin with Pacemaker', 'failover', 'a twin '),
    {
      title: 'Vagrant, without guests',
      command: script('vagrant/run.ts', '--no-guests', ...choosing(scope)),
    },
    yielding('planted losses on NFS', 'calibration', 'planted faults: NFSv3'),
    yielding('commands and nights', 'e2e'),
    // Two suites, so that one core does not get all of them.
    yielding('a failover of the other stacks with Pacemaker', 'stacks', `${ofOtherStacks}pacemaker-`),
    yielding('a failover of each remaining stack', 'stacks', `${ofOtherStacks}(?!pacemaker-)`),
    yielding('own clusters: audit and twins', 'own-clusters', '(?!a tuning of)'),
    inRealTime('the packaged agents, and a change plan', 'agents'),
    // The test of the memory takes over an hour.
    inRealTime('drills of databases and web services', 'drills', '(?!the memory)'),
    inRealTime('the pages, in Chromium', 'pages'),
  ];
  if (scope === 'ci') return inCi;

  return [
    ...inCi,
    yielding('virtual time and workers', 'virtual-time'),
    yielding('faults in a running cluster', 'contract'),
    { title: 'VirtualBox, without Linux guests', command: script('virtualbox/run.ts', ...choosing(scope)) },
    yielding('a split brain of pacemaker-centos7', 'failover', 'pacemaker-centos7 '),
    yielding('a tuning', 'own-clusters', 'a tuning of'),
    yielding('the other planted faults, and real causes', 'calibration', '(?!planted faults: NFSv3)'),
    yielding('every stack, example and finding', 'stacks', `(?!${ofOtherStacks})`),
    yielding('every agent on a twin', 'twins'),
    inRealTime('the election of keepalived', 'keepalived'),
    inRealTime('network rules in guests', 'network', '(?!.*sch_netem)'),
    { ...inRealTime('a measurement of a real cluster', 'real-cluster'), needsHostAlone: true },
    { title: 'Vagrant with guests', command: script('vagrant/run.ts'), needsHostAlone: true },
  ];
}

/** Returns the groups of `install-packages.ts` that the suites need. */
export function packagesOf(scope: Scope): string[] {
  if (scope === 'quick') return ['shellcheck'];
  const servers = scope === 'complete' ? ['drills', 'examples', 'network'] : ['postgres'];
  return ['shellcheck', 'keepalived', ...servers, 'ssh', 'vagrant', 'browser'];
}
