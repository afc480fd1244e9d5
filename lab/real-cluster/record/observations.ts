import type { EndReason, FaultCommand } from '../../results/measurement.ts';
import type { Conclusion, Running } from '../conclude.ts';
import type { MeasureRequest } from '../request.ts';

/** A period of a scenario. It lasts until the next one begins. */
export interface ScenarioWindow {
  name: string;
  title: string;
  startMs: number;
  /** A client whose stalls do not count, because the scenario cuts it off. */
  without: string | undefined;
}

/** Everything that lab has seen in a measurement. Its record is made of this. */
export interface Observations
  extends Conclusion, Pick<Running, 'journal' | 'clients' | 'callers' | 'readers' | 'servers'> {
  request: MeasureRequest;
  /** When the operator was told to begin, on the clock of the run. */
  beganMs: number;
  /** Present if lab has caused the faults itself. */
  windows?: readonly ScenarioWindow[];
  endedBy: EndReason;
  cutShortBy: string | undefined;
  command: FaultCommand | null;
  /** The private file with the output of the user's own client, if a call has failed with any. */
  clientOutputFile: string | undefined;
  leftovers: string[];
}
