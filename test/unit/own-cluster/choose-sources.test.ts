import { expect } from 'chai';
import { byServer } from '../../../lab/own-cluster/input/choose-sources.ts';

describe('the files of each server', () => {
  it('include those that drbd.conf reads from outside /etc', () => {
    const filesOf = (server: string) => [`${server}/etc/drbd.conf`, `${server}/data/site/r0.res`];
    const sources = ['a', 'b'].flatMap(filesOf).map((file) => ({ file, kind: 'drbd' as const, text: '' }));
    expect(byServer(sources).map(([folder, own]) => [folder, own.map(({ file }) => file)])).to.deep.equal([
      ['a', filesOf('a')],
      ['b', filesOf('b')],
    ]);
  });
});
