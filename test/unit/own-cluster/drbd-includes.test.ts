import { expect } from 'chai';
import { joinDrbdFiles } from '../../../lab/own-cluster/formats/drbd/includes.ts';

const joined = (files: Record<string, string>) =>
  joinDrbdFiles(Object.entries(files).map(([file, text]) => ({ file, text, kind: 'drbd' })));

describe('the includes of DRBD', () => {
  for (const pattern of ['drbd.d/site/*.conf', 'drbd.d/site/*.res', 'site/drbd.conf'])
    it(`reports ${pattern} as missing, and reads no other file in its place`, () => {
      const { missing } = joined({ 'etc/drbd.conf': `include "${pattern}";`, 'etc/drbd.d/a.res': '' });
      expect(missing.map(({ text }) => text)).to.deep.equal([pattern]);
    });

  for (const file of ['a.conf', 'drbd.d/site/a.conf'])
    for (const pattern of ['drbd.d/site/*.conf', 'drbd.d/*/*.conf'])
      it(`finds ${file} for ${pattern}, and accepts an empty drbd.d`, () => {
        const { files, missing } = joined({
          'drbd.conf': `include "${pattern}"; include "drbd.d/*.res";`,
          [file]: '',
        });
        expect([files.size, missing]).to.deep.equal([2, []]);
      });

  it('does not take a file in /etc/drbd.d for a missing one of the same name', () => {
    const { missing } = joined({
      'etc/drbd.conf': 'include "site/a.res"; include "drbd.d/a.res";',
      'etc/drbd.d/a.res': '',
    });
    expect(missing.map(({ text }) => text)).to.deep.equal(['site/a.res']);
  });

  it('reports a real loop', () => {
    expect(() => joined({ 'drbd.conf': 'include "a.res";', 'a.res': 'include "drbd.conf";' })).to.throw(
      'include loop',
    );
  });
});
