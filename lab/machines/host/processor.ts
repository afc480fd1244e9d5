import { createHash } from 'node:crypto';
import { release } from 'node:os';
import { readOrEmpty } from '../../util/files.ts';

/** Returns a hash that identifies the CPU that a KVM guest sees on this host. That CPU also depends on the host's kernel. */
export function processorId(cpuinfo = readOrEmpty('/proc/cpuinfo'), kernel = release()): string {
  const [first = ''] = cpuinfo.split('\n\n');
  const lines = first.match(/^(?:vendor_id|cpu family|model|stepping|flags|address sizes)\s*:.*/gm) ?? [];
  return createHash('sha256')
    .update([kernel, ...lines].join('\n'))
    .digest('hex')
    .slice(0, 8);
}

/** Checks for VT-x or AMD-V. Without them, /dev/kvm may exist but cannot run an ordinary kernel. */
export function hasVirtualisation(cpuinfo = readOrEmpty('/proc/cpuinfo')): boolean {
  return /^flags\s*:.*\b(?:vmx|svm)\b/m.test(cpuinfo);
}
