import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { heartbeatEtchApache } from '../../../provisioners/heartbeat-etch-apache.ts';
import { heartbeatEtchIscsi } from '../../../provisioners/heartbeat-etch-iscsi.ts';
import { heartbeatLennyVm } from '../../../provisioners/heartbeat-lenny-vm.ts';
import { pacemakerCentos7 } from '../../../provisioners/pacemaker-centos7.ts';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { named } from '../../util/input/did-you-mean.ts';
import type { Stack } from '../../stack.ts';

/** The built-in stacks. When you add one, also list it in `stackTitles`, and export it from index.ts. */
export const stacks: readonly Stack[] = [
  pacemakerNfs,
  heartbeatSarge,
  pacemakerCentos7,
  heartbeatEtchApache,
  heartbeatEtchIscsi,
  heartbeatLennyVm,
];

/** @throws UsageError for an unknown name, suggesting similar names */
export function stackNamed(name: string): Stack {
  return named('stack', name, stacks);
}
