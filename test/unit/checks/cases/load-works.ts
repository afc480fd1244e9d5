import { application } from '../../../fixtures/applications.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const usual = exampleRecord();
const load = application([1, 2, 3, 4, 5.05, 14, 15, 20, 22, 24], { kind: 'stream', bytes: 100 * 1024 });
const windows = usual.windows.slice(0, 1).map((each) => ({ ...each, startMs: 4500, endMs: 14_500 }));
const faults = usual.faults.map((each) => ({ ...each, injectedMs: 5000 }));
const failed = {
  ...load,
  samples: { ...load.samples, error: load.samples.error.with(5, 'EXIT1') },
  failures: [{ call: 5, atMs: 13_900, error: 'EXIT1', output: 'dd: No space left on device' }],
};

export const cases: CheckCases = {
  passes: [
    { what: 'a load that waits', record: exampleRecord({ windows, faults, applications: [load] }) },
    {
      what: 'a failure on a disk that the scenario filled',
      record: exampleRecord({
        windows,
        faults: faults.map((each) => ({ ...each, effects: { disk: 'full' } })),
        applications: [failed],
      }),
    },
  ],
  condemns: [
    { what: 'a failed call', record: exampleRecord({ windows, faults, applications: [failed] }) },
    {
      what: 'another error than a lack of space, although the scenario filled a disk',
      record: exampleRecord({
        windows,
        faults: faults.map((each) => ({ ...each, effects: { disk: 'full' } })),
        applications: [
          {
            ...failed,
            failures: failed.failures.map((each) => ({ ...each, output: 'dd: Stale file handle' })),
          },
        ],
      }),
    },
  ],
  leavesUnknown: [{ what: 'a run without it', record: usual }],
};
