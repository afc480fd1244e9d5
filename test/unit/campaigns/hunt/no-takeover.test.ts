import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { readStepsFile } from '../../../../lab/campaigns/hunt/steps-file.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { adviceRun } from '../../../fixtures/stall-advice.ts';
import { inFolder } from '../../cli/run-lab.ts';

const pause = 'steps:\n  - { do: freeze, on: active }\n  - { wait: 4, do: heal, on: active }\n';

const scenarioFrom = (text: string) =>
  inFolder(async (folder) => {
    await writeFile(join(folder, 'steps.yaml'), text);
    return await readStepsFile(join(folder, 'steps.yaml'), []);
  });

const failuresOf = ({ checks }: RunRecord) =>
  checks.flatMap(({ name, verdict, message }) => (verdict === 'fail' ? `${name}: ${message}` : []));

describe('expect: no-takeover', () => {
  it('fails a run in which a pause gets the active server fenced, also when it is judged again', async () => {
    const record = adviceRun('fenced-for-a-pause');
    expect(judgeRun(record, (await scenarioFrom(pause)).checks).verdict).to.equal('pass');
    const judged = judgeRun(record, (await scenarioFrom(`expect: no-takeover\n${pause}`)).checks);
    const failure = 'service-stays: the service should have stayed on nfs1, but nfs2 took over';
    expect(failuresOf(judged)).to.deep.equal([failure]);
    expect(failuresOf(judgeRun(judged, undefined))).to.deep.equal([failure]);
  });

  it('is refused together with a move', async () => {
    const error = await failureOf(
      scenarioFrom(`expect: no-takeover\n${pause}  - { do: move, on: active }\n`),
    );
    expect(error.message).to.match(/line 5: a move is a takeover, but the file expects none$/);
  });
});
