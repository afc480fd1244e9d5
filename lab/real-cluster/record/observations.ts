import type { EndReason, FaultCommand } from '../../results/measurement.ts';
import type { Conclusion, Running } from '../conclude.ts';
import type { MeasureRequest } from '../request.ts';

/** Everything that lab has seen in a measurement. Its record is made of this. */
export interface Observations
  extends Conclusion, Pick<Running, 'journal' | 'clients' | 'callers' | 'readers' | 'servers'> {
  request: MeasureRequest;
  /** When the operator was told to begin, on the clock of the run. */
  beganMs: number;
  endedBy: EndReason;
  cutShortBy: string | undefined;
  command: FaultCommand | null;
  /** The private file with the output of the user's own client, if a call has failed with any. */
  clientOutputFile: string | undefined;
  leftovers: string[];
}
