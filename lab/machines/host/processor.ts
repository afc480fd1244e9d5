import { createHash } from 'node:crypto';
import { release } from 'node:os';
import { readOrEmpty } from '../../util/files.ts';

/** Differs between hosts whose KVM would show a guest another processor. That also depends on their kernels. */
export function processorId(cpuinfo = readOrEmpty('/proc/cpuinfo'), kernel = release()): string {
  const [first = ''] = cpuinfo.split('\n\n');
  const lines = first.match(/^(?:vendor_id|cpu family|model|stepping|flags|address sizes)\s*:.*/gm) ?? [];
  return createHash('sha256')
    .update([kernel, ...lines].join('\n'))
    .digest('hex')
    .slice(0, 8);
}

/** Without it, a /dev/kvm that exists cannot run an ordinary kernel. */
export function hasVirtualisation(cpuinfo = readOrEmpty('/proc/cpuinfo')): boolean {
  return /^flags\s*:.*\b(?:vmx|svm)\b/m.test(cpuinfo);
}
