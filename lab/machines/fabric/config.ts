import { readFile } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../util/errors.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';

export const configFile = 'fabric.json';
export const pidFile = 'fabric.pid';
export const logFile = 'fabric.log';
/** The lab's clock in virtual time: nanoseconds, 8 bytes, little endian. */
export const clockFile = 'clock';

const fileName = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/, 'must be a file name of letters, digits, ".", "_" and "-"')
  .refine(
    (name) => ![configFile, pidFile, logFile, clockFile].includes(name),
    'is a name that the fabric uses itself',
  );

const name = z.string().min(1);

/** sun_path of unix(7) without its closing NUL: 107 bytes on Linux, 103 on macOS. */
const socketPathBytes = process.platform === 'linux' ? 107 : 103;

const fields = z.strictObject({
  /** Runtime folder, mode 0700; the fabric ends when it disappears. */
  directory: z.string().refine(isAbsolute, 'must be an absolute path'),
  networks: z.array(name).min(1),
  ports: z.array(z.strictObject({ node: name, nic: name, network: name, socket: fileName })),
  /**
   * One entry per server: `channel` is the socket for its fencing requests, `monitor` the QEMU monitor used
   * to fence it.
   */
  powerSwitch: z.array(z.strictObject({ node: name, channel: fileName, monitor: fileName })).default([]),
  /**
   * For each node, the socket on which its guest receives commands, and the socket on which clients submit
   * them.
   */
  commands: z.array(z.strictObject({ node: name, guest: fileName, clients: fileName })).default([]),
  /** The two sockets of each serial line. */
  serialLines: z.array(z.tuple([fileName, fileName])).optional(),
  /**
   * Set only in virtual time. A gate is the QEMU plugin through which the fabric starts and stops a machine's
   * clock. Each entry has the socket of a node's gate, and the sockets of its NICs and serial ports in the
   * order of the plugin's arguments.
   */
  gates: z
    .array(z.strictObject({ node: name, socket: fileName, lines: z.array(fileName) }))
    .min(1)
    .optional(),
  controlSocket: fileName,
  /**
   * If true, the fabric exits once no `lab` process has been connected for `idleMs`, even if guests are still
   * connected. Used e.g. for guests that are booted only to save their state. In virtual time, the guests
   * exit together with the fabric.
   */
  endsWithoutClients: z.boolean().default(false),
  /** The fabric ends after this long without a connected port or control client. */
  idleMs: z.number().int().positive().max(86_400_000).default(120_000),
});

const fabricConfigSchema = fields.superRefine((config, context) => {
  const refuse = (message: string): void => {
    context.addIssue({ code: 'custom', message });
  };
  const sockets = [...socketsOf(config), ...config.powerSwitch.map(({ monitor }) => monitor)];
  for (const duplicate of repeated(config.networks)) refuse(`network ${duplicate} is named twice`);
  for (const duplicate of repeated(sockets)) refuse(`socket ${duplicate} is used twice`);
  for (const duplicate of repeated(config.ports.map(({ node, nic }) => `${node} ${nic}`)))
    refuse(`the port of ${duplicate} is named twice`);
  for (const duplicate of repeated(config.powerSwitch.map(({ node }) => node)))
    refuse(`the power of ${duplicate} is named twice`);
  for (const { node, nic, network } of config.ports)
    if (!config.networks.includes(network)) refuse(`${node} ${nic} is on the unknown network ${network}`);
  for (const socket of sockets) {
    const bytes = Buffer.byteLength(join(config.directory, socket));
    if (bytes > socketPathBytes)
      refuse(`the path of socket ${socket} has ${bytes} bytes, but the limit is ${socketPathBytes}`);
  }
});

export type FabricConfig = z.output<typeof fabricConfigSchema>;
export type FabricSettings = z.input<typeof fabricConfigSchema>;

/**
 * Makes a fabric exit 5 s after the last `lab` process disconnects. In virtual time, the machines exit with
 * it.
 */
export const shortLivedFabricSettings = { endsWithoutClients: true, idleMs: 5000 };

function repeated(names: readonly string[]): string[] {
  return names.filter((one, at) => names.indexOf(one) !== at);
}

/** The sockets on which a fabric listens, by their file names. */
export function socketsOf(config: z.output<typeof fields>): string[] {
  const { controlSocket, ports, powerSwitch, commands, serialLines = [], gates = [] } = config;
  return [
    controlSocket,
    ...ports.map(({ socket }) => socket),
    ...powerSwitch.map(({ channel }) => channel),
    ...commands.flatMap(({ guest, clients }) => [guest, clients]),
    ...serialLines.flat(),
    ...gates.map(({ socket }) => socket),
  ];
}

/** @throws UsageError that lists everything that is wrong */
export function parseFabricConfig(given: unknown): FabricConfig {
  const parsed = fabricConfigSchema.safeParse(given);
  if (parsed.success) return parsed.data;
  throw new UsageError(
    `the fabric's configuration is not valid: ${reasonOf(parsed.error)}`,
    'if a socket path is too long, use a runtime folder with a shorter path',
  );
}

/**
 * @throws UsageError when the file is not JSON or not a valid configuration; the system's error when it
 *   cannot be read
 */
export async function readFabricConfig(path: string): Promise<FabricConfig> {
  const text = await readFile(path, 'utf8');
  let given: unknown;
  try {
    given = JSON.parse(text);
  } catch (cause) {
    throw new UsageError(`${path} is not JSON: ${String(cause)}`);
  }
  return parseFabricConfig(given);
}
