import type { RunStep, WaitStep } from '../../../lab/stack/plans/plan.ts';
import { checkEdit, packagedVersionHint } from '../guest/check-edit.ts';
import { run, wait } from '../guest/steps.ts';
import { statusCommand } from './pacemaker-status.ts';
import {
  correctedHandlerTexts,
  fencePeerCheck,
  fencePeerEdit,
} from '../../../lab/software/drbd/fence-peer.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { fencePeerCheck, fencePeerEdit };

export function membersStep(servers: readonly string[]): WaitStep {
  return wait(
    servers,
    `${servers.length > 2 ? 'all' : 'both'} servers to be online`,
    `crm_mon -1; crm_mon -1 | grep -q 'Online: \\[ ${servers.map(() => '[^ ]*').join(' ')} \\]'`,
  );
}

/** Succeeds when the designated controller is idle. */
export const idleCommand =
  'dc=$(crmadmin -q -D 2>&1); state=$(crmadmin -S "$dc" 2>&1); echo "$dc: $state"; case "$state" in *S_IDLE*) ;; *) false ;; esac';

/**
 * Fails, and prints the status, if a start has failed. By default, a failed start bans the resource from the
 * node, even if the cluster looks healthy.
 */
export const noFailedStartCommand = `if ${statusCommand} | grep -q '<failure .* task="start"'; then crm_mon -1r >&2; exit 1; fi`;

const handler = '/usr/lib/drbd/crm-fence-peer.sh';

/**
 * Patches DRBD's crm-fence-peer.sh on Debian 13, so that it understands the node states of newer Pacemaker
 * releases.
 */
export function fencePeerStep(servers: readonly string[], hint = packagedVersionHint): RunStep {
  return run(
    servers,
    'Patch crm-fence-peer.sh for the node state format of Pacemaker 3',
    [fencePeerEdit, checkEdit(handler, correctedHandlerTexts, hint)],
    {
      why: 'Since 2.1.7, Pacemaker records node states as timestamps, but drbd-utils 9.22 expects words such as "online". The handler would wait 90 s for a fenced peer.',
    },
  );
}
