import { join } from 'node:path';
import { expect } from 'chai';
import { openStore } from '../../../../lab/store/open-store.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { stallText } from '../../../../reports/runs/listed-run.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { inFolder, runLab } from '../run-lab.ts';

describe('a stall of 160 s, in which lab stepped in after 148 s', () => {
  const record = galleryRun('dead-bmc');

  it('is listed as a lower bound', () =>
    inFolder(async (folder) => {
      await openStore(join(folder, 'lab-results')).keep(record, { night: null });
      expect((await runLab(folder, ['list', 'runs'])).stdout).to.match(/fail +> 147\.5 s/);
      expect(stallText(record)).to.equal('at least 148 s in faults');
    }));

  it('has one label for each client in the chart', () => {
    const labels = [...renderHtml(record).matchAll(/<span class="caption"[^>]*>([^<]*)/g)].map(
      ([, text]) => text,
    );
    expect(labels).to.deep.equal(['&gt; 148 s', '&gt; 148 s']);
  });
});
