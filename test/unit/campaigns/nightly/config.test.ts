import { expect } from 'chai';
import { resultsIn } from '../../../../bench/results-tables.ts';
import { builtInFailureOf } from '../../../../lab/cli/nights/built-in-failure.ts';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { stacks } from '../../../../lab/cli/registry/stacks.ts';
import { scenarios } from '../../../../lab/cli/registry/scenarios.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { defaultNight, parseNightConfig } from '../../../../lab/campaigns/nightly/config.ts';
import { durationSeconds, formatDuration, campaignLimits } from '../../../../lab/util/time/duration.ts';
import { nightMatrix } from '../../../../lab/campaigns/nightly/matrix.ts';
import { capabilities } from '../../../../lab/provider.ts';
import { complaintOf, expectGolden } from '../../../golden.ts';

const docs = fileURLToPath(new URL('../../../../docs/', import.meta.url));

describe('nightly.yaml', () => {
  it('may be absent or empty: every stack, every scenario, once, and nights that change nothing are accepted', () => {
    expect(parseNightConfig('').config).to.deep.equal(defaultNight.config);
    const { stacks: named, scenarios: listed, repeats, accept, rules, budget } = defaultNight.config;
    expect([named, listed, repeats, accept, budget]).to.deep.equal([
      undefined,
      undefined,
      1,
      'unchanged',
      undefined,
    ]);
    expect(rules.shiftShare).to.equal(0.1);
  });

  it('takes a stack by its name, or with what is special about it', () => {
    const { config, lineOf } = parseNightConfig(
      'stacks:\n  - heartbeat-sarge\n  - stack: heartbeat-sarge\n    label: slow\n    settings:\n      nfs:\n        version: 3\n',
    );
    expect(config.stacks).to.deep.equal([
      'heartbeat-sarge',
      { stack: 'heartbeat-sarge', label: 'slow', settings: { nfs: { version: 3 } } },
    ]);
    expect(lineOf(['stacks', 1])).to.equal('nightly.yaml, line 3');
    expect(lineOf(['stacks', 1, 'settings', 'nfs', 'version'])).to.equal('nightly.yaml, line 7');
  });

  it('refuses mistakes with their line, as in the golden file', () => {
    const mistakes = [
      'repeats: 2\nscenario: [a]\n',
      'stacks:\n  - stack: a\n    lable: b\n',
      'rules:\n  shiftShar: 1\n',
      'repeats: 0\n',
      'stacks: []\n',
      'stacks:\n  - a\n  - 5\n',
      'stacks:\n  - stack: a\n    label: Not It\n',
      '\nbudget: soon\n',
      'notify: ftp://x\n',
      'accept: always\n',
      'rules:\n  shiftShare: -1\n',
      'repeats: 1\nrepeats: 2\n',
      'a: "\n',
    ];
    const complaints = mistakes.map((text) => `${text}---\n${complaintOf(() => parseNightConfig(text))}\n`);
    expectGolden('errors/nightly-yaml.txt', complaints.join('\n'));
  });

  it('refuses a few lines of aliases that make something huge', () => {
    const rows = Array.from({ length: 12 }, (_, i) => {
      const before = `*a${i},`.repeat(9);
      return i === 0 ? 'a0: &a0 [x]' : `a${i}: &a${i} [${before.replaceAll(`*a${i}`, `*a${i - 1}`)}]`;
    });
    expect(() => parseNightConfig(rows.join('\n'))).to.throw(UsageError, /alias/);
  });

  const example = readFileSync(`${docs}nightly.example.yaml`, 'utf8');
  const provider = { name: 'qemu' as const, capabilities: new Set(capabilities) };
  const cellsOf = (text: string) =>
    nightMatrix(parseNightConfig(text), {}, { stacks, scenarios, provider }).cells;

  it('has an example that leaves the stack and the provider to lab.yaml', () => {
    const { config } = parseNightConfig(example);
    expect(config).to.not.have.any.keys('stacks', 'settings', 'provider');
    expect(config.rules).to.deep.equal(defaultNight.config.rules);
  });

  it('has an example whose cells all pass in docs/reference/results.md, or are known failures', () => {
    const results = resultsIn(readFileSync(`${docs}reference/results.md`, 'utf8'));
    const cells = cellsOf(example);
    expect(cells).to.have.length(2 * stacks.length);
    for (const planned of cells) {
      const { key } = planned.cell;
      const isKnownToFail = builtInFailureOf(planned) !== undefined;
      expect(planned.cell.settings, key).to.deep.equal({});
      expect(results.get(key)?.split(' ')[0], key).to.equal(isKnownToFail ? '**fail**' : 'pass');
    }
  });

  it('has an example whose keys in comments are valid too', () => {
    const all = example.replaceAll(/^# (?=\w+:(?: |$)(?!\$)|  )/gm, '');
    expect(cellsOf(all).map(({ cell }) => cell.key)).to.include('heartbeat-sarge+slow/link-flap');
  });
});

describe('a time', () => {
  it('is read in days, hours and minutes', () => {
    expect(durationSeconds('4h', '--budget')).to.equal(14_400);
    expect(durationSeconds('90m', '--budget')).to.equal(5400);
    expect(durationSeconds('1h30m', '--budget')).to.equal(5400);
    expect(durationSeconds('1d', '--budget')).to.equal(86_400);
  });

  for (const text of ['', '0h', 'h', '4', '-4h', '4h x', '1e3m'])
    it(`is not ${JSON.stringify(text)}`, () => {
      expect(() => durationSeconds(text, '--budget', campaignLimits)).to.throw(UsageError, '--budget');
    });

  it('is spoken of as people do', () => {
    expect([0, 45, 90, 3600, 3900, 7200].map(formatDuration)).to.deep.equal([
      '0 s',
      '45 s',
      '2 min',
      '1 h',
      '1 h 5 min',
      '2 h',
    ]);
  });
});
