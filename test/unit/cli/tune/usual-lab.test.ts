import { mkdirSync } from 'node:fs';
import { expect } from 'chai';
import { usualLabOf } from '../../../../lab/cli/tune/usual-lab.ts';
import { descriptionOf } from '../../../../lab/run/cluster/description.ts';
import { labDirectory, withLock, writeLabJson } from '../../../../lab/run/cluster/lab-folder.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec } from '../../../fakes/stack.ts';

describe('the lab that a tuning shares with lab scenario', () => {
  let { spec, remove } = {} as ReturnType<typeof fakeSpec>;
  beforeEach(() => ({ spec, remove } = fakeSpec(fakeLab().lab)));
  afterEach(() => {
    remove();
  });

  async function freeze(settings = spec.settings): Promise<string> {
    const { name } = spec.stack;
    const directory = labDirectory(spec.home, name);
    mkdirSync(`${directory}/snapshots/healthy`, { recursive: true });
    await writeLabJson(directory, descriptionOf({ ...spec, name, settings }, 'healthy'));
    return directory;
  }

  it('has the name of the stack, whether it is frozen already or not', async () => {
    expect((await usualLabOf(spec))?.name).to.equal(spec.stack.name);
    await freeze();
    expect((await usualLabOf(spec))?.name).to.equal(spec.stack.name);
  });

  it('is none if that name belongs to a cluster with other settings', async () => {
    await freeze({ deadtime: 5 });
    expect(await usualLabOf(spec)).to.equal(undefined);
  });

  it('is none while another command uses it', async () => {
    expect(await withLock(await freeze(), 'running a scenario', () => usualLabOf(spec))).to.equal(undefined);
  });
});
