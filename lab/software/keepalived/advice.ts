import { newValue, type Advice } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import type { DetectionValues } from '../shorter-detection.ts';

/** VRRP version 2 counts whole seconds, in one byte. */
export function advertValues({ advert_int: from }: Settings): DetectionValues | undefined {
  if (from === undefined) return undefined;
  const source = 'keepalived.conf(5), advert_int; RFC 5798, 6.1';
  const adviceFor = (to: number): Advice => ({ ...newValue('advert_int', String(from), to), source });
  return { least: 1, most: 255, step: 1, adviceFor };
}

export const keepalivedRemedies = {
  oldData: { change: 'keepalived cannot detect an outdated replica, so monitor the DRBD connection.' },
  lostClients: {
    change: 'With track_interface or a vrrp_script, keepalived notices when a server loses its clients.',
  },
  takeoverInPause: { change: 'A longer advert_int rides out longer pauses.' },
  missedAnnouncement: {
    change: 'With garp_master_refresh, keepalived repeats its announcement.',
  },
  takeoverAtBoot: {
    change:
      'With vrrp_startup_delay, keepalived waits after a boot. That helps if the network is ready by then.',
  },
  addressWithoutData: {
    change:
      'keepalived leaves the demotion to notify_backup, to notify_fault in the FAULT state, and to notify_stop when it is stopped. Check the script for this case.',
  },
};

export const smallerFall: Advice = {
  change: 'With a smaller fall, keepalived reacts sooner, but also to a brief failure.',
};
