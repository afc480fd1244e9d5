import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { nightRequest } from '../../../../lab/cli/nights/night-request.ts';
import type { NightOptions } from '../../../../lab/cli/nights/night-options.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFolder } from '../run-lab.ts';

describe('the longest stall that passes in a night', () => {
  it('comes from --max-stall, else from nightly.yaml, else from the stacks', () =>
    inFolder(async (cwd) => {
      const maxStall = async (given: Partial<NightOptions>) =>
        (await nightRequest({ cwd }, { colour: false, ...given })).maxStallSeconds;
      expect(await maxStall({})).to.equal(undefined);
      writeFileSync(join(cwd, 'nightly.yaml'), 'maxStall: 45\n');
      expect(await maxStall({})).to.equal(45);
      expect(await maxStall({ maxStall: '30' })).to.equal(30);
      expect((await failureOf(maxStall({ maxStall: '-1' }))).message).to.contain("--max-stall: '-1' is not");
    }));
});
