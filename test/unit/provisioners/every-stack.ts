import { expect } from 'chai';
import { editionsOf } from '../../../lab/stack/editions.ts';
import { withImplied } from '../../../lab/results/implied-settings.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Stack } from '../../../lab/stack.ts';
import { Topology } from '../../../lab/machines/topology.ts';
import { commandsOf, planOf } from '../stack/plans/plan-of.ts';
import { acceptsEverySetting } from './every-setting.ts';
import { explainsTakeovers } from './explains-takeovers.ts';

/** What holds for every stack, whatever it consists of. */
export function keepsTheContract(stack: Stack): void {
  describe(`every stack: ${stack.name}`, () => {
    for (const { edition, blueprint } of editionsOf(stack)) {
      it(`has the same plan every time, on nodes of its topology (${edition})`, () => {
        const plan = planOf(edition, {}, stack);
        expect(JSON.stringify(plan)).to.equal(JSON.stringify(planOf(edition, {}, stack)));
        expect(plan.stack).to.equal(stack.name);
        expect(plan.edition).to.equal(edition);
        const names = Topology.parse(blueprint.topology()).nodes.map((node) => node.name);
        expect(plan.nodes.map((node) => node.name)).to.deep.equal(names);
        for (const step of plan.sections.flatMap((section) => section.steps)) {
          expect(names).to.include.members([...step.nodes]);
          expect(step.nodes).not.to.be.empty;
        }
      });

      it(`has secrets only where they belong (${edition})`, () => {
        for (const step of planOf(edition, {}, stack).sections.flatMap((section) => section.steps))
          if (step.kind !== 'file' || step.secret !== true)
            expect(JSON.stringify(step)).not.to.contain('c0ffee5ec2e7');
      });

      it(`accepts its own defaults (${edition})`, () => {
        const defaults = withImplied(resolveSettings(blueprint, {}));
        for (const setting of stack.settings)
          expect(setting.schema.parse(String(defaults[setting.name])), setting.name).to.equal(
            defaults[setting.name],
          );
      });
    }

    it('serves at an address that its topology lets move, from one of its servers', () => {
      const topology = stack.topology();
      const { address, furtherAddresses = [], network } = stack.service();
      expect(
        topology.serviceAddresses.map((each) => [each.address.split('/')[0], each.network]),
      ).to.deep.equal([address, ...furtherAddresses].map((each) => [each, network]));
      const servers = topology.nodes.filter((node) => node.role === 'server').map((node) => node.name);
      expect(servers).to.include(stack.preferredActive());
    });

    it('says between which signs of life a fault can come', () => {
      const values = resolveSettings(stack, {});
      expect(stack.manager(values).heartbeatIntervalMs).to.be.within(100, stack.manager(values).detectionMs);
    });

    it('waits longer than its budget', () => {
      const values = resolveSettings(stack, {});
      for (const cause of ['node-lost', 'planned'] as const) {
        const { seconds, terms } = stack.budget({ cause, from: 'a', to: 'b', emulated: true }, values);
        expect(seconds).to.be.closeTo(
          terms.reduce((total, term) => total + term.seconds, 0),
          1e-9,
        );
        expect(stack.timeouts(values).takeoverMs).to.be.above(1000 * seconds);
        for (const term of terms) expect(term.from).to.have.length.above(10);
      }
    });

    it('explains its takeovers', () => {
      explainsTakeovers(stack, resolveSettings(stack, {}));
    });

    it('reserves space for its disks and for every log that a run keeps', () => {
      const commands = commandsOf(planOf('current', {}, stack))
        .slice(-4)
        .join('\n');
      const logs = stack.logFiles.filter((path) => path.startsWith('/var/log/'));
      for (const part of ['losetup', 'fallocate', ...logs]) expect(commands).to.include(part);
    });

    it('installs only packages that the image of its platform has', () => {
      const image = stack.platform().image?.packages ?? [];
      for (const step of planOf('current', {}, stack).sections.flatMap((section) => section.steps))
        if (step.kind === 'packages') expect(image).to.include.members([...step.packages]);
    });

    it('lists each erratum once, with a correction, in the order of the article', () => {
      // The last edition has every section of the article.
      const edition = editionsOf(stack).at(-1)?.edition ?? 'current';
      const { errata, ...plan } = planOf(edition, {}, stack);
      const sections = plan.sections.map((section) => section.articleSection);
      for (const { section, says, right } of errata) {
        expect(sections, says).to.include(section);
        expect(right, says).not.to.equal(says);
      }
      const order = errata.map((erratum) => sections.indexOf(erratum.section));
      expect(order).to.deep.equal([...order].sort((a, b) => a - b));
      expect(new Set(errata.map((erratum) => erratum.says)).size).to.equal(errata.length);
    });

    acceptsEverySetting(stack);
  });
}
