import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { XMLParser } from 'fast-xml-parser';
import { hostClock } from '../../../../../lab/util/time/lab-clock.ts';
import { createFenceQueue } from '../../../../../lab/machines/fabric/fence-channel.ts';
import { parseFenceRequest } from '../../../../../lab/machines/fabric/fence-request.ts';
import { lineSplitter } from '../../../../../lab/util/programs/line-splitter.ts';
import { fenceAgent } from '../../../../../provisioners/parts/pacemaker/fencing.ts';
import { openPty, type Pty } from '../../../../fakes/pty.ts';
import { leftOpen } from '../../../../fixtures/xml.ts';
import { dial } from '../../../machines/fabric/rig.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-agent-'));
const agent = join(folder, 'fence_lab');

interface Ended {
  status: number | undefined;
  stdout: string;
  stderr: string;
}

/** Runs the agent as Pacemaker does: options on standard input. */
async function withOptions(options: Record<string, string>): Promise<Ended> {
  const input = Object.entries(options)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
  return ended(await execa('perl', [agent], { input, reject: false, timeout: 8000 }));
}

function ended({ exitCode, stdout, stderr }: { exitCode?: number; stdout: string; stderr: string }): Ended {
  return { status: exitCode, stdout, stderr };
}

describe('fence_lab', () => {
  let pty: Pty | undefined;
  before(() => {
    writeFileSync(agent, fenceAgent());
    chmodSync(agent, 0o755);
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });
  afterEach(() => {
    pty?.close();
    pty = undefined;
  });

  /** A host that answers each request by what `answer` makes of its line. */
  async function host(answer: (line: string) => string): Promise<{ device: string; heard: string[] }> {
    const opened = (pty = await openPty());
    const heard: string[] = [];
    opened.heard.on(
      'data',
      lineSplitter((line) => {
        if (line === '') return;
        heard.push(line);
        opened.say.write(answer(line));
      }),
    );
    return { device: opened.path, heard };
  }
  const reply =
    (text: string) =>
    (line: string): string =>
      `${line.split(' ')[0] ?? ''} ${text}\n`;

  it('has metadata that is XML and names its options and actions', async () => {
    const { status, stdout } = await withOptions({ action: 'metadata' });
    expect(status).to.equal(0);
    expect(leftOpen(stdout)).to.deep.equal([]);
    const parsed = new XMLParser({ ignoreAttributes: false }).parse(stdout) as Record<
      'resource-agent',
      {
        parameters: { parameter: { '@_name': string }[] };
        actions: { action: { '@_name': string }[] };
      }
    >;
    const names = (all: { '@_name': string }[]): string[] => all.map((each) => each['@_name']);
    const { parameters, actions } = parsed['resource-agent'];
    expect(names(parameters.parameter)).to.deep.equal(['action', 'port', 'device', 'timeout']);
    expect(names(actions.action)).to.include.members([
      'on',
      'off',
      'reboot',
      'status',
      'list',
      'monitor',
      'metadata',
    ]);
    expect(ended(await execa('perl', [agent, '-o', 'metadata'])).stdout).to.equal(stdout);
  });

  it('asks the host to reboot a server, with an id of its own each time', async () => {
    const { device, heard } = await host(reply('ok on'));
    for (const options of [{ port: 'nfs01' }, { nodename: 'nfs01' }])
      expect(await withOptions({ action: 'reboot', device, ...options })).to.deep.equal({
        status: 0,
        stdout: '',
        stderr: '',
      });
    const requests = heard.map((line) => parseFenceRequest(line));
    expect(requests.map(({ action }) => action)).to.deep.equal(['reboot', 'reboot']);
    expect(requests[0]).to.include({ node: 'nfs01' });
    expect(requests[0]?.id).not.to.equal(requests[1]?.id);
  });

  it('reboots when nothing is said, overlooks comments and what it does not know', async () => {
    const { device, heard } = await host(reply('ok on'));
    const input = `# a comment\n\nport = nfs02 \ncrm_feature_set=3.16.2\n device=${device}\n`;
    expect((await execa('perl', [agent], { input, reject: false })).exitCode).to.equal(0);
    expect(heard[0]).to.match(/^[a-z0-9]{16} reboot nfs02$/);
  });

  it('tells the state of a server by its status', async () => {
    const { device } = await host((line) => reply(line.endsWith('nfs01') ? 'ok off' : 'ok on')(line));
    expect((await withOptions({ action: 'status', device, port: 'nfs01' })).status).to.equal(2);
    expect((await withOptions({ action: 'status', device, port: 'nfs02' })).status).to.equal(0);
  });

  it('is well when the host answers, and lists its servers', async () => {
    const { device } = await host(reply('ok nfs01 nfs02'));
    expect(await withOptions({ action: 'monitor', device })).to.deep.equal({
      status: 0,
      stdout: '',
      stderr: '',
    });
    expect((await execa('perl', [agent, '-o', 'list', '-d', device])).stdout).to.equal('nfs01,\nnfs02,');
  });

  it('does not take the answer to another request for its own', async () => {
    const { device } = await host((line) => `stale ok on\n\nnoise\n${reply('error no')(line)}`);
    const { status, stderr } = await withOptions({ action: 'off', device, port: 'nfs01' });
    expect([status, stderr]).to.deep.equal([1, 'fence_lab: the host says: no']);
  });

  it('does not believe in an off that is answered with on', async () => {
    const { device } = await host(reply('ok on'));
    const { status, stderr } = await withOptions({ action: 'off', device, port: 'nfs01' });
    expect([status, stderr]).to.deep.equal([1, 'fence_lab: nfs01 is on']);
  });

  it('asks again when a new login replaces the terminal, as after a restore', async () => {
    const link = join(folder, 'port');
    const stale = await openPty();
    try {
      symlinkSync(stale.path, link);
      const asking = withOptions({ action: 'monitor', device: link });
      await once(stale.heard, 'data');
      rmSync(link);
      symlinkSync((await host(reply('ok nfs01'))).device, link);
      expect(await asking).to.include({ status: 0 });
    } finally {
      stale.close();
    }
  });

  it('takes turns with other agents on a terminal', async () => {
    const { device, heard } = await host(reply('ok nfs01'));
    const all = await Promise.all([1, 2, 3, 4, 5, 6].map(() => withOptions({ action: 'monitor', device })));
    expect([all.filter(({ status }) => status === 0).length, heard.length]).to.deep.equal([6, 6]);
  });

  it('does not wait longer than it was told', async () => {
    const { device } = await host(() => '');
    const { status, stderr } = await withOptions({ action: 'monitor', device, timeout: '1' });
    expect([status, stderr]).to.deep.equal([1, 'fence_lab: no answer from the host within 1 s']);
  });

  const wrong: [Record<string, string>, string][] = [
    [{ action: 'reboot' }, 'reboot of which server?'],
    [{ action: 'off', port: 'nfs01 nfs02' }, 'off of which server?'],
    [{ action: 'explode', port: 'nfs01' }, 'there is no action explode'],
    [
      { action: 'monitor', device: '/nowhere/lab.fence', timeout: '1' },
      '/nowhere/lab.fence: No such file or directory',
    ],
    [{ action: 'monitor', timeout: 'soon' }, 'timeout=soon is no number of seconds'],
  ];
  for (const [options, said] of wrong)
    it(`fails with ${JSON.stringify(options)}, and says why`, async () => {
      const { status, stderr } = await withOptions(options);
      expect(status).to.equal(1);
      expect(stderr).to.include(said);
    });

  describe('in place of a real device', () => {
    /** Fences nfs01 with this line in its settings. Returns the exit status and what the host was asked. */
    async function fence(behaviour: string, options: Record<string, string> = {}) {
      const settings = join(folder, 'lab-fence');
      writeFileSync(settings, `ipmi ${behaviour}\nother fails=1\n`);
      const { device, heard } = await host((line) => `${line.split(' ')[0] ?? ''} ok on\n`);
      const { status } = await withOptions({ device, settings, name: 'ipmi', port: 'nfs01', ...options });
      return [status, ...heard.map((line) => line.replace(/^\S+ /, ''))];
    }

    /** Fences a server whose SSH port sends this greeting. */
    async function fenceByLogin(behaviour: string, greeting: string) {
      const sshd = createServer((socket) => socket.end(greeting)).listen(0, '127.0.0.1');
      await once(sshd, 'listening');
      const { port } = sshd.address() as AddressInfo;
      try {
        return await fence(behaviour, { nodename: '127.0.0.1', ipport: String(port) });
      } finally {
        sshd.close();
      }
    }

    it('leaves the wait of a slow device to the host', async () => {
      expect(await fence('actSeconds=0.1')).to.deep.equal([0, 'reboot nfs01 100', 'outcome nfs01']);
    });

    it('tells the host if a reboot takes two commands', async () => {
      expect(await fence('actSeconds=0.1 offThenOn=1')).to.deep.equal([
        0,
        'off-on nfs01 100',
        'outcome nfs01',
      ]);
    });

    it('reboots a server that accepts a login', async () => {
      expect(await fenceByLogin('logsIn=1', 'SSH-2.0-OpenSSH\n')).to.deep.equal([0, 'reboot nfs01']);
    });

    it('fails if it cannot log in', async () => {
      expect(await fenceByLogin('logsIn=1', '')).to.deep.equal([1]);
    });

    it('takes a failed login for success if the device does', async () => {
      expect(await fenceByLogin('logsIn=1 pretends=1', '')).to.deep.equal([0]);
    });

    it('fails if the card that leads to the device has no link', async () => {
      expect(await fence('link=absent0')).to.deep.equal([1]);
    });

    it('switches nothing if the device only pretends', async () => {
      expect(await fence('pretends=1')).to.deep.equal([0]);
    });
  });

  it('understands the host as it is', async () => {
    const pressed: string[] = [];
    const room = createFenceQueue(
      ['nfs01', 'nfs02'],
      () => undefined,
      (node, action) => {
        pressed.push(`${action} ${node}`);
        return Promise.resolve({ state: action === 'off' ? 'off' : 'on', atMs: hostClock.nowMs() });
      },
    );
    const server = createServer((socket) => {
      room.serve('nfs02', socket);
    });
    const path = join(folder, 'nfs02.fence');
    await new Promise<void>((resolve) => server.listen(path, resolve));
    const socket = await dial(path);
    const { path: device, heard, say } = (pty = await openPty());
    heard.pipe(socket);
    socket.pipe(say);
    try {
      expect((await withOptions({ action: 'monitor', device })).status).to.equal(0);
      expect((await withOptions({ action: 'off', device, port: 'nfs01' })).status).to.equal(0);
      expect((await withOptions({ action: 'reboot', device, port: 'nfs01' })).status).to.equal(0);
      expect(await withOptions({ action: 'reboot', device, port: 'nfs02' })).to.include({
        status: 1,
        stderr: 'fence_lab: the host says: nfs02 cannot fence itself',
      });
      expect(pressed).to.deep.equal(['off nfs01', 'reboot nfs01']);
    } finally {
      socket.destroy();
      server.close();
    }
  });
});
