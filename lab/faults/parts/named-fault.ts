import { z } from 'zod';
import type { Fault, FaultTimeLimits } from '../../fault.ts';
import { UsageError } from '../../util/errors.ts';
import { schemaProblems, strictShape } from '../../util/input/strict-schema.ts';
import type { FaultSite } from './fault-site.ts';

/** A fault for `lab inject`: a name, and options of the form name=value. */
export interface NamedFault {
  readonly name: string;
  /** What happens, in one line. */
  readonly summary: string;
  /** Describes the evidence that the fault has taken effect. */
  readonly proof: string;
  /** Names of the options, with a description. */
  readonly options: Readonly<Record<string, string>>;
  /**
   * True if the `lab` process must keep running to switch the fault on and off. Such a fault ends when the
   * command exits.
   */
  readonly endsWithProcess?: true;
  /** @throws UsageError for an unknown option or a wrong value */
  readonly make: (given: Readonly<Record<string, string>>, site: FaultSite, limits: FaultTimeLimits) => Fault;
}

export function faultOf<Shape extends z.ZodRawShape>(
  name: string,
  summary: string,
  proof: string,
  shape: Shape,
  make: (values: z.output<z.ZodObject<Shape>>, site: FaultSite, limits: FaultTimeLimits) => Fault,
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
    make: (given, site, limits) => {
      const parsed = schema.safeParse(given);
      if (!parsed.success)
        throw new UsageError(`${name}: ${schemaProblems(parsed.error).join('; ')}`, 'lab list faults');
      return make(parsed.data, site, limits);
    },
  };
}

/** Returns the schema of a numeric option with this range. */
export const numberOption = (least: number, most: number) =>
  z
    .string()
    .regex(/^-?\d+(?:\.\d+)?$/, 'must be a number')
    .transform(Number)
    .pipe(z.number().min(least).max(most));
