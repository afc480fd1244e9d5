import { expect } from 'chai';
import { parseAddressLine } from '../../../lab/stack/address-watch.ts';

describe('the addresses of a server', () => {
  const parse = (line: string): unknown => parseAddressLine(line, ['192.168.33.20']);
  const rest =
    'inet 192.168.33.20/24 brd 192.168.33.255 scope global secondary eth1:0\\       valid_lft forever';

  it('come and go as its kernel says, at the time it says', () => {
    expect(parse(`[2026-12-17T20:00:01.443471] 3: eth1    ${rest}`)).to.deep.equal({
      source: 'kernel',
      kind: 'address-added',
      subject: '192.168.33.20',
      text: '192.168.33.20 is on eth1',
      guestMs: Date.UTC(2026, 11, 17, 20, 0, 1, 443),
    });
    expect(parse(`[2026-12-17T20:00:02.445933] Deleted 3: eth1    ${rest}`)).to.deep.include({
      kind: 'address-removed',
      guestMs: Date.UTC(2026, 11, 17, 20, 0, 2, 445),
    });
  });

  it('are told as they are at the beginning, too, present or not', () => {
    expect(parse(`3: eth1    ${rest}`))
      .to.include({ kind: 'address-added' })
      .and.not.to.have.property('guestMs');
    expect(parse('lacks 192.168.33.20')).to.include({ kind: 'address-removed', subject: '192.168.33.20' });
  });

  it('are those of the service only', () => {
    expect(parse('3: eth1    inet 192.168.33.21/24 scope global eth1')).to.equal(undefined);
    expect(parse('3: eth1    inet6 fe80::5054:ff:fe01:18df/64 scope link')).to.equal(undefined);
    expect(parse('lacks 192.168.33.200')).to.equal(undefined);
  });
});
