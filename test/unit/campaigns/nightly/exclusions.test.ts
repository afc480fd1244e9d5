import { expect } from 'chai';
import { parseNightConfig } from '../../../../lab/campaigns/nightly/config.ts';
import { nightMatrix, type Matrix, type NightOverrides } from '../../../../lab/campaigns/nightly/matrix.ts';
import { stacks } from '../../../../lab/cli/registry/stacks.ts';
import { scenarios } from '../../../../lab/cli/registry/scenarios.ts';
import { capabilities } from '../../../../lab/provider.ts';
import { UsageError } from '../../../../lab/util/errors.ts';

function matrixOf(pattern: string, choice: NightOverrides = {}): Matrix {
  const text = `stacks: [heartbeat-sarge, {stack: heartbeat-sarge, label: slow}, pacemaker-nfs]
scenarios: [hard-halt, reboot]
exclude:
  - '${pattern}'
`;
  const provider = { name: 'qemu' as const, capabilities: new Set(capabilities) };
  return nightMatrix(parseNightConfig(text), choice, { stacks, scenarios, provider });
}

function excludedBy(pattern: string, choice: NightOverrides = {}): string[] {
  return matrixOf(pattern, choice).without.map(({ cell }) => cell);
}

describe('exclude in nightly.yaml', () => {
  it('skips a cell, and names the line', () => {
    const { cells, without } = matrixOf('pacemaker-nfs/reboot');
    expect(cells).to.have.length(5);
    expect(without).to.deep.equal([
      { cell: 'pacemaker-nfs/reboot', why: 'excluded at nightly.yaml, line 4', isExcluded: true },
    ]);
  });

  it('takes a stack with all its variants, one variant, or *', () => {
    const slow = 'heartbeat-sarge+slow';
    expect(excludedBy('heartbeat-sarge/reboot')).to.deep.equal(['heartbeat-sarge/reboot', `${slow}/reboot`]);
    expect(excludedBy(`${slow}/*`)).to.deep.equal([`${slow}/hard-halt`, `${slow}/reboot`]);
    expect(excludedBy('*/reboot')).to.have.length(3);
  });

  it('yields to options that ask for all that an entry names', () => {
    expect(excludedBy('*/reboot', { scenarios: ['reboot'] })).to.deep.equal([]);
    const cell = 'pacemaker-nfs/reboot';
    expect(excludedBy(cell, { scenarios: ['reboot'] })).to.deep.equal([cell]);
    expect(excludedBy(cell, { stacks: ['pacemaker-nfs'] })).to.deep.equal([cell]);
    expect(excludedBy(cell, { stacks: ['pacemaker-nfs'], scenarios: ['reboot'] })).to.deep.equal([]);
  });

  for (const [pattern, complaint] of [
    ['pacemaker-nsf/reboot', /^nightly.yaml, line 4: exclude: unknown stack 'pacemaker-nsf'$/],
    ['pacemaker-nfs+slow/reboot', /^nightly.yaml, line 4: exclude: unknown stack 'pacemaker-nfs\+slow'$/],
    ['*/kill-*', /^nightly.yaml, line 4: exclude: unknown scenario 'kill-\*'$/],
    ['reboot', /^nightly.yaml, line 4: .*must be stack\/scenario/],
    ['*/*', /^nightly.yaml, line 4: .*must not exclude every cell/],
  ] as const)
    it(`refuses ${pattern}`, () => {
      expect(() => matrixOf(pattern)).to.throw(UsageError, complaint);
    });
});
