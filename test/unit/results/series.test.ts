import { expect } from 'chai';
import { seriesOf } from '../../../lab/results/series.ts';
import { exampleMeasurement } from '../../fixtures/measurement.ts';

function seriesFor(targets: string, { path, command }: { path?: string; command?: string } = {}): string {
  const listed = targets
    .split(' + ')
    .map((target) => ({ target, client: 'a', ...(path !== undefined && { path }) }));
  const settings = command === undefined ? {} : { 'client.command': command };
  return seriesOf({ measurement: exampleMeasurement({ targets: listed, name: targets }), settings });
}

describe('a series of drills', () => {
  const same = [
    ['a:/mnt + b:/mnt', 'root@b:/mnt/ + A:/mnt'],
    ['https://www', 'https://WWW:443/'],
    ['postgres://me@a,b/app?sslmode=require', 'postgresql://you@b:5432,a/app'],
    ['web1:mysql://db/app', 'web1:mariadb://db:3306/app'],
  ];
  for (const [one = '', other = ''] of same)
    it(`has both ${one} and ${other}`, () => {
      expect(seriesFor(one)).to.equal(seriesFor(other));
    });

  const different = [
    ['a:/mnt', 'a:/mnt + b:/mnt'],
    ['a:/mnt', 'b:/mnt'],
    ['http://www', 'https://www'],
    ['https://www/health?of=a', 'https://www/health?of=b'],
    ['postgres://db/a', 'postgres://db/b'],
    ['postgres://db:5433/a', 'postgres://db/a'],
    ['postgres:///app?service=a', 'postgres:///app?service=b'],
  ];
  for (const [one = '', other = ''] of different)
    it(`keeps ${one} apart from ${other}`, () => {
      expect(seriesFor(one)).to.not.equal(seriesFor(other));
    });

  it('goes by the absolute path of a folder, and by the command of a client without a target', () => {
    expect(seriesFor('share', { path: '/a/share' })).to.equal(seriesFor('/a/share'));
    expect(seriesFor('share', { path: '/a/share' })).to.not.equal(seriesFor('share', { path: '/b/share' }));
    expect(seriesFor('your client', { command: './a' })).to.not.equal(
      seriesFor('your client', { command: './b' }),
    );
  });
});
