import { randomUUID } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { inFolder, runLab } from '../run-lab.ts';
import { bin } from './measuring.ts';
import { webServer } from './web-server.ts';

describe('lab measure on a web server', function () {
  this.timeout(90_000);

  it('refuses one that fails some requests from the start, and names the status', () =>
    inFolder(async (folder) => {
      const server = await webServer((n) => (n % 2 === 0 ? 200 : 502));
      const env = { PATH: process.env['PATH'] };
      const { code, stderr } = await runLab(folder, ['measure', server.url, '--', 'touch ran'], env);
      server.close();
      expect(stderr).to.match(/cannot get \/ from localhost:\d+: the answer has HTTP status 502\nhint: /);
      expect([code, server.requests()]).to.deep.equal([69, 2]);
      expect(readdirSync(folder)).to.not.include('ran');
    }));

  for (const status of [400, 404, 410, 421])
    it(`refuses one that only answers ${status}`, () =>
      inFolder(async (folder) => {
        const server = await webServer(() => status);
        const env = { PATH: process.env['PATH'] };
        const { code, stderr } = await runLab(folder, ['measure', server.url, '--', 'touch ran'], env);
        server.close();
        expect(stderr).to.contain(`status ${status}, which does not show that the service works`);
        expect(code).to.equal(69);
        expect(readdirSync(folder)).to.not.include('ran');
      }));

  it('sends a query, but has it in no result, message or process list, and keeps its series apart', () =>
    inFolder(async (folder) => {
      const [secret, other] = [randomUUID(), randomUUID()];
      const seen = new Set<string>();
      const server = await webServer((_, { url = '' }) => {
        seen.add(url);
        return url.startsWith('/helth') ? 404 : 200;
      });
      const listProcesses = `cat /proc/[0-9]*/cmdline >>${join(folder, 'processes')}`;
      const drill = async (path: string) => {
        const args = ['measure', server.url + path, '--for', '1s', '--', listProcesses];
        return (await execa(bin, args, { cwd: folder, reject: false, all: true })).all;
      };
      const paths = [`/?sig=${secret}`, `/?sig=${other}`, `/?sig=${secret}`, `/helth?sig=${secret}`];
      const printed = await Promise.all(paths.map(drill)).finally(server.close);
      expect([...seen]).to.have.members([...new Set(paths)]);
      expect(printed[3]).to.contain('cannot get /helth?sig=… from');
      expect(printed.join()).to.not.contain(secret);
      expect(readFileSync(join(folder, 'processes'), 'utf8')).to.contain('lab measure (keeper)');
      expect((await execa('grep', ['-rl', secret, folder], { reject: false })).stdout).to.equal('');
      const series = printed.slice(0, 3).map((text) => /series-\w+/.exec(text)?.[0]);
      expect(series[0]).to.equal(series[2]).and.not.equal(series[1]);
    }));
});
