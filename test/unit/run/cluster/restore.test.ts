import { expect } from 'chai';
import { UnusableSnapshotError, type Provider } from '../../../../lab/provider.ts';
import { blamingTheHost } from '../../../../lab/providers/restore-failure.ts';
import { labDirectory, readLabJson, withLock } from '../../../../lab/run/cluster/lab-folder.ts';
import { bringUp } from '../../../../lab/run/cluster/up.ts';
import { CommandError, HostError, InfrastructureError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack, heardProgress } from '../../../fakes/stack.ts';

/** Fails as the restore of a real provider does. */
const failingWith = (error: Error): Promise<never> => Promise.reject(error).catch(blamingTheHost('one'));

describe('a frozen cluster', () => {
  const cleanups: (() => void)[] = [];
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });

  async function frozenWith(provider: Partial<Provider>) {
    const { spec, asked, remove } = fakeSpec(fakeLab().lab, fakeStack(), provider);
    cleanups.push(remove);
    const directory = labDirectory(spec.home, spec.name);
    const progress = heardProgress();
    const up = () =>
      withLock(directory, 'a test', () =>
        bringUp(spec, progress, new AbortController().signal, { pristine: true }),
      );
    await up();
    asked.length = 0;
    const before = await readLabJson(directory);
    expect(before?.snapshot).to.equal('healthy');
    const expectKept = async (): Promise<void> => {
      expect(await readLabJson(directory)).to.deep.equal(before);
      expect(asked).not.to.include('up').and.not.include('purge');
    };
    return { up, asked, progress, expectKept };
  }

  for (const [output, hint] of [
    ['Could not access KVM kernel module: Permission denied', /usermod -aG kvm|--device \/dev\/kvm/],
    ['Could not access KVM kernel module: No such file or directory', /firmware/],
    ['ioctl(KVM_CREATE_VM) failed: 16 Device or resource busy', /VirtualBox/],
    ["cannot set up guest memory 'pc.ram': Cannot allocate memory", /close other programs/],
    ['Could not write qcow2 header: No space left on device', /free some disk space/],
    ["Could not open 'nfs01.qcow2': Permission denied", /access to that file/],
  ] as const)
    it(`is kept after "${output}"`, async () => {
      const { up, expectKept } = await frozenWith({
        restore: () => failingWith(new InfrastructureError(`nfs01: ${output}`)),
      });
      const error = await failureOf(up());
      expect(error).to.be.instanceOf(HostError);
      expect(error.message).to.include(output);
      expect(error).to.have.property('hint').that.matches(hint);
      if (!output.includes('busy'))
        expect(error).to.have.property('hint').that.does.not.include('VirtualBox');
      await expectKept();
    });

  for (const error of [
    new InfrastructureError('nfs01: load of migration failed: Invalid argument'),
    new CommandError('nfs01', 'date -s', 1, 'No space left on device'),
  ])
    it(`is replaced after two attempts that fail with a ${error.name} of its own`, async () => {
      const { up, asked } = await frozenWith({ restore: () => failingWith(error) });
      expect((await up()).how).to.equal('provisioned');
      expect(asked).to.deep.equal(['restore', 'restore', 'destroy', 'up']);
    });

  it('is replaced after one attempt if the provider knows that a second would fail too', async () => {
    const { up, asked, progress } = await frozenWith({
      restore: () => Promise.reject(new UnusableSnapshotError('it hangs', 'try another release')),
    });
    await up();
    expect(asked).to.deep.equal(['restore', 'destroy', 'up']);
    expect(progress.notes).to.include('try another release');
  });

  it('is kept if the host cannot make the cluster that would replace it', async () => {
    const refusal = new HostError('virtual time is not possible here');
    const { up, expectKept } = await frozenWith({ prepareReplacement: () => Promise.reject(refusal) });
    expect(await failureOf(up())).to.equal(refusal);
    await expectKept();
  });
});
