import { z } from 'zod';
import { UsageError } from '../../util/errors.ts';
import { portSchema } from './fabric.ts';
import { fencingSchema } from './fencing.ts';
import { activeRuleSchema, ruleSchema } from './network.ts';
import { filterSchema, networkEventSchema } from './network-event.ts';

/**
 * The longest line of the control protocol. Each line is a JSON document, and each reply carries the id of
 * its request.
 */
export const maxMessageLength = 1024 * 1024;

const id = z.number().int().positive();

const requestSchema = z.discriminatedUnion('op', [
  z.strictObject({ id, op: z.enum(['hello', 'ports', 'rules', 'fencings']) }),
  z.strictObject({ id, op: z.literal('addRule'), rule: ruleSchema }),
  z.strictObject({ id, op: z.literal('removeRule'), rule: z.string() }),
  /**
   * The client chooses the observer's number, so that it knows the number before the first network event
   * arrives.
   */
  z.strictObject({ id, op: z.literal('observe'), observer: id, filter: filterSchema }),
  z.strictObject({ id, op: z.literal('stopObserving'), observer: id }),
  z.strictObject({
    id,
    op: z.literal('startCapture'),
    network: z.string(),
    file: z.string().startsWith('/', 'must be an absolute path'),
  }),
  z.strictObject({ id, op: z.literal('stopCapture'), capture: z.string() }),
  /** Joins the lab in virtual time. The clock is paused while this client is busy. */
  z.strictObject({ id, op: z.literal('takePart') }),
  /**
   * Lets the clock run until `untilMs` (null: no limit) or the next message, then replies. `paced` limits it
   * to real speed.
   */
  z.strictObject({ id, op: z.literal('sleep'), untilMs: z.number().nullable(), paced: z.boolean() }),
  z.strictObject({ id, op: z.literal('wake') }),
]);

export type Request = z.output<typeof requestSchema>;
/** @throws UsageError that names what is wrong */
export function parseRequest(given: unknown): Request {
  const parsed = requestSchema.safeParse(given);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new UsageError(`not a request: ${issues.join('; ')}`);
}

type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;
export type RequestBody = WithoutId<Request>;

export const messageSchema = z.union([
  z.strictObject({ reply: id, result: z.unknown() }),
  z.strictObject({
    /** 0 when the request could not be read. */
    reply: z.number().int().nonnegative(),
    error: z.strictObject({
      /** The client throws a UsageError, a HostError or, for `rig`, an InfrastructureError. */
      kind: z.enum(['usage', 'host', 'rig']),
      message: z.string(),
      hint: z.exactOptional(z.string()),
    }),
  }),
  z.strictObject({ observer: id, event: networkEventSchema }),
]);

export type Message = z.output<typeof messageSchema>;

/** Results by operation; operations without a result answer null. */
export const resultSchema = {
  hello: z.strictObject({ pid: id, config: z.unknown() }),
  ports: z.array(portSchema),
  rules: z.array(activeRuleSchema),
  fencings: z.array(fencingSchema),
  addRule: z.string(),
  removeRule: z.boolean(),
  startCapture: z.string(),
  stopCapture: z.strictObject({ file: z.string(), frames: z.number().int().nonnegative() }).nullable(),
  /** The file with the lab's clock; null if the lab runs in real time. */
  takePart: z.strictObject({ clockFile: z.string() }).nullable(),
  nothing: z.null(),
} as const;
