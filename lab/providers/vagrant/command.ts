import { HostError, InfrastructureError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { runProgram } from '../../util/programs/run-program.ts';
import { kvmHint, moduleHint } from '../../machines/host/candidates.ts';

/** One line of `vagrant --machine-readable`: the machine that it concerns, its type and its fields. */
export interface VagrantMessage {
  /** Name of the machine; empty if the message concerns all machines. */
  target: string;
  type: string;
  data: readonly string[];
}

export interface VagrantOptions {
  /** Folder of the Vagrantfile. */
  cwd: string;
  progress: Progress;
  signal?: AbortSignal | undefined;
  timeoutMs: number;
  env?: Readonly<Record<string, string>>;
}

/**
 * A line of machine-readable output: `timestamp,target,type,data...`, in which commas and line ends are
 * escaped.
 * @returns undefined for a line of another form: plugins and Ruby print warnings in between
 * @see https://developer.hashicorp.com/vagrant/docs/cli/machine-readable
 */
export function parseMessage(line: string): VagrantMessage | undefined {
  const [timestamp = '', target, type, ...data] = line.split(',');
  if (!/^\d+$/.test(timestamp) || target === undefined || type === undefined || type === '') return undefined;
  return { target, type, data: data.map(unescape) };
}

// Vagrant escapes a line end as `\n` or `\r\n`, but does not escape backslashes. So the `\n` in `C:\nodes`
// must not become a line end. In a path, we treat `\n` as a line end only if the text ends there, or if what
// follows looks like the start of a new line.
const startOfLine = String.raw`\\[nr]|[\sA-Z]|hint: `;
const escapedLineEnd = String.raw`\\r\\n|\\n(?:${startOfLine}|$)`;
const drive = String.raw`[A-Za-z]:(?=\\)`;
/**
 * One component of a Windows path. It ends before a closing quote, the next path, or a character that Windows
 * forbids.
 */
const fileName = String.raw`(?:(?!${drive}|['\x60]\B)[^\\/:*?"<>|])+`;
const windowsPath = String.raw`(?<=^|\W|\\[nr])(?:${drive}|\\)(?:(?!${escapedLineEnd})\\${fileName})+`;
const pathOrLineEnd = new RegExp(String.raw`${windowsPath}|\\[nr]`, 'g');

/** Restores the commas and line ends that Vagrant has escaped, and leaves Windows paths as they are. */
function unescape(field: string): string {
  const lineEnds: Record<string, string> = { '\\n': '\n', '\\r': '\r' };
  return field
    .replaceAll('%!(VAGRANT_COMMA)', ',')
    .replace(pathOrLineEnd, (found) => lineEnds[found] ?? found);
}

/**
 * Runs `vagrant` in the folder of a lab and returns its messages. Those of type `ui` are also shown live as
 * progress notes.
 * @throws HostError with Vagrant's own reason when it fails; InterruptedError; InfrastructureError when it
 *   takes too long
 */
export async function vagrant(
  args: readonly string[],
  { cwd, progress, signal, timeoutMs, env }: VagrantOptions,
): Promise<VagrantMessage[]> {
  const messages: VagrantMessage[] = [];
  const otherLines: string[] = [];
  const result = await runProgram('vagrant', [...args, '--machine-readable'], {
    cwd,
    signal,
    timeoutMs,
    endWith: 'INT',
    graceMs: 60_000,
    env: { VAGRANT_CHECKPOINT_DISABLE: '1', VAGRANT_CWD: cwd, VAGRANT_NO_COLOR: '1', ...env },
    onLine: (line) => {
      const message = parseMessage(line);
      if (message === undefined) {
        if (line.trim() !== '') otherLines.push(line);
        return;
      }
      messages.push(message);
      const note = noteOf(message);
      if (note !== undefined) progress.note(note);
    },
  });
  if (result.succeeded) return messages;
  const command = `vagrant ${args.join(' ')}`;
  if (result.timedOut)
    throw new InfrastructureError(`${command} ${result.how}; last output: ${lastNote(messages)}`);
  throw vagrantFailure(command, messages, otherLines);
}

/**
 * Returns the text of a `ui` message as a progress note; undefined for other messages, empty lines and
 * progress bars.
 */
function noteOf({ type, target, data }: VagrantMessage): string | undefined {
  const [kind, ...rest] = data;
  const text = withoutPrefixes(rest.join(',').replace(/\s+/g, ' ').trim(), target);
  // Skip lines that begin with `-- `: vagrant-libvirt prints one for every setting of every domain.
  const isDetail = /^(Progress:|-- |No version detected)/.test(text) || text.includes('\u001b[K');
  if (type !== 'ui' || kind === 'error' || text === '' || isDetail) return undefined;
  return target === '' ? text : `${target}: ${text}`;
}

/**
 * Removes the machine's name from the start of a line. Vagrant prefixes each line with the name, sometimes
 * more than once.
 */
function withoutPrefixes(text: string, target: string): string {
  const prefix = [`==> ${target}:`, `${target}:`].find((each) => target !== '' && text.startsWith(each));
  return prefix === undefined ? text : withoutPrefixes(text.slice(prefix.length).trim(), target);
}

function lastNote(messages: readonly VagrantMessage[]): string {
  return messages.map(noteOf).findLast((note) => note !== undefined) ?? 'none';
}

/**
 * Known failures: a pattern and a hint. A pattern matches Vagrant's error class (lib/vagrant/errors.rb and
 * its plugins) or its message, because the class is always BatchMultiError when machines are created in
 * parallel.
 */
const knownFailures = [
  // Keep the first two entries ahead of ProviderNotUsable, because Vagrant may report both with that class.
  [
    /VirtualBoxInvalidVersion|version of VirtualBox installed\s+that is not supported/,
    'update Vagrant; lab doctor shows which version supports this VirtualBox',
  ],
  [/VirtualBoxKernelModuleNotLoaded|complaining that the kernel module\s+is not loaded/, moduleHint],
  [/VERR_VMX_IN_VMX_ROOT_MODE|VERR_SVM_IN_USE/, kvmHint],
  [
    /ProviderNotUsable|NoDefaultProvider|VBoxManageNotFound|VirtualBoxNotDetected|VirtualBoxInstallIncomplete/,
    'run lab doctor to see what is missing',
  ],
  [
    /FogLibvirtConnectionError|Error while connecting to Libvirt/,
    'sudo systemctl start libvirtd; your user must be in the group libvirt',
  ],
  [
    /BoxChecksumMismatch|checksum of the downloaded box did not match/,
    'the downloaded file is damaged or has changed; correct the checksum in lab.yaml',
  ],
  [
    /Box\w*(NotFound|NotExist|DownloadError|NoMatching)|DownloaderError|could not be found or\s+could not be accessed|downloading the remote file|doesn't support the provider/,
    'run vagrant box add yourself, or choose another box under boxes: in lab.yaml',
  ],
  [
    /(Domain|VM)NameExists|domain about to create is already taken|another VM with that name already exists|machine with the name '.*' already exists|VERR_ALREADY_EXISTS/,
    'machines with these names, or their files, already exist; name this cluster differently, e.g. --name lab2',
  ],
  [
    /NetworkAddress|NetworkCollision|InvalidHostSubnet|(Create|Activate|Management)NetworkError|NetworkNotAvailable|NetworkNameAndAddressMismatch|(creating new|activating) network|management network|match with network name|collides with a non-hostonly network/,
    'another network uses this address range; find it with virsh net-list or VBoxManage list hostonlyifs',
  ],
  [
    /Machine(Action)?Locked|EnvironmentLocked|another Vagrant process|another process is already|another instance of Vagrant/,
    'wait until the other vagrant command for this cluster has ended',
  ],
  [
    /VMBootTimeout|VMBootBadState|SSH|Timed out while waiting/,
    'run lab logs to see the console, and lab up to continue',
  ],
] as const;

/**
 * Returns the error for a vagrant command that failed, with Vagrant's reason and a hint.
 * @param otherLines lines of its output that are not in the machine-readable format
 */
export function vagrantFailure(
  command: string,
  messages: readonly VagrantMessage[],
  otherLines: readonly string[],
): HostError {
  const exit = messages.findLast((message) => message.type === 'error-exit');
  const errorLines = messages
    .filter(({ type, data }) => type === 'ui' && data[0] === 'error')
    .map(({ target, data }) => `${target === '' ? '' : `${target}: `}${data.slice(1).join(',').trim()}`);
  const text = exit?.data.slice(1).join(',').trim() ?? '';
  const reason = text !== '' ? text : (errorLines.length > 0 ? errorLines : otherLines.slice(-10)).join('\n');
  // Errors from lab's own Ruby files already include a hint.
  const [, problem, ownHint] = /^([^]*)\nhint: (.*)$/.exec(reason) ?? [];
  if (problem !== undefined) return new HostError(problem, ownHint);
  const kind = `${exit?.data[0] ?? ''} ${reason}`;
  const [, hint] = knownFailures.find(([pattern]) => pattern.test(kind)) ?? [];
  const message = `${command} failed: ${reason === '' ? 'no reason given' : reason}`;
  return new HostError(message, hint ?? 'run lab doctor, then lab up to continue');
}

/** Returns the version as `2.3.4`. @throws HostError when Vagrant is missing or does not work */
export async function vagrantVersion(cwd: string): Promise<string> {
  const result = await runProgram('vagrant', ['--version'], { cwd, timeoutMs: 60_000 });
  const version = /^Vagrant (\S+)/m.exec(result.stdout)?.[1];
  if (version !== undefined) return version;
  throw new HostError(`vagrant --version ${result.how}: ${result.output}`, 'run lab doctor');
}

/**
 * Searches the output of `vagrant box list`, where each `box-name` message is followed by that box's
 * `box-provider`.
 */
export function hasBox(
  messages: readonly Pick<VagrantMessage, 'type' | 'data'>[],
  name: string,
  provider: string,
): boolean {
  let current = '';
  for (const { type, data } of messages) {
    if (type === 'box-name') current = data[0] ?? '';
    if (type === 'box-provider' && current === name && data[0]?.startsWith(provider) === true) return true;
  }
  return false;
}
