import { expect } from 'chai';
import { throughoutSentences } from '../../../../reports/run/explain/throughout.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';

describe('who was primary during a run', () => {
  const textOf = (name: string) => throughoutSentences(galleryRun(name)).join('\n');

  it('names DRBD only if the cluster has it', () => {
    expect(textOf('busy-mount')).to.contain('DRBD primary: ');
    expect(textOf('fails-back'))
      .to.match(/^primary: /im)
      .and.not.contain('DRBD');
  });
});
