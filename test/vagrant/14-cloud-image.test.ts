import { expect } from 'chai';
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { strayProcesses } from '../../lab/providers/qemu/process.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { heartbeatSarge } from '../../provisioners/heartbeat-sarge.ts';
import { vagrantfile } from '../../Vagrantfile.ts';
import { stackRequest } from '../fixtures/vagrant-labs.ts';
import { serveFolder, type Mischief } from './file-server.ts';
import { testFolder } from './lab.ts';
import { writeTinyImage } from './tiny-image.ts';

const name = 'debian-12-generic-amd64.qcow2';
const [imagePath, sumsPath] = [`/bookworm/latest/${name}`, '/bookworm/latest/SHA512SUMS'];
/** Ends `vagrant up` before it makes a machine: with 0 if it has a box for it. */
const stop =
  'config.trigger.before(:up) { |trigger| trigger.ruby { |_, machine| exit!(machine.box ? 0 : 3) } }';

const until = (what: string, isDone: () => boolean | Promise<boolean>) =>
  waitFor(
    what,
    async () => ((await isDone()) ? { done: true, value: 0 } : { done: false, state: 'not yet' }),
    {
      timeoutMs: 60_000,
      everyMs: 50,
    },
  );

describe('the base box of a printed Vagrantfile, from an image with only a boot sector', function () {
  this.timeout(180_000);
  let folder: string;
  let image: Buffer;
  let server: Awaited<ReturnType<typeof serveFolder>>;
  const at = (...path: string[]) => join(folder, ...path);
  const home = (...path: string[]) => at('my home, тест', ...path);

  beforeEach(async () => {
    folder = await mkdtemp(join(testFolder(), 'base-'));
    image = await writeTinyImage(at('served', imagePath));
    server = await serveFolder(at('served'));
    const request = { ...stackRequest(heartbeatSarge, 'current', 'libvirt'), options: { lastLines: [stop] } };
    for (const each of [at('one'), at('other'), home()]) await mkdir(each);
    for (const each of ['one', 'other']) await writeFile(at(each, 'Vagrantfile'), vagrantfile(request));
  });
  afterEach(async () => {
    server.close();
    await rm(folder, { recursive: true });
  });

  const up = (env: NodeJS.ProcessEnv = {}, cwd = 'one') =>
    execa('vagrant', ['up', 'sv01', '--provider=libvirt', '--no-parallel'], {
      ...{ cwd: at(cwd), env: { VAGRANT_HOME: home(), LAB_CLOUD_IMAGE: server.url, ...env } },
      ...{ all: true, reject: false, stdin: 'ignore', timeout: 150_000 },
    });
  const hasBox = () => existsSync(home('boxes', 'lab-base-debian-12'));
  /** What is in lab's folder beside its lock, without the start of the names. */
  const kept = async () =>
    (await readdir(home('lab')))
      .filter((file) => file !== 'lock')
      .map((file) => file.replace(/^.*\.qcow2/, 'image'));
  const expectBox = async (env: NodeJS.ProcessEnv = {}) => {
    const { exitCode, all } = await up(env);
    expect([exitCode, hasBox()], all).to.deep.equal([0, true]);
    return all;
  };
  const expectRefusal = async (cause: RegExp, left: string[], env: NodeJS.ProcessEnv = {}) => {
    const { exitCode, all } = await up(env);
    expect([exitCode, hasBox()], all).to.deep.equal([1, false]);
    expect(all)
      .to.match(cause)
      .and.match(/^hint: \S/m)
      .and.not.match(/\.rb:\d|Vagrantfile:\d|s3cret/);
    expect(await kept()).to.have.members(left);
  };
  /** Sends the first megabyte of the image, and then breaks off or hangs. */
  const halfOfIt =
    (then: 'break off' | 'hang'): Mischief =>
    (path, request, response) => {
      if (path !== imagePath) return false;
      if (request.headers.range !== undefined) request.socket.destroy();
      else
        response.writeHead(200, { 'content-length': image.length }).write(image.subarray(0, 1e6), () => {
          if (then === 'break off') response.destroy();
        });
      return true;
    };
  const expectResumed = async () => {
    server.mischief = () => false;
    await expectBox();
    expect(server.requests.at(-1)).to.match(/qcow2 from [1-9]\d*$/);
  };

  it('is made once through a redirect, and again from the kept image without the server', async () => {
    server.mischief = (path, _, response) =>
      path.startsWith('/old') && response.writeHead(302, { location: path.slice(4) }).end().writableEnded;
    const env = { LAB_CLOUD_IMAGE: `${server.url}/old/` };
    await expectBox(env);
    expect(await kept()).to.have.members(['image', 'image.sums']);
    const box = home('boxes', 'lab-base-debian-12', '0', 'libvirt');
    const { stdout } = await execa('qemu-img', ['info', '--output=json', join(box, 'box.img')]);
    expect(JSON.parse(stdout)).to.include({ format: 'qcow2', 'virtual-size': 10 * 2 ** 30 });
    const { mtimeMs } = await stat(box);
    await expectBox(env);
    expect((await stat(box)).mtimeMs).to.equal(mtimeMs);
    await rm(home('boxes', 'lab-base-debian-12'), { recursive: true });
    await expectBox(env);
    expect(server.requests).to.deep.equal([`/old${sumsPath}`, sumsPath, `/old${imagePath}`, imagePath]);
  });

  it('comes through the proxy', async () => {
    await expectBox({ LAB_CLOUD_IMAGE: 'http://images.invalid', http_proxy: server.url, no_proxy: '' });
    expect(server.requests).to.include(`http://images.invalid${imagePath}`);
  });

  it('is made by one of two commands that start at once [long]', async () => {
    const ends = await Promise.all([up(), up({}, 'other')]);
    expect(
      ends.map(({ exitCode }) => exitCode),
      ends.map(({ all }) => all).join(),
    ).to.deep.equal([0, 0]);
    expect(server.requests).to.deep.equal([sumsPath, imagePath]);
  });

  it('names a 404, without the password of the mirror', () =>
    expectRefusal(/cannot download http:\S+\/none\/bookworm\/latest\/SHA512SUMS: .*404/, [], {
      LAB_CLOUD_IMAGE: `${server.url.replace('//', '//me:s3cret@')}/none`,
    }));

  it('refuses a page that is no list of checksums', async () => {
    await writeFile(at('served', sumsPath), '<html>Please log in</html>');
    await expectRefusal(/does not list debian-12-generic-amd64/, ['image.sums']);
  });

  it('refuses a wrong checksum, after a second try', async () => {
    await writeFile(at('served', imagePath), image.subarray(0, -1));
    await expectRefusal(/does not have the checksum/, ['image.sums']);
    expect(server.requests).to.deep.equal([sumsPath, imagePath, sumsPath, imagePath]);
  });

  it('resumes a download that broke off', async () => {
    server.mischief = halfOfIt('break off');
    await expectRefusal(/cannot download[^]*continues after 1 MB/, ['image.sums', 'image.part']);
    await expectResumed();
  });

  it('begins again if Debian has replaced the image meanwhile, or the server cannot resume [long]', async () => {
    for (const canResume of [true, false]) {
      await rm(home(), { recursive: true });
      server.mischief = halfOfIt('break off');
      await up();
      image = await writeTinyImage(at('served', imagePath));
      server.mischief = (path, _, response) =>
        !canResume && path === imagePath && response.end(image).writableEnded;
      await expectBox();
    }
  });

  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    it(`shows its progress, ends its download at ${signal}, and resumes it`, async () => {
      server.mischief = halfOfIt('hang');
      const running = up();
      let output = '';
      running.all.on('data', (chunk: Buffer) => (output += chunk.toString()));
      await until('the progress', () => /\b[01] of 2 MB/.test(output));
      running.kill(signal);
      expect((await running).exitCode).to.not.equal(0);
      await until(
        'curl to end',
        async () => (await execa('pgrep', ['-x', 'curl'], { reject: false })).failed,
      );
      expect(hasBox()).to.equal(false);
      await expectResumed();
    });

    it(`ends its first boot at ${signal}, and leaves no box [long]`, async () => {
      await writeTinyImage(at('served', imagePath), 'lab-step: busy\n', 'hang');
      const running = up();
      const console = home('lab', 'work-libvirt', 'console.log');
      await until('the boot', async () => (await readFile(console, 'utf8').catch(() => '')).includes('busy'));
      expect(await strayProcesses('seed.iso')).to.have.length(1);
      running.kill(signal);
      expect((await running).exitCode).to.not.equal(0);
      await until('QEMU to end', async () => (await strayProcesses('seed.iso')).length === 0);
      expect(hasBox()).to.equal(false);
      await writeTinyImage(at('good', imagePath));
      await expectBox({ LAB_CLOUD_IMAGE: at('good') });
      expect(await kept()).to.have.members(['image', 'image.sums']);
    });
  }

  for (const [when, size, left] of [
    ['the download', '1500k', ['image.sums', 'image.part']],
    ['the copy of the image', '3500k', ['image.sums', 'image']],
    ['the packing', '6000k', ['image.sums', 'image']],
  ] as const)
    it(`names a disk that runs full during ${when} [long]`, async () => {
      await execa('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', home()]);
      try {
        await expectRefusal(/the disk of .* is full/, [...left]);
      } finally {
        await execa('umount', [home()]);
      }
    });

  it('shows why the first boot failed', async () => {
    await writeTinyImage(at('served', imagePath), 'lab-log: E: 42\nlab-hint: X\n');
    await expectRefusal(/E: 42\nhint: X$/m, ['image', 'image.sums']);
  });

  it('takes a local file, with checksums that Windows has saved', async () => {
    const sums = await readFile(at('served', sumsPath), 'utf8');
    await writeFile(at('served', sumsPath), `\ufeff${sums.replaceAll('\n', '\r\n').replaceAll('  ', ' *')}`);
    expect(await expectBox({ LAB_CLOUD_IMAGE: pathToFileURL(at('served', imagePath)).href })).to.not.contain(
      'unchecked',
    );
    expect([server.requests, await kept()]).to.deep.equal([[], []]);
  });

  it('refuses a local file that is missing, truncated or no image, with and without checksums [long]', async () => {
    const env = { LAB_CLOUD_IMAGE: at('served', imagePath) };
    await writeFile(at('served', imagePath), image.subarray(0, 1e6));
    await expectRefusal(/does not have the checksum/, [], env);
    await rm(at('served', sumsPath));
    await expectRefusal(/unchecked[^]*incomplete or damaged/, [], env);
    await writeFile(at('served', imagePath), '<html>');
    await expectRefusal(/is not a qcow2 image/, [], env);
    await rm(at('served', imagePath));
    await expectRefusal(/does not exist/, [], env);
  });
});
