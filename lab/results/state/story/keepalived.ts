import { inSeconds } from '../../figures.ts';
import { hasAddress, isPrimary, runningServers } from '../cluster-state.ts';
import {
  after,
  before,
  clientsStillWrite,
  hadService,
  lastEventMs,
  lastTriggerMs,
  nextMs,
  quotesOf,
  serverAt,
  stateAt,
  type Pattern,
} from './find-events.ts';
import { longWaitMs, type Run, type Describer, type Wait } from './story-line.ts';
import {
  inFilesOf,
  joinNotes,
  citeLines,
  settingNames,
  settingOf,
  settingsOf,
  matchingTimers,
} from './name-settings.ts';

/** Describes a change to MASTER. keepalived does not log what its notify scripts do, so problems are inferred from their effects. */
const becameMaster: Describer = ({ node, atMs }, run) => {
  // If the old master is down or still has the address, it did not hand over, so its advertisements must have timed out.
  const hasTimedOut = Object.entries(stateAt(run, atMs).servers).some(
    ([name, { power, addresses }]) => name !== node && (power !== 'up' || addresses.length > 0),
  );
  const isPreempting = nextMs(run, atMs - 100, { shows: 'outranked' }) < atMs + 100;
  // If the twin's clients only connect and do not write, treat an accepted connection as proof that the service is up.
  const servedKind = run.twin?.writes === false ? 'connection-accepted' : 'service-holder';
  // The clients wait until `toMs`, when the new master serves them or steps down.
  const toMs = nextMs(run, atMs, { kind: servedKind }, { kind: ['became-backup', 'first-reply'], node });
  const timer = hasTimedOut && !isPreempting ? settingOf(run, ['advert_int'], '1') : undefined;
  const setting = timer && inFilesOf(run, node, timer);
  const afterWait = stateAt(run, Math.min(toMs, atMs + longWaitMs));
  const own = afterWait.servers[node]?.addresses ?? [];
  const otherMaster = runningServers(afterWait, ({ addresses }) =>
    addresses.some((each) => own.includes(each)),
  ).find((name) => name !== node);
  if (otherMaster !== undefined && toMs - atMs > 1000) {
    // A server that preempts does hear the other master, so the advertisements may be missing in the other direction.
    const hearsOther = lastEventMs(run, atMs, { shows: 'preempting', node }) > atMs - 2000;
    const text = hearsOther
      ? `${node} preempts ${otherMaster}, but ${otherMaster} keeps the address`
      : `${node} gets no valid advertisements from ${otherMaster} and becomes a second master`;
    const quotes = quotesOf(run, undefined, [lastTriggerMs(run, atMs), atMs + 1000]);
    const otherAnnounces: Pattern = { kind: 'address-announcer', node: otherMaster };
    const untilMs = nextMs(run, atMs + 1000, { kind: 'address-removed' }, otherAnnounces);
    const waits = [{ fromMs: atMs, toMs: untilMs, because: text }];
    const settingsToCheck = `check that keepalived runs there, the network, the firewall, virtual_router_id, version, authentication and ${setting ?? 'advert_int'}`;
    return [{ text, category: 'serious', setting: settingsToCheck, quotes, waits }];
  }
  const master = { text: `${node} becomes master`, category: 'step', setting } as const;
  // Blame the service only if it refuses connections or its disk is not mounted. Otherwise the network may be at fault.
  const isUnready =
    nextMs(run, atMs, { kind: 'connection-refused', node }) < toMs ||
    (run.twin?.noDisk !== true && afterWait.servers[node]?.mounted === false);
  if (toMs - atMs < longWaitMs || !isUnready) return [master];
  const oldPrimary = runningServers(afterWait, isPrimary).find((name) => name !== node);
  const text =
    oldPrimary === undefined
      ? `${node} serves no client ${toMs === Infinity ? 'although it is' : `for ${inSeconds(toMs - atMs)} after it becomes`} master`
      : `DRBD on ${oldPrimary} stays primary, so ${node} cannot promote it`;
  // If DRBD was promoted quickly, quote only what was logged afterwards. `resource: 'any'` includes messages that are not errors.
  const promotedMs = nextMs(run, atMs, { kind: 'promoted', node });
  const fromMs = promotedMs < atMs + longWaitMs ? promotedMs : atMs - 2 * longWaitMs;
  const quotes = quotesOf(
    run,
    oldPrimary ?? node,
    [fromMs, toMs - 100],
    oldPrimary ? {} : { resource: 'any' },
  );
  const category = toMs - atMs > 3 * longWaitMs || oldPrimary !== undefined ? 'trouble' : 'step';
  const startScript = citeLines(run, /^notify(?:_master)? /, node) ?? 'the notify_master script';
  const suspectSetting =
    oldPrimary === undefined
      ? (matchingTimers(run, atMs, toMs, node) ?? startScript)
      : stopScriptOf(run, oldPrimary, atMs);
  const demoted = after(run, atMs + 1000, (each) => each.kind === 'demoted' && each.node !== node);
  // Count only real demotions: `drbdsetup events2` prints `change` for those, and `exists` for the initial state.
  const delayedPromotion =
    demoted?.drbd?.['change'] === 'change' &&
    demoted.atMs < Math.min(toMs, nextMs(run, atMs, { kind: 'promoted' }));
  const demotionText = `DRBD on ${demoted?.node ?? ''} becomes secondary; until now, ${node} could not promote it`;
  // Show the mount, so that users see whether the script hung before or after it.
  const mountedMs = nextMs(run, atMs, { kind: 'mounted', node });
  return [
    master,
    ...(mountedMs < toMs
      ? [{ atMs: mountedMs, text: `${node} mounts the disk`, category: 'step' } as const]
      : []),
    ...(delayedPromotion ? [{ atMs: demoted.atMs, text: demotionText, category } as const] : []),
    {
      atMs: atMs + 1,
      text,
      category,
      setting: suspectSetting,
      quotes,
      waits: [{ fromMs: atMs, toMs, because: text }],
    },
  ];
};

/** Names the script that should have released the disk on the old master. */
function stopScriptOf(run: Run, node: string, atMs: number): string {
  const stepDown = before(
    run,
    atMs + longWaitMs,
    { kind: 'became-backup', node },
    { shows: 'fault-state', node },
  );
  const hook = stepDown?.shows === 'fault-state' ? 'notify_fault' : 'notify_backup';
  if (stepDown !== undefined && stepDown.atMs > atMs - longWaitMs)
    return citeLines(run, new RegExp(`^(?:${hook}|notify) `), node) ?? `add a ${hook} script that demotes it`;
  const cited = citeLines(run, /^(?:notify_stop|shutdown_script) /, node);
  return cited ?? 'if keepalived is stopped, it runs only notify_stop and shutdown_script';
}

/** Reports the FAULT state. If no script failed, the log gives no cause, so the `track_*` lines of keepalived.conf are cited. */
const faultState: Describer = ({ node, atMs }, run) => {
  const check = before(run, atMs + 1, { shows: 'check-failed', node });
  const script = check !== undefined && check.atMs > atMs - 1000 ? check.resource : undefined;
  const setting = script === undefined ? citeLines(run, /^track_(?!script)/, node) : undefined;
  const toMs = nextMs(run, atMs, { kind: 'became-backup', node }, { kind: 'became-master' });
  const peerChangesState: Pattern = (each) =>
    each.node !== node && (each.shows === 'fault-state' || each.kind === 'became-backup');
  const peerEvent = before(run, atMs, peerChangesState);
  const text = `keepalived on ${node} enters the FAULT state`;
  // If this server is the standby, its FAULT state does not affect the clients until the master drops the address.
  const peerDropsAddress: Pattern = (each) => each.kind === 'address-removed' && each.node !== node;
  const releasedMs = nextMs(run, atMs + 1000, peerDropsAddress);
  const addressStaysUnused = [1000, longWaitMs].every(
    (ms) => runningServers(stateAt(run, atMs + ms), hasAddress).length === 0,
  );
  const peerBecomesMaster = (after(run, atMs, { kind: 'became-master' })?.node ?? node) !== node;
  const anotherFaultFollows = nextMs(run, atMs, { shows: 'fault-state' }) <= atMs + longWaitMs;
  // Say that no other server takes over only if this one was not serving. Otherwise the FAULT state itself began the outage.
  const noTakeover =
    addressStaysUnused && !peerBecomesMaster && !anotherFaultFollows && !hadService(run, node, atMs);
  const [fromMs, because] =
    peerEvent?.shows === 'fault-state'
      ? [atMs, 'keepalived is in the FAULT state on both servers']
      : noTakeover
        ? [atMs, `${text}, and no other server takes over`]
        : [releasedMs, `keepalived on ${node} is in the FAULT state, and cannot take over`];
  const waits = fromMs < toMs ? [{ fromMs, toMs, because }] : [];
  const quotes = quotesOf(run, node, [atMs - longWaitMs, atMs - 0.001]);
  // If this event is not already reported as the cause of a wait, report it as what stopped the service.
  const stopsService = waits.length === 0 && hadService(run, node, atMs);
  const entry = { text, category: 'trouble', setting, quotes, waits, stopsService } as const;
  const rise = Number(run.settings[`${script ?? ''}.rise`]);
  const leftMs = nextMs(run, atMs, { kind: 'became-backup', node });
  const hasRecovered = leftMs < nextMs(run, atMs, { shows: 'manager-begun', node });
  if (script === undefined || !(rise > 1) || !hasRecovered || waits.length === 0) return [entry];
  const exit = `${node} leaves the FAULT state, once ${script} has succeeded ${rise} times`;
  const timers = settingsOf(run, [`${script}.rise`, `${script}.interval`]);
  return [entry, { atMs: leftMs, text: exit, category: 'step', setting: timers }];
};

/** Reports that keepalived declares a vrrp_script failed, which it does after `fall` consecutive failures. */
const checkFailed: Describer = ({ node, resource = '', atMs, timedOut }, run) => {
  const text = `the vrrp_script ${resource} ${timedOut === true ? 'times out' : 'fails'} on ${node}`;
  const quotes = quotesOf(run, node, [atMs - 30_000, atMs], { resource });
  const failure = { text, category: 'trouble', quotes } as const;
  // Cite the `script` line only if there is a single vrrp_script: the record does not show which block a line belongs to.
  const isOnlyCheck = settingNames(run, '*.interval').join() === `${resource}.interval`;
  const script = isOnlyCheck ? citeLines(run, /^(?:script|user) /, node) : undefined;
  if (!serverAt(run, node, atMs - 1000)?.addresses.length) return [{ ...failure, setting: script }];
  const timers = settingsOf(run, [
    `${resource}.${timedOut === true ? 'timeout' : 'interval'}`,
    `${resource}.fall`,
  ]);
  // If the server keeps the address, cite weights and priorities: the script's weight may be too small to cause a failover.
  const releasedMs = nextMs(run, atMs - 1000, { kind: 'address-removed', node });
  if (releasedMs > atMs + 2 * longWaitMs) {
    const setting = citeLines(run, /^(?:weight|priority|nopreempt|preempt_delay)/, node) ?? timers;
    const waits = [
      { fromMs: atMs, toMs: releasedMs, because: `${text}, but ${node} stays master`, isVague: true },
    ];
    return [{ ...failure, setting, waits }];
  }
  const value = (name: string): number => Number(run.settings[`${resource}.${name}`] ?? 1);
  const fromMs = atMs - 1000 * value('interval') * value('fall');
  const because = `keepalived waits until the vrrp_script ${resource} has failed often enough`;
  const waits: Wait[] = clientsStillWrite(run, atMs)
    ? []
    : [{ fromMs, toMs: atMs, because, phase: 'monitor' }];
  const stopsService = waits.length === 0 && hadService(run, node, atMs);
  return [{ ...failure, setting: joinNotes(timers, script), waits, stopsService }];
};

/** The story lines for keepalived's decisions, keyed by an event's `kind` or by its more specific label, `shows`. */
export const keepalivedDescribers: Record<string, Describer> = {
  'became-master': becameMaster,
  'fault-state': faultState,
  'check-failed': checkFailed,
};
