import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { expect } from 'chai';
import { execa } from 'execa';
import { webNeeds } from '../needs.ts';
import { inFolder } from '../unit/cli/run-lab.ts';
import { pages, resultOfPage } from '../web-pages.ts';
import { drill, expectStallAsLogged, problemsOf, refusal } from './drill.ts';
import {
  inNetwork,
  ipv4Of,
  ipv6Of,
  makeCertificate,
  pointNameAt,
  writeFile,
  type Network,
} from './network.ts';

const health = 'listen [::]:80 ipv6only=off; location = /health { return 200; } location / { return 404; }';

async function startNginx({ on }: Network, n: number, server: string): Promise<void> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path /run/${name};`,
  );
  const config = `pid /run/nginx${n}.pid; events {} http { ${temporary.join(' ')}
    log_format short '$msec $status $request_uri'; access_log /run/access${n}.log short; server { ${server} } }`;
  await on(n, `${writeFile(`nginx${n}.conf`, config)}; nginx -e /run/error${n}.log -c /run/nginx${n}.conf`);
}

async function answeredMs({ sh }: Network, files: string): Promise<number[]> {
  const lines = await sh(`grep -h ' 200 /health' ${files}`);
  return lines.split('\n').map((line) => 1000 * Number.parseFloat(line));
}

describe('a request with HTTPS [long]', () => {
  const certify =
    'req -x509 -newkey ed25519 -nodes -keyout key -out ca -subj /CN=lab -addext subjectAltName=IP:127.0.0.1';

  for (const [title, page] of Object.entries(pages))
    it(`gets ${page[2]} for ${title}`, () =>
      inFolder(async (folder) => {
        await execa('openssl', certify.split(' '), { cwd: folder });
        const tls = { key: readFileSync(join(folder, 'key')), cert: readFileSync(join(folder, 'ca')) };
        const env = { CURL_CA_BUNDLE: join(folder, 'ca'), no_proxy: '*' };
        const result = await resultOfPage(page, 'https', (serve) => createServer(tls, serve), env);
        expect(result).to.equal(page[2]);
      }));
});

describe('a drill of a web service [long]', () => {
  it('measures HTTPS behind a proxy, and verifies its certificate', () =>
    inNetwork(3, webNeeds, async (network) => {
      const { sh, on } = network;
      await sh(makeCertificate);
      const tls = 'listen 443 ssl; ssl_certificate /run/ca.pem; ssl_certificate_key /run/key.pem;';
      await on(1, 'ip address add 192.0.2.50/24 dev eth0');
      await startNginx(network, 1, health);
      await startNginx(network, 2, health);
      await startNginx(network, 3, `${tls} location / { proxy_pass http://192.0.2.50; }`);
      await pointNameAt(network, ipv4Of(3));
      const url = 'https://www.example.test/health?deep=1';
      await sh('echo insecure >.curlrc');
      expect(await refusal(network, url)).to.match(/certificate.*\nhint: .*CURL_CA_BUNDLE/);
      network.env['CURL_CA_BUNDLE'] = '/run/ca.pem';
      expect(await refusal(network, `https://${ipv4Of(3)}/health`)).to.contain('certificate');
      let backMs = 0;
      const { record, text } = await drill(network, [url, '--rto', '60'], async (untilSaid) => {
        await network.signal(1, 'KILL');
        await untilSaid('local is blocked');
        await sh('sleep 3');
        await on(1, 'ip address del 192.0.2.50/24 dev eth0');
        await on(2, 'ip address add 192.0.2.50/24 dev eth0');
        backMs = Number(await on(3, 'ip neighbour flush all; date +%s%3N'));
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.healthyStatuses, problemsOf(record)], text).to.deep.equal([[200], {}]);
      expect(record.clients[0]?.errors).to.have.property('HTTP502');
      expectStallAsLogged(record, await answeredMs(network, '/run/access3.log'), backMs);
    }));

  it('follows a redirect from HTTP to HTTPS, and fails if only the redirect is left', () =>
    inNetwork(1, webNeeds, async (network) => {
      await network.sh(`${makeCertificate}; touch /run/up`);
      const server = `listen 80; listen 443 ssl; ssl_certificate /run/ca.pem; ssl_certificate_key /run/key.pem;
        if ($scheme = http) { return 301 https://$host$request_uri; } if (-f /run/up) { return 200; } return 503;`;
      await startNginx(network, 1, server);
      await pointNameAt(network, ipv4Of(1));
      const url = 'http://www.example.test/health';
      expect(await refusal(network, url)).to.match(/after a redirect to https:.*\nhint: .*CURL_CA_BUNDLE/);
      network.env['CURL_CA_BUNDLE'] = '/run/ca.pem';
      const { record, text } = await drill(network, [url], async (untilSaid) => {
        await network.sh('rm /run/up');
        await untilSaid('local is blocked');
      });
      expect([record.verdict, record.clients[0]?.healthyStatuses], text).to.deep.equal(['fail', [200]]);
      expect(record.clients[0]?.errors).to.have.property('HTTP503');
    }));

  it('measures an IPv6 address whose server hangs', () =>
    inNetwork(1, webNeeds, async (network) => {
      await startNginx(network, 1, health);
      let backMs = 0;
      const { record, text } = await drill(network, [`http://[${ipv6Of(1)}]/health`], async (untilSaid) => {
        await network.signal(1, 'STOP');
        await untilSaid('local is blocked');
        await network.sh('sleep 4');
        backMs = Date.now();
        await network.signal(1, 'CONT');
        await untilSaid('local works again');
      });
      expect(problemsOf(record), text).to.deep.equal({});
      expect(record.clients[0]?.errors).to.have.all.keys('ETIMEDOUT');
      expectStallAsLogged(record, await answeredMs(network, '/run/access1.log'), backMs);
    }));

  it('uses the IPv4 address of a name that has both kinds', () =>
    inNetwork(2, webNeeds, async (network) => {
      await startNginx(network, 1, health);
      await startNginx(network, 2, health);
      await pointNameAt(network, `${ipv6Of(2)} www.example.test\n${ipv4Of(1)}`);
      const { record } = await drill(network, ['http://www.example.test/health'], () => Promise.resolve());
      expect(record.cluster.services[0]?.addresses).to.deep.equal([ipv4Of(1)]);
      expect(problemsOf(record)).to.deep.equal({ 'failover-seen': 'unknown' });
    }));

  it('follows a name to another server, and says when it changed', () =>
    inNetwork(2, webNeeds, async (network) => {
      await startNginx(network, 1, health);
      await startNginx(network, 2, health);
      await pointNameAt(network, ipv4Of(1));
      let backMs = 0;
      const { record, text } = await drill(network, ['http://www.example.test/health'], async (untilSaid) => {
        await network.powerOff(1);
        await untilSaid('local is blocked');
        await network.sh('sleep 4');
        backMs = await pointNameAt(network, ipv6Of(2));
        await untilSaid('local works again');
      });
      expect(problemsOf(record), text).to.deep.equal({});
      expectStallAsLogged(record, await answeredMs(network, '/run/access?.log'), backMs);
      const changes = record.events.filter(({ kind }) => kind === 'name-changed');
      expect(changes).to.have.length(1);
      expect(changes[0]?.text).to.contain(`${ipv6Of(2)} instead of ${ipv4Of(1)}`);
      expect(Date.parse(record.startedAt) + (changes[0]?.atMs ?? 0)).to.be.closeTo(backMs, 500);
    }));
});
