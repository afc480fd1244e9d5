import { HostError, InfrastructureError } from '../../util/errors.ts';

/** The part of `VBoxManage showvminfo ID --machinereadable` that lab uses. */
export interface MachineInfo {
  name: string;
  /** VirtualBox's name for the state, e.g. `running`, `poweroff`, `saved`, `restoring`. */
  state: string;
  /** True if a process holds the machine's session lock, to run or to modify the machine. */
  locked: boolean;
  /** Whether the cable of a NIC is plugged in, by VirtualBox's number of the NIC. */
  cables: ReadonlyMap<number, 'on' | 'off'>;
  /**
   * The machine's end of a serial cable. The `client` end can start only while the `server` end is running.
   */
  serial: { uart: string; end: string; path: string } | undefined;
  sshPort: number | undefined;
  snapshots: readonly SnapshotInfo[];
}

export interface SnapshotInfo {
  uuid: string;
  name: string;
  description: string;
}

/**
 * Parses machine-readable output into values by key. A value may be quoted, contain escaped quotes, and span
 * several lines (names and descriptions that users entered). Other lines are ignored. The first value of a
 * key wins, so that text inside a description cannot override a real value.
 */
export function parseMachineReadable(text: string): Map<string, string> {
  const values = new Map<string, string>();
  const lines = text.split(/\r?\n/);
  for (let i = 0; i < lines.length; i++) {
    const [, quotedKey, bareKey, rest] =
      /^(?:"([^"]+)"|([A-Za-z][\w.()[\]/-]*))=(.*)$/s.exec(lines[i] ?? '') ?? [];
    const key = quotedKey ?? bareKey;
    if (key === undefined || rest === undefined) continue;
    let value = rest;
    if (value.startsWith('"')) {
      while (hasUnclosedQuote(value) && i + 1 < lines.length) value += `\n${lines[++i] ?? ''}`;
      value = value.replace(/^"(.*)"$/s, '$1').replaceAll(/\\(["\\])/g, '$1');
    }
    if (!values.has(key)) values.set(key, value);
  }
  return values;
}

function hasUnclosedQuote(value: string): boolean {
  const quotes = (text: string): number => text.replaceAll(/\\./g, '').split('"').length - 1;
  const [first = '', ...others] = value.split('\n');
  const last = (others.at(-1) ?? '').replaceAll(/\\./g, '');
  return quotes(first) % 2 === 1 && !last.endsWith('"');
}

/**
 * @throws HostError for a machine whose files cannot be read; InfrastructureError for output without a state
 */
export function parseMachineInfo(text: string): MachineInfo {
  const values = parseMachineReadable(text);
  const name = values.get('name') ?? '';
  const state = values.get('VMState');
  if (name === '<inaccessible>' || state === 'inaccessible')
    throw new HostError(
      `VirtualBox cannot read the machine ${values.get('UUID') ?? ''}: its files are missing or damaged`,
      `run VBoxManage unregistervm ${values.get('UUID') ?? 'UUID'}, then lab up`,
    );
  if (state === undefined)
    throw new InfrastructureError(
      `VBoxManage showvminfo prints no state: ${JSON.stringify(text.slice(0, 200))}`,
      'run lab doctor to check VirtualBox',
    );
  // A rule has a name, a protocol, the host's address and port, and the guest's address and port.
  const sshRule = [...values].find(([key, rule]) => key.startsWith('Forwarding(') && rule.startsWith('ssh,'));
  return {
    name,
    state,
    locked: (values.get('SessionName') ?? '') !== '',
    cables: new Map(
      [...values].flatMap(([key, value]) => {
        const nic = /^cableconnected(\d+)$/.exec(key)?.[1];
        return nic === undefined || (value !== 'on' && value !== 'off')
          ? []
          : [[Number(nic), value] as const];
      }),
    ),
    serial: serialEndOf(values),
    sshPort: sshRule && Number(sshRule[1].split(',')[3]),
    snapshots: snapshotsOf(values),
  };
}

function serialEndOf(values: ReadonlyMap<string, string>): MachineInfo['serial'] {
  const lines = [...values].flatMap(([key, value]) => (key.startsWith('uartmode') ? `${key}=${value}` : []));
  const [, uart = '', end = '', path] = /^uartmode(\d+)=(client|server),(.*)/m.exec(lines.join('\n')) ?? [];
  // A Windows pipe begins with two backslashes, which the parser may have read as one escaped backslash.
  return path === undefined ? undefined : { uart, end, path: path.replace(/^\\\./, '\\$&') };
}

/**
 * Snapshots are a tree: SnapshotName, SnapshotName-1, SnapshotName-1-1, each with its UUID and description.
 */
function snapshotsOf(values: ReadonlyMap<string, string>): SnapshotInfo[] {
  return [...values].flatMap(([key, uuid]) => {
    const branch = /^SnapshotUUID((?:-\d+)*)$/.exec(key)?.[1];
    if (branch === undefined) return [];
    const name = values.get(`SnapshotName${branch}`) ?? '';
    return [{ uuid, name, description: values.get(`SnapshotDescription${branch}`) ?? '' }];
  });
}

export type SettledState = 'running' | 'paused' | 'off' | 'saved';

/**
 * Maps VirtualBox's states (machineStateToName in VBoxManageInfo.cpp) to lab's, except transitional ones like
 * `starting`.
 */
const settled: ReadonlyMap<string, SettledState> = new Map([
  ['running', 'running'],
  ['livesnapshotting', 'running'],
  ['onlinesnapshotting', 'running'],
  ['deletingsnapshotlive', 'running'],
  ['paused', 'paused'],
  ['deletingsnapshotlivepaused', 'paused'],
  ['poweroff', 'off'],
  ['aborted', 'off'],
  ['teleported', 'off'],
  ['saved', 'saved'],
  ['aborted-saved', 'saved'],
]);

/**
 * @returns undefined for a transitional state, and for `gurumeditation`, in which a machine hangs until its
 *   power is cut
 */
export function settledState(vboxState: string): SettledState | undefined {
  return settled.get(vboxState);
}
