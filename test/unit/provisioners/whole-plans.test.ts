// Any change of what a cluster is built from, or of the commands with which scenarios repair it, shows
// as a difference in test/golden/plans/.
import { readdirSync } from 'node:fs';
import { stringify } from 'yaml';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { serversOf } from '../../../lab/machines/topology.ts';
import { editionsOf } from '../../../lab/stack/editions.ts';
import { renderMarkdown } from '../../../lab/stack/plans/markdown.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Settings, Stack } from '../../../lab/stack.ts';
import { expectGolden } from '../../golden.ts';
import { filesOf, published } from '../../own-clusters/files.ts';
import { storedTools } from '../audit/stored-tools.ts';
import { planOf } from '../stack/plans/plan-of.ts';
import { plannedTwin } from './twin/planned-twin.ts';

const clusterByManager = { pacemaker: 'lost-locks', heartbeat: 'heartbeat-nfs', keepalived: 'keepalived' };

/** Returns what scenarios know of a cluster, with each command as it is for two servers. */
function operatorText(stack: Stack, settings: Settings): string {
  const servers = serversOf(stack.topology(settings)).map(({ name }) => name);
  const withCommands = (_key: string, value: unknown): unknown =>
    typeof value === 'function' ? (value as (...nodes: string[]) => unknown)(...servers) : value;
  return stringify(JSON.parse(JSON.stringify(stack.faultTargets(settings), withCommands)), { lineWidth: 0 });
}

/** Returns each step of a runbook, without the machines on which it runs. */
const stepsOf = (runbook: string): string[] =>
  runbook
    .replaceAll(/^## .*\n/gm, '')
    .split(/^\*\*.*?:\*\* /m)
    .slice(1)
    .map((step) => step.trim());

describe('the whole plan', function () {
  const tools = storedTools(this, 'whole-plans');

  async function twinOf(name: string) {
    const { stack, settings } = await plannedTwin(tools, filesOf(name));
    const runbook = renderMarkdown(stack.plan(settings, { authkeys: '<authkeys>' }));
    // A twin is named after its temporary folder.
    return { runbook: runbook.replaceAll(stack.name, 'my-cluster'), operator: operatorText(stack, settings) };
  }

  for (const stack of stacks)
    for (const { edition } of editionsOf(stack))
      it(`of ${stack.name} is that of its golden file (${edition})`, () => {
        expectGolden(`plans/${stack.name}.${edition}.txt`, renderMarkdown(planOf(edition, {}, stack)));
      });

  for (const stack of stacks)
    it(`of ${stack.name} has the operator's commands of its golden file`, () => {
      expectGolden(`plans/${stack.name}.operator.txt`, operatorText(stack, resolveSettings(stack, {})));
    });

  for (const [manager, name] of Object.entries(clusterByManager))
    it(`of a twin with ${manager} is that of its golden file`, async () => {
      const { runbook, operator } = await twinOf(name);
      expectGolden(`plans/twin-${manager}.txt`, runbook);
      expectGolden(`plans/twin-${manager}.operator.txt`, operator);
    });

  it('of every other twin has only the further steps of their golden file', async function () {
    this.timeout('5m');
    const shown = Object.values(clusterByManager);
    const fixtures = readdirSync(new URL('../../fixtures/clusters', import.meta.url));
    const firstTwinOf = new Map<string, string>();
    for (const name of new Set([...shown, ...published, ...fixtures]))
      for (const step of stepsOf((await twinOf(name)).runbook)) firstTwinOf.getOrInsert(step, name);
    const further = [...firstTwinOf].filter(([, name]) => !shown.includes(name));
    expectGolden('plans/twin-others.txt', further.map(([step, name]) => `**${name}:** ${step}\n`).join('\n'));
  });
});
