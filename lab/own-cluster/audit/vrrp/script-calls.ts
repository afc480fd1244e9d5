// Finds checks and notify scripts that keepalived does not run as they are written.
import { commandOf } from '../../formats/keepalived/commands.ts';
import type { Call, Keepalived } from '../../model/keepalived.ts';
import { releasedBy } from '../../shell/takeover-commands.ts';
import { optionOf, type Option } from '../../source.ts';
import { listed } from '../../../util/text/counted.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { defectOf, type Defect } from './check-commands.ts';
import { usesShell } from './release.ts';
import { shareAddress, type Router } from './routers.ts';
import { obstacleToStart } from './script-start.ts';
import type { Server } from './servers.ts';

export function scriptFindings(server: Server, servers: readonly Server[]): AuditFinding[] {
  const { keepalived, release } = server;
  return [
    ...missingUser(keepalived),
    ...keepalived.checks.flatMap(({ name }) => {
      const defect = defectOf(keepalived, name, server);
      return defect === undefined ? [] : brokenCheck(name, defect, server, servers);
    }),
    ...keepalived.calls.flatMap(unstartedNotify),
    ...(usesShell(release) ? [] : keepalived.calls.flatMap((call) => brokenNotify(call, keepalived))),
  ];
}

function brokenCheck(
  name: string,
  defect: Defect,
  server: Server,
  servers: readonly Server[],
): AuditFinding | [] {
  const { at, reason, remedy } = defect;
  const entryOf = ({ tracked }: Router) =>
    tracked.find((each) => each.kind === 'check' && each.name === name && each.ignoredBecause === undefined);
  const users = server.routers.filter(entryOf);
  // The election reports the checks that keepalived ignores, and those that never fail.
  if (users.length === 0) return [];
  if (defect.effect === 'unknown')
    return finding('not-checked', 'warning', at, {
      message: `lab cannot tell whether the check ${name} works. ${reason}`,
      consequence: 'The audit may have missed problems there.',
      remedy,
    });
  if (defect.effect === 'fails-on-debian')
    return finding('no-takeover', 'warning', at, {
      message: `${reason} There, the check ${name} always fails.`,
      consequence: 'Unless your servers run another system, nothing takes over when the service fails.',
      remedy,
      isNotReproducedByTwin: true,
    });
  const message = `${reason} The check ${name} therefore always fails.`;
  const stuck = users.filter((router) => entryOf(router)?.weight === 0);
  if (stuck.length === 0) {
    const other = users
      .flatMap(({ tracked }) => tracked)
      .find(
        (each) => each.kind !== 'interface' && each.ignoredBecause === undefined && each.alwaysFails !== true,
      );
    const exception = other === undefined ? '' : `, unless the ${other.kind} ${other.name} fails too`;
    const consequence = `The priority never changes. When the service fails, nothing takes over${exception}.`;
    return finding('no-takeover', seriousIf(other === undefined), at, {
      message,
      consequence,
      remedy,
      isNotReproducedByTwin: true,
    });
  }
  const rivals = servers
    .flatMap(({ routers }) => routers)
    .filter((each) => stuck.some((router) => shareAddress(router, each)));
  const isEverywhere = rivals.every(isAlwaysInFault);
  const addresses = listed(stuck.flatMap((router) => router.addresses));
  const consequence = isEverywhere
    ? `Every server stays in the state FAULT, and none holds ${addresses}.`
    : `${server.name} stays in the state FAULT, and never takes over ${addresses}.`;
  return finding('no-takeover', 'serious', at, {
    message,
    consequence,
    remedy,
    preventsStart: isEverywhere,
    isNotReproducedByTwin: true,
  });
}

export function isAlwaysInFault({ tracked }: Router): boolean {
  return tracked.some(
    (each) => each.alwaysFails === true && each.weight === 0 && each.ignoredBecause === undefined,
  );
}

/** Finds a script that is meant to move a service or a disk, and that keepalived may be unable to start. */
function unstartedNotify(call: Call): AuditFinding | [] {
  const { BACKUP, FAULT } = call.commandsIn;
  const movesService = call.started.length > 0 || releasedBy([...BACKUP, ...FAULT]).length > 0;
  const obstacle = movesService ? obstacleToStart(call) : undefined;
  if (obstacle === undefined) return [];
  const { isCertain, reason: message, remedy, at } = obstacle;
  return finding(isCertain ? 'script-not-run' : 'not-checked', seriousIf(isCertain), at, {
    message,
    consequence: isCertain
      ? 'keepalived cannot start it, so the service does not move with the address.'
      : 'The audit may have missed problems there.',
    remedy: `${remedy} keepalived runs the script at its next change of state, so plan a switchover to test it.`,
  });
}

/** Matches what people pass to a notify script, as opposed to the name of a user. */
const argument =
  /^(?:master|backup|slave|fault|primary|secondary|active|standby|start|stop|restart|reload|up|down)$|^\d|[^\w.-]|^-/i;

function brokenNotify({ option, scripts }: Call, { instances }: Keepalived): AuditFinding | [] {
  if (!option.name.startsWith('notify') || option.name.includes('fifo')) return [];
  const { program, shellWords, outside } = commandOf(option);
  const movesService =
    /^notify(?:_master|_backup|_fault)?$/.test(option.name) &&
    instances.some(
      ({ calls }) =>
        calls.some((each) => each.option === option) && calls.some(({ started }) => started.length > 0),
    );
  const report = (isGrave: boolean, message: string, remedy: string): AuditFinding =>
    finding('script-not-run', seriousIf(isGrave), option.at, {
      message,
      consequence: isGrave
        ? 'The service does not move with the address.'
        : 'The command does not do what it is meant to do.',
      remedy,
    });
  const [user] = outside;
  if (user !== undefined && argument.test(user))
    return report(
      movesService,
      `keepalived takes '${user}' for the user who runs ${program}, not for an argument. If there is no such user, it ignores this line.`,
      'Put the command and its arguments in double quotes.',
    );
  const rest = shellWords.join(' ');
  const isHarmless = rest === '' || (scripts.length > 0 && !/[|;]|&&/.test(rest));
  if (isHarmless) return [];
  // systemctl takes the names in a second command for further units.
  const tools =
    program === 'systemctl'
      ? /\b(?:drbdadm|u?mount)\b/
      : /\b(?:drbdadm|u?mount|systemctl|service|init\.d)\b|\.sh\b/;
  return report(
    movesService && tools.test(rest),
    `keepalived runs this command without a shell, so ${program} gets '${rest}' as arguments.`,
    'Move the commands into a script.',
  );
}

/** Returns a script that needs the user keepalived_script. */
export function scriptOfDefaultUser({ globals, checks, calls }: Keepalived): Option | undefined {
  if (optionOf(globals, 'enable_script_security') === undefined) return undefined;
  if (optionOf(globals, 'script_user') !== undefined) return undefined;
  const check = checks.find(({ options }) => optionOf(options, 'user') === undefined);
  const isNotifyWithoutUser = ({ option }: Call): boolean =>
    /^notify(?:_master|_backup|_fault|_stop)?$/.test(option.name) && commandOf(option).outside.length === 0;
  return optionOf(check?.options, 'script') ?? calls.find(isNotifyWithoutUser)?.option;
}

function missingUser(keepalived: Keepalived): AuditFinding[] {
  const script = scriptOfDefaultUser(keepalived);
  if (script === undefined) return [];
  return [
    finding('script-not-run', 'warning', script.at, {
      message:
        'With enable_script_security and no script_user, keepalived runs scripts only as the user keepalived_script. The usual packages do not create that user.',
      consequence:
        'Unless that user exists, keepalived ignores these checks and notify scripts, so a dead service keeps the address.',
      remedy:
        "Set script_user in global_defs, or check on each server that 'id keepalived_script' finds the user.",
    }),
  ];
}
