import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { isDue, resultsIn } from '../../../bench/results-tables.ts';
import { stackNamed, stacks } from '../../../lab/cli/registry.ts';
import { harmfulErrors } from '../../../lab/results/clients/client-errors.ts';
import type { BuiltInFailure } from '../../../lab/results/nights/known-failure.ts';
import { summaryOf } from '../../../lab/results/summarise.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { knownFailures } from '../../../provisioners/parts/known-failures.ts';
import { galleryRun } from '../../fixtures/gallery.ts';

const page = readFileSync(new URL('../../../docs/results.md', import.meta.url), 'utf8');
const results = new Map(
  [...resultsIn(page)].filter(([key]) => stacks.some(({ name }) => key.startsWith(`${name}/`))),
);
const listed = new Map<string, BuiltInFailure>(
  Object.entries(knownFailures).flatMap(([stack, byScenario]) =>
    Object.entries(byScenario).map(([scenario, failure]) => [`${stack}/${scenario}`, failure] as const),
  ),
);

/** docs/results.md shows that these cells fail, but neither it nor a stored record shows which check. */
const withoutEvidence = [
  'pacemaker-centos7/standby-loss',
  'pacemaker-centos7/replication-cut',
  'pacemaker-centos7/resync-under-load',
  'pacemaker-centos7/disk-stall',
  'pacemaker-centos7/both-servers-down',
  'pacemaker-centos7/degraded-boot',
  'pacemaker-centos7/both-disks-fail',
  'heartbeat-etch-apache/hang-heartbeat',
  'heartbeat-etch-iscsi/kill-heartbeat',
  'heartbeat-etch-iscsi/hang-heartbeat',
  'heartbeat-etch-iscsi/both-disks-fail',
];

/**
 * Records of built-in scenarios on built-in stacks. The checks of all other entries follow from the text of
 * docs/results.md.
 */
const records = [
  'both-disks',
  'attempt-reset',
  'brief-write',
  'one-way-split',
  'wasted-attempt',
  'failback-to-old-data',
  'split-without-writes',
  'switched-on-by-hand',
  'full-send-buffer',
  'stuck-closing',
  'monitor-waits-for-drbd',
  'web-on-lossy-link',
  'mail-during-failure',
  'whole-file-gone',
  'target-stays-dead',
  'vm-on-slow-disk',
];

describe('the known failures of the built-in stacks', () => {
  it('cover every stack', () => {
    expect(Object.keys(knownFailures)).to.have.members(stacks.map(({ name }) => name));
  });

  it('are the cells that fail in docs/results.md, and those that fail by chance', () => {
    const failsByChance = (key: string): boolean => listed.get(key)?.byChance === true;
    const failing = [...results]
      .filter(([key, text]) => text.startsWith('**fail**') || failsByChance(key))
      .map(([key]) => key);
    expect([...listed.keys(), ...withoutEvidence].sort()).to.deep.equal(failing.sort());
  });

  it('lose as many writes as docs/results.md shows, within 20 %', () => {
    for (const [key, text] of results) {
      // The page has no figures for a cell that is due to be measured.
      if (isDue(text)) continue;
      const shown = Number(/(\d+) lost/.exec(text)?.[1] ?? 0);
      expect(listed.get(key)?.lostWrites ?? 0, key).to.be.closeTo(shown, 0.2 * shown);
    }
  });

  for (const name of records)
    it(`have the checks and errors of the record ${name}`, () => {
      const run = summaryOf(galleryRun(name), null);
      expect(run.settings).to.deep.equal(resolveSettings(stackNamed(run.stack), 'current', {}));
      const { checks = [], errors = [] } = listed.get(`${run.stack}/${run.scenario}`) ?? {};
      const failed = run.failed
        .filter((check) => check.verdict === 'fail' && check.name !== 'no-acknowledged-write-lost')
        .map((check) => check.name);
      expect(checks).to.have.members(failed);
      expect(errors).to.have.members(
        Object.keys(harmfulErrors(run.errors, { lock: run.lock, diskWasFull: false })),
      );
    });
});
