import { z } from 'zod';
import type { LabNetwork } from './network.ts';

const name = z.string().min(1);
const count = z.number().int().nonnegative();

/**
 * The virtual Ethernet switch of the provider `qemu`. Every frame passes through it, so it can cut, delay and
 * count frames without the help of a node, and no fault on a node can keep it from watching.
 */
export interface Fabric extends LabNetwork {
  ports(): Promise<FabricPort[]>;
  /**
   * Writes every frame that a node sends to a network, even if a rule drops it, to a pcap file until stopped
   * or until this connection ends. Returns the id for `stopCapture`.
   */
  startCapture(network: string, file: string): Promise<string>;
  stopCapture(id: string): Promise<{ file: string; frames: number } | undefined>;
  /** Closes this control connection; the fabric keeps running. */
  close(): void;
}

/** One end of a cable: a NIC of a node on a network. */
export const portSchema = z.strictObject({
  node: name,
  nic: name,
  network: name,
  connected: z.boolean(),
  /** Number of frames received from the node and delivered to the node since the fabric started. */
  framesFromNode: count,
  framesToNode: count,
  /** Frames discarded because the node did not read and its queue was full. */
  framesDropped: count,
  /** Arrival of the last frame that the node sent; null when it never sent one. */
  lastFrameFromNodeMs: z.number().nullable(),
});
export type FabricPort = z.output<typeof portSchema>;
