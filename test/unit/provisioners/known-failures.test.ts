import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { isDue, resultsIn } from '../../../bench/results-tables.ts';
import { stackNamed, stacks } from '../../../lab/cli/registry/stacks.ts';
import { judgeNight } from '../../../lab/campaigns/nightly/regressions/judge-night.ts';
import type { RunSummary } from '../../../lab/results/run-summary.ts';
import type { BuiltInFailure } from '../../../lab/results/nights/known-failure.ts';
import { summaryOf } from '../../../lab/results/summarise.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { knownFailures } from '../../../provisioners/parts/known-failures.ts';
import { galleryRun } from '../../fixtures/gallery.ts';
import { nightWith, runsOf } from '../campaigns/nightly/regressions/night-of.ts';

const page = readFileSync(new URL('../../../docs/reference/results.md', import.meta.url), 'utf8');
const results = new Map(
  [...resultsIn(page)].filter(([key]) => stacks.some(({ name }) => key.startsWith(`${name}/`))),
);
const listed = new Map<string, BuiltInFailure>(
  Object.entries(knownFailures).flatMap(([stack, byScenario]) =>
    Object.entries(byScenario).map(([scenario, failure]) => [`${stack}/${scenario}`, failure] as const),
  ),
);

/** What real runs of failing cells have shown in virtual time, from their summaries. */
const failedCells = readFileSync(new URL('../../fixtures/failed-cells.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as FailedCell);

interface FailedCell extends Pick<RunSummary, 'seed' | 'lost' | 'damaged' | 'lock' | 'errors'> {
  cell: string;
  checks: string[];
}

/** Returns the regressions of a first night with one run that has this harm. */
function regressionsOf(harm: Partial<RunSummary>, builtInFailure: BuiltInFailure | undefined): string[] {
  const input = nightWith(runsOf('tonight', [28], { verdict: 'fail', ...harm }), { history: new Map() });
  const cells = input.night.cells.map((cell) => ({ ...cell, builtInFailure }));
  return judgeNight({ ...input, night: { ...input.night, cells } })
    .cells.flatMap(({ findings }) => findings)
    .filter(({ weight }) => weight === 'regression')
    .map(({ message }) => message);
}

/** Records of built-in scenarios on built-in stacks. */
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

  it('are the cells that fail in docs/reference/results.md, and those that fail by chance', () => {
    const failsByChance = (key: string): boolean => listed.get(key)?.byChance === true;
    const failing = [...results]
      .filter(([key, text]) => text.startsWith('**fail**') || failsByChance(key))
      .map(([key]) => key);
    expect([...listed.keys()].sort()).to.deep.equal(failing.sort());
  });

  it('lose as many writes as docs/reference/results.md shows, within 20 %', () => {
    for (const [key, text] of results) {
      // The page has no figures for a cell that is due to be measured.
      if (isDue(text)) continue;
      const shown = Number(/(\d+) lost/.exec(text)?.[1] ?? 0);
      expect(listed.get(key)?.lostWrites ?? 0, key).to.be.closeTo(shown, 0.2 * shown);
    }
  });

  for (const name of records)
    it(`keep a night with the record ${name} green`, () => {
      const { stack, scenario, settings, failed, errors, lost, damaged, lock } = summaryOf(
        galleryRun(name),
        null,
      );
      // A record may be older than some of the settings.
      expect(resolveSettings(stackNamed(stack), {})).to.deep.include(settings);
      const harm = { failed, errors, lost, damaged, lock };
      expect(regressionsOf(harm, listed.get(`${stack}/${scenario}`))).to.deep.equal([]);
    });

  for (const { cell, checks, ...figures } of failedCells)
    it(`keep a night with ${cell} green, which would be red without them`, () => {
      const failed = checks.map((name) => ({ name, verdict: 'fail' as const, message: '' }));
      expect(regressionsOf({ ...figures, failed }, listed.get(cell))).to.deep.equal([]);
      expect(regressionsOf({ ...figures, failed }, undefined)).not.to.deep.equal([]);
    });
});
