import { z } from 'zod';
import type { Fault } from '../../fault.ts';
import { UsageError } from '../../util/errors.ts';
import { complaints, strictShape } from '../../util/strict-schema.ts';
import type { FaultSite } from './fault-site.ts';

/** How long a fault lasts if nobody heals it; only some faults end like this. */
export interface Standing {
  ttlMs: number;
}

/** A fault for `lab inject`: a name, and options of the form name=value. */
export interface NamedFault {
  readonly name: string;
  /** What happens, in one line. */
  readonly summary: string;
  /** What shows that it has taken effect. */
  readonly proof: string;
  /** Names of the options, with a description. */
  readonly options: Readonly<Record<string, string>>;
  /** Needs a process that keeps switching it on and off, so it ends with the command. */
  readonly needsCompany?: true;
  /** @throws UsageError for an unknown option or a wrong value */
  readonly make: (given: Readonly<Record<string, string>>, place: FaultSite, standing: Standing) => Fault;
}

export function faultOf<Shape extends z.ZodRawShape>(
  name: string,
  summary: string,
  proof: string,
  shape: Shape,
  make: (values: z.output<z.ZodObject<Shape>>, place: FaultSite, standing: Standing) => Fault,
): NamedFault {
  const schema = strictShape(shape);
  return {
    name,
    summary,
    proof,
    options: Object.fromEntries(
      Object.entries(schema.shape).map(([option, type]) => [
        option,
        z.globalRegistry.get(type)?.description ?? '',
      ]),
    ),
    make: (given, place, standing) => {
      const parsed = schema.safeParse(given);
      if (!parsed.success)
        throw new UsageError(`${name}: ${complaints(parsed.error).join('; ')}`, 'lab list faults');
      return make(parsed.data, place, standing);
    },
  };
}

/** An option that is a number. */
export const amount = (least: number, most: number) =>
  z
    .string()
    .regex(/^-?\d+(?:\.\d+)?$/, 'must be a number')
    .transform(Number)
    .pipe(z.number().min(least).max(most));
