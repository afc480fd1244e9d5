import { newValue, type Advice, type StoredAdvice } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import type { FenceDelay } from './timers.ts';
import type { Proof, Suspect } from '../../results/cluster/inspection.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * Advises starting the address after the export; undefined if the export is already there by the time clients
 * can connect.
 */
export function addressLast(settings: Settings): Advice | undefined {
  if (settings['order'] !== 'article' || settings['nfsserver'] === 'cloned' || settings['portblock'] === true)
    return undefined;
  return {
    ...newValue('order', 'article', 'export-before-address'),
    reason: 'writes failed with EACCES, because the address starts before the export and stops after it',
    risk: 'the stall is longer, because clients wait for TCP backoff, and a soft mount may give up',
    source: 'SUSE, Highly Available NFS Storage with DRBD and Pacemaker',
  };
}

/** @param safeSeconds the shortest delay that decides a fencing race; undefined if the device takes no time */
export function shorterFenceDelay(
  { setting, seconds, ofDevice }: FenceDelay,
  safeSeconds?: number,
): StoredAdvice[] {
  const change = `a smaller ${setting}: the standby takes over sooner`;
  if (ofDevice !== undefined)
    return ofDevice.risk === undefined ? [] : [{ change, risk: ofDevice.risk, source: 'sbd(8)' }];
  if (safeSeconds !== undefined && seconds <= safeSeconds) return [];
  const risk =
    safeSeconds === undefined
      ? 'in a partition, the standby may win the fence race and cause a needless failover'
      : `below ${safeSeconds} s, the servers may switch each other off in a partition`;
  return [{ change, risk, source: 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay' }];
}

export const pacemakerRemedies = {
  twoActive: {
    change:
      'Fencing prevents two active servers. It needs stonith-enabled=true and a fence device for each server.',
  },
  oldData: {
    change: 'A fencing policy in DRBD prevents a takeover with old data: --set drbd.fencing=resource-only',
  },
  lostClients: {
    change: 'With a ping resource and a location rule, Pacemaker notices when a server loses its clients.',
  },
  unnoticedReadOnly: {
    change: 'The monitor of Filesystem only tests a write with OCF_CHECK_LEVEL=20.',
  },
  incompatibleVersion: {
    change:
      'Once a newer Pacemaker is the DC, an older server cannot rejoin until you upgrade it. Keep a rolling upgrade short.',
    source: 'Pacemaker Administration, "Upgrading a Pacemaker Cluster"',
  },
  // A second level only helps if a device was tried. If none was, the configuration lacks one for that server.
  failedFencing: (server: string, wasTried: boolean) =>
    (wasTried ? secondFencingLevel : missingFenceDevice)(server),
  hangingOperation: {
    change: 'shorter timeouts of operations',
    reason: 'a stop or a monitor that hangs delays the takeover by its timeout',
    risk: "an operation that is only slow fails, and a failed stop gets its server fenced; a twin's disks are empty, so it cannot show how long yours need",
    source: 'Pacemaker Explained, "Resource Operations"',
  },
};

function secondFencingLevel(server: string): Advice {
  return {
    change: `With a second fencing level, such as a switched power outlet or SBD, ${server} can be fenced when its first device fails.`,
  };
}

function missingFenceDevice(server: string): Advice {
  return {
    change: `No fence device was tried. Check that one lists ${server}, and that the other server may use it.`,
  };
}

export function shorterMonitorInterval(resource: string): Advice {
  return { change: `With a shorter interval, the monitor of ${resource} notices such a failure sooner.` };
}

export function cleanupAfterFailure(resource: string): Advice {
  return {
    change: 'Fix the cause of the failure, and then run:',
    command: `crm_resource --cleanup -r ${shellQuote(resource)}`,
  };
}

/** Says how to remove what keeps Pacemaker from starting a service, as its scheduler has proven. */
export function removalOf({ without, service, startsOn }: Proof, hasAlternative: boolean): Advice {
  const names = without.map(shortNameOf);
  const proven = `${hasAlternative ? 'Removing one of them is enough: without' : 'Without'} ${names.join(' and ')}, Pacemaker would start ${service} on ${startsOn}.`;
  if (without.some(({ name }) => name.startsWith('drbd-fence-by-handler')))
    return {
      change: `DRBD has placed that constraint, because the data on ${startsOn} may be old. Remove it only if the replicas are in sync.`,
    };
  const commands = without.flatMap((each) => commandToRemove(each) ?? []);
  if (commands.length < without.length) return { change: proven };
  const lead = without.some(({ kind }) => kind === 'failure')
    ? 'Fix its cause, and then run'
    : 'To undo it, run';
  return { change: `${proven} ${lead}:`, command: commands.join('; ') };
}

function shortNameOf({ kind, name, value }: Suspect): string {
  if (kind === 'failure') return 'that failure';
  return kind === 'location' || kind === 'dependency' ? name : `${name}=${value}`;
}

/**
 * Constraints that are part of the configuration have no such command. The user must decide how to change
 * them.
 */
function commandToRemove({ kind, name, resource = '', server = '' }: Suspect): string | undefined {
  const [quotedName, quotedResource, quotedServer] = [name, resource, server].map(shellQuote);
  if (kind === 'failure') return `crm_resource --cleanup -r ${quotedResource} -N ${quotedServer}`;
  if (kind === 'meta-attribute') return `crm_resource -r ${quotedResource} --meta -d ${quotedName}`;
  if (kind === 'node-attribute' && name === 'standby') return `crm_standby -D -N ${quotedServer}`;
  return kind === 'location' && name.startsWith('cli-')
    ? `crm_resource --clear -r ${quotedResource}`
    : undefined;
}
