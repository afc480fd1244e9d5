import { expect } from 'chai';
import type { PlannedCell } from '../../../../lab/campaigns/nightly/matrix.ts';
import { builtInFailureOf } from '../../../../lab/cli/nights/built-in-failure.ts';
import { stackNamed } from '../../../../lab/cli/registry/stacks.ts';
import { scenarioNamed } from '../../../../lab/cli/registry/scenarios.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { exampleCell } from '../../../fixtures/night-plans.ts';

describe('the list of known failures applies', () => {
  const stack = stackNamed('heartbeat-sarge');
  const scenario = scenarioNamed('split-brain');
  const cell = exampleCell(stack.name, scenario.name);
  const withSettings = (overrides: object): PlannedCell => {
    return { cell, stack, scenario, settings: resolveSettings(stack, overrides) };
  };
  const planned = withSettings({});

  it('to default settings, even if they are spelled out', () => {
    expect(builtInFailureOf(planned)?.checks).to.deep.equal(['locks-kept']);
    expect(builtInFailureOf(withSettings({ deadtime: 10 }))).to.equal(builtInFailureOf(planned));
  });

  it('to no other settings', () => {
    for (const overrides of [
      { deadtime: 11 },
      { system: 'debian-13' },
      { recommended: 'on' },
      { load: 'stream' },
    ])
      expect(builtInFailureOf(withSettings(overrides)), JSON.stringify(overrides)).to.equal(undefined);
  });

  it("not to a user's stack or scenario with a built-in name", () => {
    expect(builtInFailureOf({ ...planned, stack: { ...stack } })).to.equal(undefined);
    expect(builtInFailureOf({ ...planned, scenario: { ...scenario } })).to.equal(undefined);
  });
});
