import { expect } from 'chai';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { phaseFacts, phaseLabel } from '../../../lab/results/phases.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';

describe('the table of phases', () => {
  const takeovers = (['node-lost', 'planned'] as const).flatMap((cause) =>
    [{}, { restarts: true as const }].map((more) => ({
      cause,
      from: 'nfs01',
      to: 'nfs02',
      emulated: true,
      ...more,
    })),
  );

  for (const stack of stacks)
    it(`has every phase of ${stack.name}, and two that follow each other in different colours`, () => {
      const settings = resolveSettings(stack, {});
      for (const takeover of takeovers) {
        const names = stack.phases(takeover, settings).map(({ name }) => name);
        const colours = names.map((name) => phaseFacts(name)?.colour);
        expect(colours, names.join()).not.to.include(undefined);
        colours.forEach((colour, i) => {
          expect(colour, `${names[i - 1] ?? ''} and ${names[i] ?? ''}`).not.to.equal(colours[i - 1]);
        });
      }
    });

  it('calls a phase of a user’s own stack by its own name', () => {
    expect(phaseLabel('warm-up')).to.equal('warm-up');
    expect(phaseFacts('constructor')).to.equal(undefined);
  });
});
