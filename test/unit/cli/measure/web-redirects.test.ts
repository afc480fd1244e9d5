import { expect } from 'chai';
import { inFolder, runLab } from '../run-lab.ts';
import { recordIn, startMeasuring } from './measuring.ts';
import { webServer, type Answer } from './web-server.ts';
import { until } from '../../real-cluster/rig.ts';

describe('lab measure on a web server that redirects', function () {
  this.timeout(90_000);

  it('refuses a redirect to another host, and sends nothing there', () =>
    inFolder(async (folder) => {
      const other = await webServer(() => 200);
      const server = await webServer(() => ({
        to: `${other.url.replace('localhost', '127.0.0.1')}/?sig=sesame`,
      }));
      const { code, stderr } = await runLab(folder, ['measure', server.url], { PATH: process.env['PATH'] });
      server.close();
      other.close();
      expect([code, other.requests()]).to.deep.equal([69, 0]);
      expect(stderr).to.contain('another host, 127.0.0.1').and.not.contain('sesame');
    }));

  it('judges the page at the end of the redirects, and takes no other page for it', () =>
    inFolder(async (folder) => {
      const siteWith =
        (answer: ReturnType<Answer>): Answer =>
        (_, { url }) =>
          url === '/shop/health?a=%20b' ? answer : url === '/sorry' ? 200 : { to: '../health?a= b#top' };
      const site = await webServer(siteWith(200));
      const front = await webServer(() => ({ to: `${site.url.toUpperCase()}/shop/old/` }));
      const { running, untilSaid } = startMeasuring(folder, process.env, front.url);
      try {
        await untilSaid('Cause the failover now');
        for (const answer of [503, { to: '/sorry' }]) {
          site.change(siteWith(answer));
          await until('some requests', () => site.requests() >= 8);
        }
        running.stdin.write('\n');
        await untilSaid('Ctrl-C now skips');
        running.kill('SIGINT');
        await running;
      } finally {
        running.kill('SIGKILL');
        front.close();
        site.close();
      }
      const [client] = recordIn(folder).clients;
      expect(client?.healthyStatuses).to.deep.equal([200]);
      expect(client?.errors).to.include.keys('HTTP503', 'EREDIRECT');
    }));
});
