import { expect } from 'chai';
import type { Machine } from '../../../lab/machines/machine.ts';
import { activeAmong } from '../../../lab/own-vagrant/targets/active-server.ts';
import type { OnClient } from '../../../lab/real-cluster/clients/usage.ts';
import { checkedTarget } from '../../../lab/own-vagrant/targets/inside-project.ts';
import { proposalOf, proposedTargets } from '../../../lab/own-vagrant/targets/propose.ts';
import { ensureMachinesExist, serversOf, targetsOf } from '../../../lab/own-vagrant/targets/roles.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { machineOf, mountLine } from './known-machine.ts';

const db1 = machineOf('db1', { address: '192.168.56.11', ports: [22, 5432] });
const db2 = machineOf('db2', { address: '192.168.56.12', ports: [22, 5432] });
const app = machineOf('app', { address: '192.168.56.20' });
const machines = [db1, db2, app];
const projectWith = (...targets: string[]) => ({ file: '/project/Vagrantfile', targets });

describe('the servers of a Vagrant project', () => {
  it('are the machines that are no clients, or all if all are', () => {
    expect(serversOf(projectWith('root@app:/mnt'), machines)).to.eql(['db1', 'db2']);
    expect(serversOf(projectWith('db1:/mnt', 'db2:/mnt'), [db1, db2])).to.eql(['db1', 'db2']);
  });

  it('must exist', () => {
    const project = { ...projectWith('app:/mnt'), servers: ['db1', 'db3'] };
    expect(() => {
      ensureMachinesExist(project, machines);
    }).to.throw("lab.yaml: unknown machine 'db3'");
  });

  const cases: [what: string, primaries: string[], serviceAddress: string | undefined, active?: string][] = [
    ['the primary, by its address', ['192.168.56.12'], undefined, 'db2'],
    ['the primary, by its name, behind a proxy on another server', ['db2', 'db2'], '192.168.56.11', 'db2'],
    ['the holder of the address', [], '192.168.56.11', 'db1'],
    ['the holder of the address, among several primaries', ['db1', 'db2'], '192.168.56.11', 'db1'],
    ['none of several primaries', ['db1', 'db2'], undefined],
    ['none, if no server has the address', [], '192.168.56.20'],
  ];
  for (const [what, primaries, serviceAddress, active] of cases)
    it(`have as the active one ${what}`, () => {
      expect(activeAmong([db1, db2], [{ primaries, serviceAddress }])).to.equal(active);
    });

  it('have no active one if the clients use different ones', () => {
    const sightings = ['192.168.56.11', '192.168.56.12'].map((each) => ({
      primaries: [],
      serviceAddress: each,
    }));
    expect(activeAmong([db1, db2], sightings)).to.equal(undefined);
  });
});

describe('the targets that lab proposes', () => {
  it('are databases and network mounts, but no synced folders', () => {
    const mounts = [
      mountLine('/vagrant', 'nfs', '192.168.56.1:/home'),
      mountLine('/srv', 'fuse.glusterfs', 'db1:/v'),
    ];
    const proposed = proposedTargets([db1, db2, { ...app, mounts }]);
    expect(proposed).to.eql([
      'app:/srv',
      'app:postgres://USER@192.168.56.11,192.168.56.12/DATABASE?target_session_attrs=read-write',
    ]);
    expect(targetsOf(projectWith(...proposed)).map(({ writesData }) => writesData)).to.eql([true, true]);
  });

  it('are not invented', () => {
    expect(proposalOf([app])).to.include('lab sees no network mount');
  });
});

describe('a target of a Vagrant project', () => {
  /** @param answers what the client prints about the folder */
  function check(text: string, ...answers: string[]) {
    const names = { db1: '192.168.56.11', production: '198.51.100.7' };
    const exec = (command: string) => {
      const address = Object.entries(names).find(([name]) => command.endsWith(name))?.[1];
      const stdout = command.startsWith('getent') ? (address ?? '') : answers.join('\n');
      return Promise.resolve({ stdout, stderr: '', status: 0 });
    };
    const [target] = targetsOf(projectWith(text));
    if (target === undefined) throw new Error('no target');
    const lab = { machine: () => ({ exec }) as unknown as Machine };
    return checkedTarget(target, lab, machines, new AbortController().signal);
  }

  const outside: [reason: string, text: string, ...answers: string[]][] = [
    ['no machine of the project has the address 198.51.100.7', 'app:postgres://a@db1,production/shop'],
    ['app cannot resolve elsewhere', 'app:http://elsewhere/'],
    ['no machine of the project has the address 192.168.56.1', 'app:tcp://192.168.56.1:22'],
    ['no machine of the project has the address 127.0.0.1', 'http://127.0.0.1:8080/'],
    ['defaults', 'postgres:///shop'],
    ['defaults', 'mysql:///shop'],
    ['defaults', 'app:mysql:///shop'],
    ['defaults', 'postgres://a@192.168.56.11,:5433/shop'],
    ['defaults', 'postgres://a@192.168.56.11/shop?host=192.168.56.12,'],
    ['cannot tell', 'postgres://a@192.168.56.11/shop?host='],
    ['cannot tell', 'postgres://a@192.168.56.11/shop;a=b?host=127.0.0.1'],
    ['service', 'postgres://a@192.168.56.11/shop?service=production'],
    ['address 127.0.0.1', 'postgres:///shop?host=127.0.0.1'],
    ['address 127.0.0.1', 'postgres://a@192.168.56.11/shop?hostaddr=192.168.56.12,127.0.0.1'],
    ['cannot tell', 'postgres://a@192.168.56.11/shop?hostaddr=127%2E0.0.1'],
    ['address 198.51.100.7', 'app:postgres://a@db1/shop?host=db1&host=production'],
    ['socket of this host', 'postgres://a@%2Ftmp/shop'],
    ['socket of this host', 'postgres://a@192.168.56.11/shop?host=/tmp'],
    ['socket of this host', 'mysql://a@192.168.56.11/shop?socket=/tmp/mysql.sock'],
    ['PGHOSTADDR on app', 'app:postgres://a@db1/shop', 'HOME=/', 'PGHOSTADDR=198.51.100.7'],
    ['it is a folder of this host', '/tmp'],
    ['it is in the synced folder /vagrant', 'app:/link', '/vagrant/data'],
    ['it is a folder of this host', 'app:/srv', '/srv', mountLine('/srv', 'vboxsf', 'share')],
    ['address 198.51.100.7', 'app:/srv', '/srv', mountLine('/srv', 'nfs4', 'db1:/', 'addr=198.51.100.7')],
    ['address 198.51.100.7', 'app:/srv', '/srv', mountLine('/srv', 'fuse.glusterfs', 'production:/volume')],
  ];
  for (const [reason, text, ...answers] of outside)
    it(`is refused: ${text}, ${reason}`, async () => {
      expect((await failureOf(check(text, ...answers))).message).to.include(reason);
    });

  for (const text of [
    'postgres://a@192.168.56.11,192.168.56.12:5433/shop?target_session_attrs=read-write&options=-cx%3Dy',
    'app:postgres:///shop?host=db1',
    'app:postgres:///shop?host=/run/postgresql',
    'app:mysql://a@db1/shop?defaults-extra-file=/etc/app.cnf',
  ])
    it(`is accepted: ${text}`, async () => {
      expect((await check(text)).writesData).to.equal(true);
    });

  it('is refused if its Sentinel names a server outside', async () => {
    const target = await check('app:redis+sentinel://192.168.56.11/shop');
    const commands: string[] = [];
    const exec = (command: string) => {
      commands.push(command);
      return Promise.resolve({ status: 0, stdout: 'lab-endpoint 203.0.113.5 6379\n', stderr: '' });
    };
    const client = { machine: { exec }, ensureAllowed: target.ensureInside } as unknown as OnClient;
    const { message } = await failureOf(target.prepare(client, new AbortController().signal));
    expect(message).to.include('no machine of the project has the address 203.0.113.5');
    expect(commands).to.have.length(1);
  });

  it('is refused if this host would not reach a machine at its address', async () => {
    const refusalOf = async (address: string, holders: number) => {
      const all = machines.map((each, n) => (n < holders ? machineOf(each.name, { address }) : each));
      const [target] = targetsOf(projectWith(`mysql://a@${address}/shop`));
      const lab = fakeLab().lab;
      return (
        target && (await failureOf(checkedTarget(target, lab, all, new AbortController().signal))).message
      );
    };
    expect(await refusalOf('127.0.0.1', 1)).to.include('this host has the address');
    expect(await refusalOf('198.51.100.15', 3)).to.include('every machine has the address');
  });

  it("may be a client's own proxy", async () => {
    expect((await check('app:postgres://a@127.0.0.1/shop')).destination).to.equal('app');
  });

  it("is used by root only if Vagrant's user may not write there", async () => {
    const mount = mountLine('/vagrants', 'fuse.glusterfs', 'db1:/volume');
    expect((await check('app:/vagrants', '/vagrants', 'writable', mount)).destination).to.equal('app');
    expect((await check('app:/vagrants', '/vagrants', mount)).destination).to.equal('root@app');
  });
});
