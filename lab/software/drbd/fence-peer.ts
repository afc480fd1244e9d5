// Lets crm-fence-peer.sh read the node states of Pacemaker 2.1.7 and newer.
import { shellQuote } from '../../util/programs/shell-quote.ts';

/** The handlers of DRBD 8.4 and 9. */
const allHandlers = '/usr/lib/drbd/crm-fence-peer*.sh';
const timestampsToWords =
  'case $in_ccm in 0) in_ccm=false;; [1-9]*) in_ccm=true;; esac; case $crmd in 0) crmd=offline;; [1-9]*) crmd=online;; esac';
/** A handler with one of these texts reads timestamps: lab's correction, or that of drbd-utils 9.28. */
export const correctedHandlerTexts = ['[1-9]*) crmd=online', '$crmd =~ ^[0-9]+$'];
const correctedPatterns = correctedHandlerTexts.map((text) => `-e ${shellQuote(text)}`).join(' ');
export const fencePeerEdit = [
  `for handler in ${allHandlers}; do`,
  `  grep -qF ${correctedPatterns} "$handler" ||`,
  `    sed -i '/# if it is not enabled, no point in waiting for it/i ${timestampsToWords}' "$handler"`,
  'done',
].join('\n');
/** Fails, and names them, if there are handlers that do not read timestamps. */
export const fencePeerCheck = `! grep -LF ${correctedPatterns} ${allHandlers} | grep .`;
