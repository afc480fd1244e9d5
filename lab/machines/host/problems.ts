import { kvmInUseHint, kvmProblem } from './kvm.ts';

/**
 * What QEMU, libvirt and VirtualBox print when the host is at fault, each with a hint. The first match is
 * used.
 */
const hints: readonly [RegExp, string][] = [
  [
    /(?:KVM kernel module|kvm): (?:Permission denied|Operation not permitted)/,
    kvmProblem('no permission').hint,
  ],
  [/(?:KVM kernel module|kvm): No such (?:file|device)/, kvmProblem('absent').hint],
  [/(?:KVM_CREATE_VM|initialize kvm).*Device or resource busy/, kvmInUseHint],
  [/failed to initialize kvm/, 'run lab doctor to check KVM'],
  [
    /Cannot allocate memory|VERR_NO_(?:LOW_|PAGE_)?MEMORY|HostMemoryLow/,
    "close other programs, or stop your other clusters with 'lab down --all'",
  ],
  [/No space left on device|Disk quota exceeded|VERR_DISK_FULL/, 'free some disk space'],
  [/Too many open files/, 'raise the limit of open files (ulimit -n)'],
  [/Permission denied|Read-only file system/, 'give this user access to that file'],
  [/error while loading shared libraries/, 'reinstall that program'],
];

/**
 * Returns how to fix the problem of the host that the output of a hypervisor shows; undefined if it shows
 * none.
 */
export function hintForHostProblem(output: string): string | undefined {
  return hints.find(([pattern]) => pattern.test(output))?.[1];
}
