import { createServer } from 'node:net';
import { expect } from 'chai';
import { pages, resultOfPage } from '../../../web-pages.ts';

describe('a request to a real web server', () => {
  for (const [title, page] of Object.entries(pages))
    it(`gets ${page[2]} for ${title}`, async () => {
      expect(await resultOfPage(page, 'http', createServer)).to.equal(page[2]);
    });
});
