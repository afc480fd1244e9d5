import { expect } from 'chai';
import { UsageError } from '../../../lab/util/errors.ts';
import { axesOf, cellsOf } from '../../../lab/stack/settings-grid.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { namedValues } from '../../../lab/util/text/counted.ts';

const base = resolveSettings(heartbeatSarge, {});
const cells = (...texts: string[]) => cellsOf(heartbeatSarge, {}, axesOf(heartbeatSarge, texts));

describe('a grid of settings', () => {
  it('has every combination once, the last setting changing first', () => {
    const grid = cells('deadtime=10,30', 'keepalive=1,2');
    expect(grid.map((cell) => namedValues(cell.at))).to.deep.equal([
      'deadtime=10 keepalive=1',
      'deadtime=10 keepalive=2',
      'deadtime=30 keepalive=1',
      'deadtime=30 keepalive=2',
    ]);
    expect(grid[2]?.settings).to.deep.equal({ ...base, deadtime: 30, keepalive: 1 });
  });

  it('keeps what the user set, and takes the rest from recommended=on only where that is on', () => {
    const axes = axesOf(heartbeatSarge, ['recommended=off,on']);
    const grid = cellsOf(heartbeatSarge, { recommended: true, autoFailback: true }, axes);
    expect(grid[0]?.settings).to.deep.equal(base);
    expect(grid[1]?.settings).to.include({ autoFailback: true, 'heartbeat.dopd': true });
  });

  it('compares the article with the advice of experts', () => {
    const [article, advised] = cells('recommended=off,on');
    expect(article?.settings).to.deep.equal(base);
    expect(advised?.settings).to.include({ autoFailback: false, 'heartbeat.media': 'eth+serial' });
  });

  it('takes a text that the setting accepts as one value, and further values from a name given again', () => {
    expect(
      axesOf(heartbeatSarge, ['nfs.mountOptions=hard,proto=tcp', 'nfs.mountOptions=soft,timeo=20']),
    ).to.deep.equal([{ name: 'nfs.mountOptions', values: ['hard,proto=tcp', 'soft,timeo=20'] }]);
    expect(axesOf(heartbeatSarge, ['deadtime=3,5', 'deadtime=5,9'])).to.deep.equal([
      { name: 'deadtime', values: ['3', '5', '9'] },
    ]);
  });

  it('is refused as a whole when combinations contradict themselves, with each of them and its rule', () => {
    expect(() => cells('deadtime=6,12', 'keepalive=2,5'))
      .to.throw(UsageError)
      .with.property('message')
      .that.matches(
        /^1 of 4 combinations are not valid:\n {2}deadtime=6 keepalive=5: .*deadtime must be longer than twice keepalive$/,
      );
  });

  it('is refused for a value or a name that the stack does not have', () => {
    expect(() => cells('deadtime=3,soon')).to.throw(/deadtime=soon' is not valid: seconds from 1 to 600/);
    expect(() => cells('deadtme=3,5')).to.throw(/has no setting 'deadtme'.*deadtime/);
  });

  it('is refused when nothing varies, when it is too large, and for texts of another form', () => {
    expect(() => cells('deadtime=5')).to.throw('at least two values');
    expect(() => cells()).to.throw('at least two values');
    const many = Array.from({ length: 201 }, (_, i) => String(100 + i)).join(',');
    expect(() => cells(`deadtime=${many}`)).to.throw('201 combinations are too many');
    for (const text of ['deadtime', '=3', 'deadtime='])
      expect(() => cells(text)).to.throw(/--set needs name=value/);
  });
});
