import pRetry from 'p-retry';
import { HostError, InfrastructureError, type LabError } from '../../util/errors.ts';
import { kvmHint, moduleHint } from '../../machines/host/candidates.ts';

/**
 * VBoxManage ended with an error. `what` classifies the error, so that lab can react to it; unknown messages
 * are `other`.
 */
export class VBoxManageRefusal extends InfrastructureError {
  readonly what: Refused;

  constructor(what: Refused, message: string, hint?: string) {
    super(message, hint);
    this.what = what;
  }
}

export type Refused =
  | 'not connected'
  | 'no such machine'
  | 'busy'
  | 'locked'
  | 'wrong state'
  | 'no such snapshot'
  | 'did not start'
  | 'other';

/** Error messages of VirtualBox 7.2, with COM codes if it prints them, and what the user can do. */
const knownErrors: readonly { pattern: RegExp; what: Refused; hint: string }[] = [
  {
    pattern: /Failed to (?:get|create) (?:the |a )?(?:VirtualBox(?:Client)?|session) object/i,
    what: 'not connected',
    hint: 'run VBoxManage list vms to check the VirtualBox service; its log is VBoxSVC.log',
  },
  {
    pattern: /Could not find a registered machine/,
    what: 'no such machine',
    hint: 'the machine was deleted; run lab up to create it again',
  },
  {
    // Occurs briefly while a machine starts or stops; even queries are refused then.
    pattern: /lock request pending|object is not ready|session is not locked/i,
    what: 'busy',
    hint: 'try again',
  },
  {
    pattern: /is already locked (?:by|for) a session|\(or being (?:locked or )?unlocked\)|while it is locked/,
    what: 'locked',
    hint: 'close the VirtualBox window or command that uses this machine, then try again',
  },
  {
    pattern: /Could not find a snapshot|does not have any snapshots/,
    what: 'no such snapshot',
    hint: 'run lab up to create the cluster again',
  },
  {
    // The client end of a serial line (lab/vagrantfile/virtualbox.ts).
    pattern: /NamedPipe#\d+ failed to connect/,
    what: 'did not start',
    hint: 'start the machine at the other end of its serial line first, or run lab up',
  },
  {
    pattern: /terminated unexpectedly during startup|Failed to open\/create the internal network/,
    what: 'did not start',
    hint: 'run VBoxManage showvminfo MACHINE --log 0 to see why, and lab doctor to check VirtualBox',
  },
  {
    pattern: /is not currently running|Already paused|VBOX_E_INVALID_VM_STATE|Invalid machine state/,
    what: 'wrong state',
    hint: 'run lab status',
  },
];

/** Errors that mean that VirtualBox's kernel module is missing or inaccessible. */
const modulePattern =
  /vboxdrv|Kernel driver not installed|VERR_VM_DRIVER_NOT_(?:INSTALLED|ACCESSIBLE)|VERR_SUPDRV/i;

/** The machine is registered, but its settings file or folder is missing. */
const unreadablePattern = /object functionality is limited/;

/**
 * Returns the error for a failed command.
 * @param command the command line, for the message
 * @param stderr output of VBoxManage or VBoxHeadless
 */
export function refusalOf(command: string, stderr: string, status: number | undefined): LabError {
  const errorText = messageIn(stderr);
  const reason = errorText === '' ? `status ${status === undefined ? 'unknown' : String(status)}` : errorText;
  const message = `${command}: ${reason}`;
  if (unreadablePattern.test(stderr))
    return new HostError(
      `${message}: files of the machine are missing or damaged`,
      'run VBoxManage list vms and VBoxManage unregistervm UUID, then lab up',
    );
  if (/VERR_VMX_IN_VMX_ROOT_MODE|VERR_SVM_IN_USE/.test(stderr)) return new HostError(message, kvmHint);
  if (modulePattern.test(stderr))
    return new HostError(`VirtualBox cannot run machines here: ${reason}`, moduleHint);
  const found = knownErrors.find(({ pattern }) => pattern.test(stderr));
  return new VBoxManageRefusal(found?.what ?? 'other', message, found?.hint);
}

/**
 * Retries a command that could not connect to VBoxSVC. That is always safe, because the command has done
 * nothing yet.
 */
export async function reconnecting<T>(command: () => Promise<T>): Promise<T> {
  return await pRetry(command, {
    retries: 3,
    minTimeout: 100,
    shouldRetry: ({ error }) => error instanceof VBoxManageRefusal && error.what === 'not connected',
  });
}

/** Returns the message of VBoxManage in one line, without progress output and COM details. */
function messageIn(stderr: string): string {
  return stderr
    .split(/\r?\n/)
    .map((line) => line.replace(/^(?:0%)?(?:\.{3}\d+%)+/, '').trim())
    .filter((line) => line !== '' && !/^0%|^VBox\w+(?:\.exe)?: error: (?:Details|Context):/.test(line))
    .map((line) => line.replace(/^VBox\w+(?:\.exe)?: error: /, ''))
    .join(' ');
}
