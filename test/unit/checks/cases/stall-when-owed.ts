import { brokenRecord } from '../../../fixtures/bad-records.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

/** A run with a stall of 107 s, of which 75 s were unavoidable, and then an avoidable one of 72 s. */
function withLimit(seconds: number) {
  const record = galleryRun('second-stall');
  return {
    ...record,
    windows: record.windows.map((each) => ({ ...each, budget: { ...each.budget, seconds } })),
  };
}

export const cases: CheckCases = {
  passes: [
    { what: 'a run without a limit', record: exampleRecord() },
    { what: 'a stall that exceeds the limit only because no server had power', record: withLimit(73) },
  ],
  condemns: [
    { what: 'an avoidable stall after a longer, unavoidable one', record: withLimit(71) },
    { what: 'a long stall of a cluster whose state is unknown', record: { ...withLimit(71), events: [] } },
  ],
  leavesUnknown: [
    { what: 'a run without windows', record: brokenRecord() },
    { what: 'a write that still hangs at the end, without a limit', record: galleryRun('late-hang') },
  ],
};
