import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import { inFolder } from '../unit/cli/run-lab.ts';

const library = fileURLToPath(new URL('../../lab/vagrantfile/lib/base_box.rb', import.meta.url));
const password = 'ses@me+$%41';
const login = `me:${encodeURIComponent(password)}`;

async function ruby(program: string, cwd: string, env: NodeJS.ProcessEnv): Promise<string> {
  const words = ['-rvagrant', `-r${library}`, '-e', program];
  return (await execa('ruby', words, { cwd, env, timeout: 60_000 })).stdout;
}

/** Writes the CD of the first boot, and returns the script that cloud-init copies to the disk. */
async function seed(cwd: string, env: NodeJS.ProcessEnv): Promise<string> {
  const job = 'Lab::Job.new(Vagrant::UI::Silent.new)';
  await ruby(`Lab::FirstBoot.new(${job}, Pathname.pwd, "bookworm").write_seed`, cwd, env);
  const [, content = ''] = /"content":"(.*?)"/.exec(readFileSync(join(cwd, 'user-data'), 'utf8')) ?? [];
  return Buffer.from(content, 'base64').toString();
}

describe('the login of a mirror', () => {
  it('is in nothing that cloud-init copies to the disk, and neither is that of a proxy', () =>
    inFolder(async (folder) => {
      const env = { LAB_MIRROR: `http://${login}@mirror/debian/`, http_proxy: 'me:barley@proxy:3128' };
      const script = await seed(folder, env);
      expect(script).to.contain('export MIRROR=http://mirror/debian\n').and.contain('HAS_LOGINS=true');
      expect(script).to.not.match(/me:|barley|MIRROR_LOGIN/);
      const { stdout } = await execa('bsdtar', ['-xOf', 'seed.iso', 'logins'], { cwd: folder });
      expect(stdout).to.contain('barley');
    }));

  it('is not looked for if there is none', () =>
    inFolder(async (folder) => {
      const env = {
        LAB_MIRROR: 'http://mirror/debian',
        http_proxy: 'proxy:3128',
        https_proxy: '',
        HTTPS_PROXY: '',
      };
      expect(await seed(folder, env))
        .to.contain('HAS_LOGINS=false')
        .and.contain('http_proxy=http://proxy:3128');
    }));

  it('reaches apt through /run, at the first boot and at each later start', () =>
    inFolder(async (folder) => {
      const logins: string[] = [];
      const server = createServer(({ headers: { authorization = '' } }, response) => {
        logins.push(Buffer.from(authorization.replace('Basic ', ''), 'base64').toString());
        response.end('a release');
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      // Guests would get 10.0.2.2 for this name in lower case.
      const host = `Localhost:${(server.address() as AddressInfo).port}`;
      const env = { LAB_MIRROR: `http://${login}@${host}/debian`, http_proxy: '', HTTP_PROXY: '' };
      await seed(folder, env);
      const ofProvisioner = await ruby(
        `vm = Vagrant.plugin("2").manager.config[:vm].new
         Lab::Mirror.provide(Struct.new(:vm).new(vm))
         vm.finalize!
         shell = vm.provisioners.first.config
         print Lab::Host.exports(shell.env), shell.inline`,
        folder,
        env,
      );
      mkdirSync(join(folder, 'disk'));
      const download = `/usr/lib/apt/apt-helper -o Acquire::http::Proxy=DIRECT download-file http://${host}/debian-security/Release /run/Release`;
      const boot = (saveLogin: string) => {
        const mounts = 'mount -t tmpfs none /run; mount --bind disk /etc/apt/auth.conf.d';
        const input = `set -e; ${mounts}\n${saveLogin}\n${download}`;
        return execa('unshare', ['--mount', 'sh'], { cwd: folder, env, input, timeout: 60_000 });
      };
      try {
        for (const each of ['. ./logins', '', ofProvisioner]) await boot(each);
      } finally {
        server.close();
      }
      expect(logins).to.deep.equal([`me:${password}`, '', `me:${password}`]);
    }));
});
