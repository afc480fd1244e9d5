import { expect } from 'chai';
import { hardwareOf } from '../../../../lab/providers/virtualbox/hardware.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeVirtualBox } from './fake-virtualbox.ts';

function hardwareWith(info: string[], disks = '') {
  const manage = ([verb]: readonly string[]): Promise<string> =>
    Promise.resolve(verb === 'list' ? disks : [...info, 'VMState="running"'].join('\n'));
  return hardwareOf({ ...fakeVirtualBox().tools, manage }, 'db1');
}

const disk = (uuid: string, type: string): string =>
  `UUID:           ${uuid}\nParent UUID:    base\nType:           ${type}\nLocation:       /${uuid}.vdi\n`;

describe('the hardware of a VirtualBox machine', () => {
  it('has NICs that are named after their adapters, also after a gap', async () => {
    const { nics } = await hardwareWith([
      'nic1="nat"\nnatnet1="nat"\nmacaddress1="080027ABCD01"',
      'nic2="none"',
      'nic3="hostonlynetwork"\nhostonly-network3="shop"\nmacaddress3="080027ABCD03"',
      'nic4="bridged"\nbridgeadapter4="eno1"\nmacaddress4="080027ABCD04"',
    ]);
    expect(nics).to.deep.equal([
      { name: 'eth0', mac: '08:00:27:ab:cd:01', network: undefined, isBridged: false },
      { name: 'eth2', mac: '08:00:27:ab:cd:03', network: 'shop', isBridged: false },
      { name: 'eth3', mac: '08:00:27:ab:cd:04', network: 'eno1', isBridged: true },
    ]);
  });

  for (const newline of ['\n', '\r\n'])
    it(`lists only its own disks that a snapshot omits, with ${JSON.stringify(newline)}`, async () => {
      const attached = ['root', 'shared', 'dvd'].map((uuid, port) => `"SATA-ImageUUID-${port}-0"="${uuid}"`);
      const disks = [disk('root', 'normal (base)'), disk('shared', 'shareable'), disk('other', 'shareable')];
      const { unsaved } = await hardwareWith(attached, disks.join('\n').replaceAll('\n', newline));
      expect(unsaved).to.deep.equal(['its disk /shared.vdi has the type shareable']);
    });

  it('is an error if VirtualBox cannot read the machine', async () => {
    expect((await failureOf(hardwareWith(['name="<inaccessible>"']))).message).to.include('cannot read');
  });
});
