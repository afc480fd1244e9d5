import { expect } from 'chai';
import { inFolder } from '../run-lab.ts';
import { latest } from './measuring.ts';
import { measure, type Answer } from './web-server.ts';

describe('lab measure on a web server whose pages change', function () {
  this.timeout(90_000);

  it('fails if its pages begin to break off', () =>
    inFolder(async (folder) => {
      const { exitCode, text } = await measure(
        folder,
        () => 200,
        () => 'cut',
        5,
      );
      expect(exitCode, text).to.equal(1);
      expect(text).to.contain('failed with EPARTIAL (the page broke off)');
    }));

  it('fails if the named site becomes 404, and names both statuses everywhere', () =>
    inFolder(async (folder) => {
      const site: Answer = (_, { method, headers, socket }) =>
        method === 'GET' && headers.host === `localhost:${socket.localPort}` ? 200 : 404;
      const { exitCode, record, text } = await measure(folder, site, () => 404, 5);
      expect(exitCode, text).to.equal(1);
      expect(record.clients[0]?.healthyStatuses).to.deep.equal([200]);
      expect(record.clients[0]?.errors).to.have.all.keys('HTTP404');
      for (const report of [text, latest(folder, 'report.html')])
        expect(report).to.contain('failed with HTTP404. Before the fault, local got HTTP status 200.');
    }));
});
