import type { RunStep, WaitStep } from '../../../lab/stack/plans/plan.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { checkEdit, packagedVersionHint } from '../guest/check-edit.ts';
import { run, wait } from '../guest/steps.ts';
import { statusCommand } from './pacemaker-status.ts';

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
/** Those of DRBD 8.4 and 9. */
const allHandlers = '/usr/lib/drbd/crm-fence-peer*.sh';
const timestampsToWords =
  'case $in_ccm in 0) in_ccm=false;; [1-9]*) in_ccm=true;; esac; case $crmd in 0) crmd=offline;; [1-9]*) crmd=online;; esac';
/** A handler with one of these texts reads timestamps: lab's correction, or that of drbd-utils 9.28. */
const corrected = ['[1-9]*) crmd=online', '$crmd =~ ^[0-9]+$'];
const correctedPatterns = corrected.map((text) => `-e ${shellQuote(text)}`).join(' ');
export const fencePeerEdit = [
  `for handler in ${allHandlers}; do`,
  `  grep -qF ${correctedPatterns} "$handler" ||`,
  `    sed -i '/# if it is not enabled, no point in waiting for it/i ${timestampsToWords}' "$handler"`,
  'done',
].join('\n');
/** Fails, and names them, if there are handlers that do not read timestamps. */
export const fencePeerCheck = `! grep -LF ${correctedPatterns} ${allHandlers} | grep .`;

/**
 * Patches DRBD's crm-fence-peer.sh on Debian 13, so that it understands the node states of newer Pacemaker
 * releases.
 */
export function fencePeerStep(servers: readonly string[], hint = packagedVersionHint): RunStep {
  return run(
    servers,
    'Patch crm-fence-peer.sh for the node state format of Pacemaker 3',
    [fencePeerEdit, checkEdit(handler, corrected, hint)],
    {
      why: 'Since 2.1.7, Pacemaker records node states as timestamps, but drbd-utils 9.22 expects words such as "online". The handler would wait 90 s for a fenced peer.',
    },
  );
}
