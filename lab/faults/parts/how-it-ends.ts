import type { Fault } from '../../fault.ts';

/**
 * Explains to the user how a fault will end, after it was injected by hand and left active.
 * @param place.isFenced true if the cluster uses fencing, i.e. power-cycles a lost node
 */
export function howItEnds(
  { effects = {}, needs, ttlMs }: Pick<Fault, 'effects' | 'needs' | 'ttlMs'>,
  { node, isFenced }: { node: string; isFenced: boolean },
): string {
  const heal = "Run 'lab heal' to undo it";
  if (effects.power === 'reset') return `${node} is booting; there is nothing to undo.`;
  if (isFenced && (effects.power === 'halted' || effects.power === 'frozen'))
    return `The cluster fences ${node} as soon as it detects the failure. The power cycle ends the fault.`;
  const otherwise = ttlMs === undefined ? '' : `; otherwise it ends after ${ttlMs / 60_000} minutes`;
  if (effects.disk === 'full') return `${heal}${otherwise}. A reboot or a takeover cancels that timer.`;
  return [`${heal}${otherwise}.`, ...(isFenced ? [whenFenced(effects, needs, node)] : [])].join(' ');
}

function whenFenced(effects: Fault['effects'], needs: Fault['needs'], node: string): string {
  if (effects?.power === 'off') return `Fencing does not switch ${node} on again.`;
  return needs.includes('link') || needs.includes('network-rules')
    ? 'The cluster may fence a server meanwhile, which restarts the server but does not end the fault.'
    : `If the cluster fences ${node} meanwhile, the reboot ends the fault.`;
}
