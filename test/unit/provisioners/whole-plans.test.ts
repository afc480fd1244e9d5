// Any change of what a cluster is built from shows as a difference in test/golden/plans/.
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { editionsOf } from '../../../lab/stack/editions.ts';
import { renderMarkdown } from '../../../lab/stack/plans/markdown.ts';
import { expectGolden } from '../../golden.ts';
import { filesOf } from '../../own-clusters/files.ts';
import { storedTools } from '../audit/stored-tools.ts';
import { planOf } from '../stack/plans/plan-of.ts';
import { plannedTwin } from './twin/planned-twin.ts';

const clusterByManager = { pacemaker: 'lost-locks', heartbeat: 'heartbeat-nfs', keepalived: 'keepalived' };

describe('the whole plan', function () {
  const tools = storedTools(this, 'whole-plans');

  for (const stack of stacks)
    for (const { edition } of editionsOf(stack))
      it(`of ${stack.name} is that of its golden file (${edition})`, () => {
        expectGolden(`plans/${stack.name}.${edition}.txt`, renderMarkdown(planOf(edition, {}, stack)));
      });

  for (const [manager, name] of Object.entries(clusterByManager))
    it(`of a twin with ${manager} is that of its golden file`, async () => {
      const { stack, settings } = await plannedTwin(tools, filesOf(name));
      const runbook = renderMarkdown(stack.plan(settings, { authkeys: '<authkeys>' }));
      // A twin is named after its temporary folder.
      expectGolden(`plans/twin-${manager}.txt`, runbook.replaceAll(stack.name, 'my-cluster'));
    });
});
