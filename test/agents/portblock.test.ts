// Runs the portblock of a patch with the packaged agents, action by action as Pacemaker does.
import { expect } from 'chai';
import type { Resource } from '../../lab/own-cluster/model/resource.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { wakeClients } from '../../lab/own-cluster/patch/portblock.ts';
import { filesOf, tools } from '../own-clusters/files.ts';
import { patched, ownSteps } from '../unit/own-cluster/patch/patched.ts';
import { clusterOf } from '../unit/provisioners/twin/planned-twin.ts';
import type { Suite } from './packaged-system.ts';
import { rootOf, withServers, type Servers } from './servers.ts';
import { portblockCopyCommands } from '../../lab/software/pacemaker/portblock.ts';
import { ofStage } from '../../lab/results/change-plan.ts';

const address = '192.0.2.50';
const mountPoint = '/srv/nfs';
const agents = '/usr/lib/ocf/resource.d';
const notRunning = 7;

interface Recipe {
  block: Resource;
  unblock: Resource;
  /** The commands that the page asks for first. */
  needs: string[];
}

/** Returns what lab tune prints for a system whose files promise an agent that works. */
async function recipeOfPatch(): Promise<Recipe> {
  const example = filesOf('quorum-device');
  const files = {
    ...example,
    'crm.txt': (example['crm.txt'] ?? '').replace('192.0.2.100', address),
    'etc/os-release': 'PRETTY_NAME="Fedora Linux 44"\n',
  };
  const patch = await patched(await tools(), files, ...wakeClients(await clusterOf(await tools(), files)));
  const { configurations } = await clusterOf(await tools(), patch.files);
  const [block, unblock] = resourcesOf(configurations[0], 'portblock');
  if (block === undefined || unblock === undefined) expect.fail('the patch has no portblock');
  const first = ownSteps(ofStage((await patch.plan()).commands, 1));
  return { block, unblock, needs: first.map(({ command }) => command) };
}

/** Answers each connection with the server's number, and keeps it open. */
const listen = (n: number): string =>
  `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 2049, Listen => 9) or die; exit if fork;
    close STDOUT; close STDERR; while ($c = $s->accept) { print $c "${n}\\n"; push @open, $c }'`;
const connect = `$| = 1; $s = IO::Socket::INET->new(PeerAddr => "${address}:2049", Timeout => 2)`;
/** It ends with a reset, so that the server keeps no half-closed connection. */
const briefClient = `perl -MIO::Socket::INET -e '${connect} or print($! =~ /timed out/ ? "no answer" : $!), exit;
  $s->sockopt(SO_LINGER, pack "ii", 1, 0); print scalar <$s>'`;
/** It sends nothing, so only a tickle can end its connection. */
const idleClient = `perl -MIO::Socket::INET -e '${connect}; print scalar <$s>; sysread $s, $_, 1; print "$!\\n"'`;

/** Takes the place of Pacemaker, and of the agents for the file system and the address. */
function clusterOn({ inSystem, on, sh, until }: Servers, { block, unblock, needs }: Recipe) {
  const act = async (n: number, { id, agent, params }: Resource, action: string): Promise<number> => {
    const variables = params.map(({ name, value }) => `OCF_RESKEY_${name}=${shellQuote(value)}`).join(' ');
    const program = `${agents}/${agent.split(':').slice(1).join('/')}`;
    const call = `OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=${id} ${variables} ${program} ${action}`;
    return Number(await inSystem(n, `${call} >&2 && echo 0 || echo $?`));
  };
  const succeed = async (n: number, resource: Resource, action: string): Promise<void> => {
    expect(await act(n, resource, action), `${action} of ${resource.id} on ${n}`).to.equal(0);
  };
  const mount = (n: number) => sh(`mount --bind /run/disk ${rootOf(n)}${mountPoint}`);
  const unmount = (n: number) => sh(`umount ${rootOf(n)}${mountPoint}`);
  const answer = () => sh(briefClient);
  return {
    act,
    answer,
    monitors: async (n: number) => [await act(n, block, 'monitor'), await act(n, unblock, 'monitor')],
    async prepare(): Promise<void> {
      await sh(`mkdir -p /run/disk ${rootOf(1)}${mountPoint} ${rootOf(2)}${mountPoint}`);
      await mount(1);
      for (const n of [1, 2]) {
        await on(n, listen(n));
        for (const command of needs) await inSystem(n, command);
      }
      await unmount(1);
    },
    async start(n: number, whileBlocked?: () => Promise<void>): Promise<void> {
      await mount(n);
      await succeed(n, block, 'start');
      await on(n, `ip address add ${address}/24 dev eth0`);
      await sh('ip neigh flush all');
      await whileBlocked?.();
      await succeed(n, unblock, 'start');
    },
    async stop(n: number): Promise<void> {
      await succeed(n, unblock, 'stop');
      await on(n, `ip address del ${address}/24 dev eth0`);
      await succeed(n, block, 'stop');
      await unmount(n);
    },
    async connectIdleClient(n: number): Promise<void> {
      await sh(`: >/run/client; ${idleClient} >/run/client 2>&1 &`);
      await until(`grep -qx ${n} /run/client`);
    },
    clientIsWoken: () => until("grep -q 'reset by peer' /run/client"),
  };
}

const systems: [title: string, suite: Suite][] = [
  ['Debian 12', 'bookworm'],
  ['Debian 13', 'trixie'],
  ['sid [long]', 'sid'],
];

describe('the portblock of a patch', () => {
  let recipe: Recipe;
  before(async () => {
    recipe = await recipeOfPatch();
  });

  async function expectToServe(servers: Servers, cluster: ReturnType<typeof clusterOn>): Promise<void> {
    const expectActive = async (active: number, standby?: number): Promise<void> => {
      expect(await cluster.answer()).to.equal(String(active));
      await cluster.connectIdleClient(active);
      expect(await cluster.monitors(active)).to.deep.equal([0, 0]);
      if (standby !== undefined)
        expect(await cluster.monitors(standby), 'probes').to.deep.equal([notRunning, notRunning]);
    };
    for (const n of [1, 2])
      expect(await cluster.monitors(n), 'probes').to.deep.equal([notRunning, notRunning]);
    await cluster.start(1, async () => {
      expect(await cluster.answer()).to.equal('no answer');
    });
    await expectActive(1, 2);

    // A restart, a move, and the move back.
    for (const [from, to] of [
      [1, 1],
      [1, 2],
      [2, 1],
    ] as const) {
      await cluster.stop(from);
      expect(await servers.on(from, `ss -Htn state established src ${address}`)).to.equal('');
      expect(await servers.inSystem(from, 'nft list ruleset')).not.to.match(/drop|reject/i);
      await cluster.start(to);
      await cluster.clientIsWoken();
      await expectActive(to, 3 - to);
    }

    await servers.powerOff(1);
    expect(await servers.sh('cat /run/client')).to.equal('1');
    await cluster.start(2);
    await cluster.clientIsWoken();
    await expectActive(2);
  }

  for (const [title, suite] of systems)
    it(`opens the port and wakes the client after a restart, a move and a crash, on ${title}`, async () => {
      await withServers(suite, async (servers) => {
        const cluster = clusterOn(servers, recipe);
        await cluster.prepare();
        await expectToServe(servers, cluster);
      });
    });

  for (const suite of ['trixie', 'sid'] as const)
    it(`does so with a copy from Debian 12, after an upgrade to ${suite} [long]`, async () => {
      let copy = '';
      await withServers('bookworm', async ({ inSystem }) => {
        copy = await inSystem(1, `${portblockCopyCommands.join('\n')}\ncat ${agents}/lab/portblock`);
      });
      await withServers(suite, async (servers) => {
        const cluster = clusterOn(servers, recipe);
        await cluster.prepare();
        for (const n of [1, 2])
          await servers.inSystem(n, `printf '%s\\n' ${shellQuote(copy)} >${agents}/lab/portblock`);
        await expectToServe(servers, cluster);
      });
    });

  it('keeps the monitor of block green while unblock stops, on sid [long]', async () => {
    await withServers('sid', async (servers) => {
      const cluster = clusterOn(servers, recipe);
      await cluster.prepare();
      await cluster.start(1);
      // The stop waits at this pipe, when it saves the connections.
      const pipe = `/run/disk/.tickle/${address}.new`;
      await servers.sh(`mkfifo ${pipe}`);
      const stopped = cluster.act(1, recipe.unblock, 'stop');
      await servers.until('grep -qx dd /proc/[0-9]*/comm');
      const status = await cluster.act(1, recipe.block, 'monitor');
      await servers.sh(`cat ${pipe}`);
      expect([status, await stopped]).to.deep.equal([0, 0]);
    });
  });

  it('would leave the port closed with the packaged agent of Debian 12', async () => {
    await withServers('bookworm', async (servers) => {
      const agent = 'ocf:heartbeat:portblock';
      const [block, unblock] = [recipe.block, recipe.unblock].map((each) => ({ ...each, agent }));
      const cluster = clusterOn(servers, { ...recipe, ...(block && unblock && { block, unblock }) });
      await cluster.prepare();
      await cluster.start(1);
      expect(await cluster.answer()).to.equal('no answer');
    });
  });

  it('does not replace the copy by an agent that leaves its rule behind', async () => {
    await withServers('trixie', async ({ inSystem }) => {
      const install = portblockCopyCommands.join('\n');
      const installed = await inSystem(1, `${install}\ncat ${agents}/lab/portblock`);
      await inSystem(1, `sed -i 's/DoIptables -D/DoIptables -I/' ${agents}/heartbeat/portblock`);
      const output = await inSystem(1, `sh -c ${shellQuote(install)} 2>&1 || echo "status $?"`);
      expect(output).to.match(/not installed: the start of unblock .*\nhint: .*\nstatus 1$/);
      expect(await inSystem(1, `cat ${agents}/lab/portblock`)).to.equal(installed);
      expect(await inSystem(1, 'iptables -S')).not.to.include('DROP');
    });
  });
});
