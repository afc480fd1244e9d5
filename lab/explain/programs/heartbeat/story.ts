import { isPrimary } from '../../../results/state/cluster-state.ts';
import { after, before, between, lastMs } from '../../evidence/events.ts';
import { serverAt } from '../../evidence/states.ts';
import type { Describer, Describers } from '../../story/story-line.ts';
import { standbyDelay } from '../../../software/heartbeat/timers.ts';
import { scriptsIn, withoutArguments } from '../../../software/heartbeat/log.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';

/**
 * Tells how the resources that a server takes over differ from those that its peer has released, or that it
 * starts.
 */
const takeoverBegun: Describer = (event, run) => {
  const difference = differentGroup(event, run);
  const skipped = skippedScripts(event, run);
  if (difference !== undefined) return { text: difference, category: 'step', isNeeded: true };
  if (skipped.length === 0) return undefined;
  return {
    text: `heartbeat on ${event.node} takes over, but does not start ${skipped.join(' or ')}`,
    category: 'step',
    isNeeded: true,
  };
};

function differentGroup(
  ...[{ node, subject, atMs, value = '' }, run]: Parameters<Describer>
): string | undefined {
  const { node: peer = node, value: released = value } =
    before(run, atMs, { kind: 'release-begun', subject }) ?? {};
  if (peer === node || value === released) return undefined;
  const own = value.split(' ');
  const others = released.split(' ');
  const added = own.filter((each) => !others.includes(each));
  const lacking = others.filter((each) => !own.includes(each));
  if (added.length > 0) return `haresources of ${node} has ${added.join(' ')}, unlike that of ${peer}`;
  if (lacking.length > 0) return `haresources of ${node} lacks ${lacking.join(' ')}, unlike that of ${peer}`;
  return `haresources of ${node} has the order ${withoutArguments(value)}, unlike that of ${peer}`;
}

/**
 * heartbeat leaves out a script whose status action reports that it runs. It never reaches those after a
 * script that fails.
 */
function skippedScripts(...[{ node, atMs, value = '' }, run]: Parameters<Describer>): string[] {
  const end = after(
    run,
    atMs,
    { node, shows: 'script-failed' },
    { node, kind: ['takeover-complete', 'takeover-failed'] },
  );
  const server = serverAt(run, node, atMs);
  if (end === undefined || server === undefined || isPrimary(server)) return [];
  const scripts = scriptsIn(value);
  const reached =
    end.kind === 'takeover-complete'
      ? scripts
      : scripts.slice(0, Math.max(0, scripts.indexOf(end.resource ?? '')));
  const started = between(run, atMs, end.atMs, { kind: 'resource-starting', node }).map(
    ({ subject }) => subject,
  );
  return started.length === 0 ? [] : [...new Set(reached)].filter((script) => !started.includes(script));
}

const standbyRequested: Describer = ({ node, subject, atMs, kind }, run) => {
  const hasFailed = before(run, atMs, { kind: ['takeover-failed', kind], node })?.kind === 'takeover-failed';
  const stoppedMs = lastMs(run, atMs, { kind: ['takeover-failed', 'resource-stopping'], node });
  if (
    !hasFailed ||
    subject !== node ||
    Math.abs(atMs - stoppedMs - standbyDelay.ms) > standbyDelay.toleranceMs
  )
    return undefined;
  return {
    text: `${node} asks to go standby`,
    category: 'step',
    setting: 'heartbeat waits 30 s after its last stop',
  };
};

export const heartbeatDescribers: Describers = {
  'takeover-begun': takeoverBegun,
  'takeover-failed': ({ node }) => ({ text: `${node} gives up its takeover`, category: 'trouble' }),
  'standby-requested': standbyRequested,
  'manager-restarting': ({ node, atMs }, run) => ({
    text: `heartbeat on ${node} restarts itself`,
    category: 'trouble',
    quotes: quotesOf(run, around(atMs, 30_000), { server: node, about: ['heartbeat'] }),
  }),
};
