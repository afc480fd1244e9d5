// Finds what goes wrong when the addresses leave a server that is still running, and that holds a disk.
import { distinctBy } from '../../../util/distinct-by.ts';
import type { Resource } from '../../model/resource.ts';
import type { State } from '../../model/keepalived.ts';
import { releasedBy, type Released } from '../../shell/takeover-commands.ts';
import { optionOf, placeText, valueOf } from '../../source.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { callOfCheck } from './check-commands.ts';
import { holdersOf, isOut, type Masters } from './election.ts';
import type { Router } from './routers.ts';
import { assumedPeer, type Server } from './servers.ts';
import { affectedBy, failureOf, type Simulation, type Trial } from './simulate.ts';

/** A master loses its addresses, although its server keeps running. */
interface StepDown {
  router: Router;
  state: State;
  /** A clause such as `ash returns`. */
  cause: string;
  /** The server that takes the addresses back, if that is the cause. */
  returning?: string;
}

const disksOf = ({ instance }: Router): Resource[] =>
  instance.resources.filter(
    ({ type, params }) => type === 'drbddisk' || isDrbdMount(type, valueOf(params, 'device')),
  );

const isDrbdMount = (type: string, device = ''): boolean =>
  type === 'Filesystem' && device.startsWith('/dev/drbd');

const holdsStorage = ({ instance }: Router): boolean =>
  instance.resources.some(({ type }) => type === 'drbddisk' || type === 'Filesystem');

export function stepDownFindings(simulation: Simulation, servers: readonly Server[]): AuditFinding[] {
  const stepDowns = stepDownsIn(simulation).filter(({ router }) => holdsStorage(router));
  const byRouter = [...Map.groupBy(stepDowns, ({ router }) => placeText(router.instance.at)).values()];
  const found = byRouter.flatMap((own) => {
    const { router } = own[0];
    const server = servers.find(({ name }) => name === router.server) ?? servers[0];
    // A failback is the most likely cause, so it comes first.
    const sorted = own.toSorted(
      (a, b) => Number(b.returning !== undefined) - Number(a.returning !== undefined),
    );
    const byState = distinctBy(sorted, ({ state }) => state);
    const kept = byState.flatMap((each) => (server === undefined ? [] : keptDisk(each, server)));
    return [...kept.slice(0, 1), ...byState.flatMap(failback)];
  });
  found.push(...simulation.trials.flatMap((trial) => keptAfterStop(trial, servers)));
  // The servers may share their scripts.
  return distinctBy(found, (each) => each.id + placeText(each));
}

function stepDownsIn({ trials, starts }: Simulation): StepDown[] {
  const simulated = trials.flatMap(({ routers, part, failed, before, after, recovered }): StepDown[] => {
    if (!routers.some(holdsStorage)) return [];
    const election = { routers, failed: [failed] };
    const leaving = before.filter((router) => after.some((masters) => !masters.includes(router)));
    const failing = (failed.kind === 'server' ? [] : leaving).map((router): StepDown => ({
      router,
      state: isOut(router, election) ? 'FAULT' : 'BACKUP',
      cause: failureOf(part),
    }));
    const risen =
      failed.kind === 'server' ? [...new Set(after.flat())].filter((each) => !before.includes(each)) : [];
    // Of several standbys, another one may have risen instead. That is no failback.
    const isTakenBack = (router: Router, masters: Masters): boolean =>
      !masters.includes(router) &&
      router.addresses.some((address) => holdersOf(address, masters).includes(part.server));
    const displaced = risen.filter((router) => recovered.some((masters) => isTakenBack(router, masters)));
    return [...failing, ...displaced.map((router) => displacedBy(part.server, router))];
  });
  // The priority of the assumed peer is unknown. If the servers preempt, one of them takes the addresses back.
  const assumed = starts
    .flatMap(({ routers }) => routers)
    .filter(({ server, preempts }) => server === assumedPeer && preempts)
    .map((router) => displacedBy('the server with the higher priority', router));
  return [...assumed, ...simulated];
}

function displacedBy(returning: string, router: Router): StepDown {
  return { router, state: 'BACKUP', cause: `${returning} returns`, returning };
}

function failback({ router: { instance }, returning }: StepDown): AuditFinding | [] {
  if (returning === undefined) return [];
  return finding('fails-back', 'warning', optionOf(instance.options, 'state')?.at ?? instance.at, {
    message: `${instance.name} moves back when ${returning} returns.`,
    consequence: 'Clients stall a second time, at an unplanned moment.',
    remedy:
      "Set 'state BACKUP' and 'nopreempt' on all servers, with priorities below 255. Checks then must have no weight.",
  });
}

/** Matches commands that end the server or its DRBD altogether, or do so to a peer. */
const drasticCommand =
  /\b(?:reboot|poweroff|halt|shutdown|sysrq-trigger|ipmitool|fence_\w+|stonith|drbddisk|(?:stop|restart) +drbd|drbd(?:\.service)? +(?:stop|restart))\b/;
/** Matches the commands with which a new master or a check may demote DRBD. */
const otherDemotion = /\bssh\b.*(?:secondary|\.sh\b)|\bipmitool\b|\bfence_\w+/;

const diskStays =
  'the address moves, but DRBD stays primary on the old master. The service stays down until someone demotes it.';

function keptDisk({ router, state, cause }: StepDown, { keepalived }: Server): AuditFinding | [] {
  const { calls, name } = router.instance;
  const option = `notify_${state.toLowerCase()}`;
  const commands = calls
    .flatMap(({ commandsIn }) => commandsIn[state])
    .filter(({ runs }) => runs !== 'never');
  const texts = commands.map(({ words, outputs }) =>
    [...words.map(({ text }) => text), ...outputs.map(({ path }) => path)].join(' '),
  );
  if (texts.some((text) => !/^(?:echo|logger|printf) (?!.*sysrq)/.test(text) && drasticCommand.test(text)))
    return [];
  const released = releasedBy(commands);
  const kept = disksOf(router).find((disk) => !isReleased(disk, released));
  if (kept === undefined) return [];
  const own = calls.filter((call) => [option, 'notify'].includes(call.option.name));
  const isUnread =
    own.some(({ isFollowed }) => !isFollowed) ||
    commands.some(({ words }) => words[0]?.isKnown === false) ||
    released.some(
      (each) =>
        each.kind === 'service' && (each.name === undefined || /drbd|\.(?:mount|target)$/.test(each.name)),
    );
  const checkDemotes = keepalived.calls.some(
    (call) =>
      call.option.name === 'script' &&
      call.statements.some(({ text }) => /\bdrbdadm\b.*\bsecondary\b/.test(text)),
  );
  const isSure =
    !isUnread && !checkDemotes && !keepalived.commands.some(({ text }) => otherDemotion.test(text));
  const action = kept.type === 'drbddisk' ? 'demotes' : 'unmounts';
  return finding('never-demoted', seriousIf(isSure), own[0]?.option.at ?? kept.at, {
    message: `No script ${action} ${kept.id} when ${name} enters the state ${state}.`,
    consequence: isSure
      ? `When ${cause}, ${diskStays}`
      : `When ${cause}, the address moves without the disk, unless a command that lab cannot follow demotes DRBD.`,
    remedy:
      "Stop the service, unmount, and run 'drbdadm secondary' in a script. Set it as notify_backup and notify_fault.",
  });
}

/** Finds a check that stops keepalived, if no script runs then that could demote DRBD. */
function keptAfterStop(trial: Trial, servers: readonly Server[]): AuditFinding | [] {
  const { part, failed } = trial;
  const keepalived = servers.find(({ name }) => name === part.server)?.keepalived;
  if (part.kind !== 'check' || failed.kind !== 'server' || keepalived === undefined) return [];
  const [disk] = affectedBy(trial).flatMap(disksOf);
  const check = callOfCheck(keepalived, part.name);
  const runsAtStop = keepalived.calls.some(({ option }) =>
    /^(?:notify|notify_stop|shutdown_script)$/.test(option.name),
  );
  const mayDemote = check?.statements.some(({ text }) => /drbd/.test(text) || drasticCommand.test(text));
  if (disk === undefined || check?.isFollowed !== true || runsAtStop || mayDemote === true) return [];
  return finding('never-demoted', 'serious', check.option.at, {
    message: `The check ${part.name} stops keepalived, and no script releases ${disk.id} then.`,
    consequence: `When the check fails, ${diskStays}`,
    remedy: 'Demote DRBD in a script, and set that as shutdown_script in global_defs.',
  });
}

function isReleased({ type, id, params }: Resource, released: readonly Released[]): boolean {
  const kind = type === 'drbddisk' ? 'drbd' : 'mount';
  const names = [id.replace(/(?<=.)\/$/, ''), valueOf(params, 'device')];
  // A device has several names, so unmounting any device may release it.
  const matches = (name: string | undefined): boolean =>
    name === undefined ||
    id === 'all' ||
    name.startsWith('/dev/') ||
    names.includes(name.replace(/(?<=^\w+)\/\d+$/, ''));
  return released.some((each) => each.kind === kind && matches(each.name));
}
