import type { TimelineEvent } from '../../results/timeline.ts';
import { reasonOf } from '../../results/log-lines.ts';
import { listed } from '../../util/counted.ts';
import { before, lastMs, nextMs, triggers, work, isServed, hadService, after } from './find-events.ts';
import { longMs, type Teller } from './happening.ts';
import { settingOf, linesWith, together } from './name-settings.ts';
import { metaOf, restartedMs } from './resources.ts';

/** The scheduler logs all actions of a decision within this time. */
const sameMs = 50;

/** Tells of a decision that stops the service without a new place, or that restarts it although nothing has failed. */
const decided: Teller = (event, run) => {
  const { atMs, shows } = event;
  if (run.events.find((each) => each.shows === shows && each.atMs > atMs - sameMs)?.text !== event.text)
    return [];
  const all = run.events.filter((each) => each.shows === shows && Math.abs(each.atMs - atMs) < sameMs);
  const actions = new Set(all.map(({ action }) => action));
  const named = (lines: readonly TimelineEvent[]): string[] => [
    ...new Set(lines.flatMap(({ resource }) => resource ?? [])),
  ];
  const restarts = all.filter(({ action }) => action === 'restart');
  const [first] = restarts;
  if (first !== undefined && before(run, atMs - sameMs, work, { text: first.text })?.text !== first.text) {
    const text = `Pacemaker ${actions.size > 1 ? 'also ' : ''}decides to restart ${listed(named(restarts))}`;
    const setting =
      actions.size > 1
        ? linesWith(run, new RegExp(`\\b(?:group|order)\\b.* ${first.resource ?? ''}\\b`))
        : undefined;
    return [{ text, weight: 'step', setting, quotes: [reasonOf(first)], stopsService: actions.size === 1 }];
  }
  if (![...actions].every((action) => action === 'stop' || action === 'demote')) return [];
  const [resources, quotes] = [named(all), [reasonOf(event)]];
  const toMs = Math.min(...resources.map((each) => restartedMs(each, atMs, run)));
  const fromMs = Math.max(
    atMs,
    lastMs(run, toMs, { kind: ['resource-stopped', 'resource-failed', 'fence-confirmed'] }),
  );
  if (toMs - fromMs < longMs || isServed(run, toMs)) return [];
  const text = 'Pacemaker stops the service, and plans no start on another server';
  return [{ text, weight: 'trouble', quotes, waits: [{ fromMs, toMs, because: text, isRough: true }] }];
};

/** Tells of a node attribute, such as that of a ping resource, if Pacemaker next acts without another reason. */
const attributeChanged: Teller = ({ atMs, resource = '', server = '', value = '' }, run) => {
  const next = after(run, atMs, work, triggers, { shows: 'monitor-failed' });
  // The resources of a server that stops clear their attributes.
  if (next?.action === undefined || next.kind === 'log' || lastMs(run, atMs, work) > atMs - 1000) return [];
  const setting = together(linesWith(run, resource), settingOf(run, ['property.node-health-strategy']));
  const text = `the attribute ${resource} of ${server} becomes ${value}`;
  const stopsService = next.kind === 'resource-stopping' && hadService(run, server, atMs);
  return [{ text, weight: stopsService ? 'trouble' : 'step', setting, stopsService }];
};

/** Pacemaker logs this only for a promoted resource, but with each decision. */
const unmanaged: Teller = ({ atMs, shows, resource = '' }, run) => {
  if (before(run, atMs, work, { shows })?.shows === shows) return [];
  const text = `Pacemaker leaves ${resource} unmanaged`;
  const toMs = nextMs(run, atMs, work, { shows: 'monitor-failed' });
  const setting = 'maintenance-mode, maintenance or is-managed';
  const because = `${text}, and reacts to no failure`;
  return [{ text, weight: 'step', setting, waits: [{ fromMs: atMs, toMs, because, isRough: true }] }];
};

/** Tells that Pacemaker keeps a resource off a server, until an operator or failure-timeout clears its failures. */
const barred: Teller = ({ resource = '', server = '', atMs, shows }, run) => {
  const failure = before(
    run,
    atMs,
    { shows: 'monitor-failed', server },
    { kind: 'resource-failed', node: server },
  );
  if (failure === undefined || failure.action === 'stop' || failure.action === 'demote') return [];
  if (before(run, atMs, { shows, server, resource }) !== undefined) return [];
  const setting =
    failure.action === 'start'
      ? settingOf(run, ['property.start-failure-is-fatal'], 'true')
      : metaOf(run, resource, 'migration-threshold');
  const text = `Pacemaker bans ${resource} from ${server} after its failure`;
  const waits = [{ fromMs: atMs, toMs: restartedMs(resource, atMs, run), because: text }];
  return [{ text, weight: 'trouble', setting, waits }];
};

/** What Pacemaker decided, and on what grounds. */
export const ofDecisions: Record<string, Teller> = {
  decided,
  'attribute-changed': attributeChanged,
  unmanaged,
  barred,
  'failure-expired': ({ resource = '', server = '' }, run) => [
    {
      text: `the failure of ${resource} on ${server} expires`,
      weight: 'step',
      setting: metaOf(run, resource, 'failure-timeout'),
    },
  ],
};
