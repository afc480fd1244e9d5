import { cpus, release } from 'node:os';
import { readOrEmpty } from '../../util/files/files.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

/**
 * Returns a hash that identifies the CPU that a KVM guest sees on this host. That CPU also depends on the
 * host's kernel.
 */
export function processorId(cpuinfo = readOrEmpty('/proc/cpuinfo'), kernel = release()): string {
  const [first = ''] = cpuinfo.split('\n\n');
  const lines = first.match(/^(?:vendor_id|cpu family|model|stepping|flags|address sizes)\s*:.*/gm) ?? [];
  return shortHash([kernel, ...lines].join('\n'), 8);
}

/** Checks for VT-x or AMD-V. Without them, /dev/kvm may exist but cannot run an ordinary kernel. */
export function hasVirtualisation(cpuinfo = readOrEmpty('/proc/cpuinfo')): boolean {
  return /^flags\s*:.*\b(?:vmx|svm)\b/m.test(cpuinfo);
}

/**
 * Describes the CPU in the same way as records do (lab/run/observe/host-facts.ts), so that the host classes match.
 */
export function cpuFacts(): Record<string, string> {
  return { cores: String(cpus().length), cpu: cpus()[0]?.model ?? 'unknown' };
}
