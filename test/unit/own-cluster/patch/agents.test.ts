import { expect } from 'chai';
import { audit } from '../../../../lab/own-cluster/audit/audit.ts';
import { resourcesOf } from '../../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../../lab/own-cluster/source.ts';
import { wakeClients, whyNoPortblock } from '../../../../lab/own-cluster/patch/portblock.ts';
import { remediesOf } from '../../../../lab/own-cluster/patch/remedies.ts';
import { edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { clusterOf } from '../../provisioners/twin/planned-twin.ts';
import { languages, recipes, onRocky } from './clusters.ts';
import { patched, setting, commandsOf, ownSteps } from './patched.ts';

describe('a patch, and the agents of the user', function () {
  const tools = storedTools(this, 'patch-agents');
  const lostLocks = filesOf('lost-locks');
  const crm = (from: string | RegExp, to: string, files = lostLocks): Files =>
    edited(files, 'crm.txt', from, to);
  const withPackages = (files: Files, ...lines: string[]): Files => ({
    ...files,
    'packages.txt': `${lines.join('\n')}\n`,
  });
  const on = (system: string, files: Files): Files => ({
    ...files,
    'etc/os-release': `PRETTY_NAME="${system}"\n`,
  });

  async function remediesFor(files: Files) {
    const cluster = await clusterOf(tools, files);
    return remediesOf(cluster, audit(cluster));
  }

  async function needsFor(files: Files): Promise<string> {
    const { needs, commands } = await (
      await patched(tools, files, ...(await remediesFor(files)).changes)
    ).plan();
    return [...needs, ...commands].map(({ command }) => command).join('\n');
  }

  describe('the folder of portblock', () => {
    /** Replaces NFS by these resources, whose disk is still mounted on /srv/nfs. */
    const serving = (...primitives: string[]): Files =>
      crm(
        'files nfsd share',
        `files ${primitives.map((each) => each.split(' ')[0]).join(' ')}`,
        crm(
          /primitive nfsd[^]*?(?=primitive address)/,
          primitives.map((each) => `primitive ${each}\n`).join(''),
        ),
      );
    const database = 'db mysql params datadir=/srv/nfs/data';
    const unsafe: Record<string, [files: () => Files, why: string]> = {
      'the data directory of MariaDB': [
        () => serving('db mysql params datadir=/srv/nfs'),
        'db uses all of /srv/nfs',
      ],
      'that of PostgreSQL, spelled otherwise': [
        () => serving('db pgsql params pgdata=/srv//nfs/'),
        'db uses all of',
      ],
      'a data directory in further options': [
        () => serving(`${database} additional_parameters="--datadir=/srv/nfs"`),
        'db uses all of /srv/nfs',
      ],
      'a data directory that only my.cnf names': [
        () => serving('db systemd:mariadb'),
        'which part of /srv/nfs db uses',
      ],
      'a data directory that may be a link to it': [
        () => serving('db mysql params datadir=/var/lib/mysql'),
        'which part of /srv/nfs db uses',
      ],
      'a share of Samba': [() => serving('smbd systemd:smbd'), 'which part of /srv/nfs smbd uses'],
      'a share of a cloned Samba beside NFS': [
        () => crm(/$/, 'primitive smbd systemd:smbd\nclone sambas smbd\n'),
        'which part of /srv/nfs smbd uses',
      ],
      'the files of an unknown service': [
        () => serving(database, 'app systemd:app'),
        'which part of /srv/nfs app uses',
      ],
      'an export': [() => crm('/srv/nfs/share', '/srv/nfs'), 'an export uses all of /srv/nfs'],
      'an export in /etc/exports': [
        () => ({ ...lostLocks, 'etc/exports': '/srv *(ro,crossmnt)\n' }),
        'all of /srv',
      ],
      'the source of a bind mount': [
        () =>
          serving(
            'bind Filesystem params device=/srv/nfs directory=/db fstype=none options=bind',
            'db mysql params datadir=/db',
          ),
        'bind uses all of /srv/nfs',
      ],
      'a second disk, which may hold the log': [
        () =>
          serving(
            'data Filesystem params device=/dev/sdc directory=/db fstype=xfs',
            'db pgsql params pgdata=/db',
          ),
        'do not show what /srv/nfs holds',
      ],
    };
    for (const [what, [files, why]] of Object.entries(unsafe))
      it(`is not put into ${what}`, async () => {
        const cluster = await clusterOf(tools, files());
        expect(wakeClients(cluster)).to.deep.equal([]);
        expect(whyNoPortblock(cluster).join()).to.include(why);
      });

    it('lies beside a data directory, and may wait for the disk for longer than DRBD waits for fencing', async () => {
      const files = serving(database, 'mail MailTo params email=root');
      const cluster = await clusterOf(tools, files);
      const changes = wakeClients(cluster);
      const patch = await patched(tools, files, ...changes);
      const [, unblock] = resourcesOf((await clusterOf(tools, patch.files)).configurations[0], 'portblock');
      expect(valueOf(unblock?.params, 'tickle_dir')).to.equal('/srv/nfs/.tickle');
      expect(unblock?.operations.map((each) => valueOf(each, 'timeout'))).to.deep.equal(['120s', '120s']);
      expect(changes[0]?.risk).to.include('hangs for 120 s');
      expect(whyNoPortblock(cluster)).to.deep.equal([]);
    });
  });

  it("does not put NFS's state into an export", async () => {
    const { changes, remaining } = await remediesFor(crm('/srv/nfs/share', '/srv/nfs'));
    expect(changes).to.deep.equal([]);
    expect(remaining.map(({ id, set }) => [id, set ?? []])).to.deep.equal([['state-stays-behind', []]]);
  });

  describe('nfs_server_scope', () => {
    const withAgents = (version: string, files: Files) =>
      withPackages(files, `ii  resource-agents-base 1:${version}-1ubuntu7 all agents`);
    const sharing = crm('nfsd nfsserver', '$& params nfs_shared_infodir=/srv/nfs/state');

    it('is set only if the agent may have it, and the servers are asked first', async () => {
      expect((await remediesFor(withAgents('4.7.0', sharing))).changes).to.deep.equal([]);
      expect((await remediesFor(withAgents('4.7.0', lostLocks))).changes[0]?.set).to.deep.equal([
        'nfsd.nfs_shared_infodir=/srv/nfs/nfsinfo',
      ]);
      expect(await needsFor(withAgents('4.10.0', sharing))).to.match(
        /^crm_resource --show-metadata ocf:heartbeat:nfsserver \| grep .*nfs_server_scope/m,
      );
    });

    it('follows a list of packages under any name, but not a sentence about one', async () => {
      const countWith = async (text: string) =>
        (await remediesFor({ ...sharing, 'list.txt': text })).changes.length;
      expect(await countWith('ii  resource-agents-base 1:4.7.0-1ubuntu7 all agents\n')).to.equal(0);
      expect(await countWith('resource-agents-4.1.1-61.el7.x86_64\n')).to.equal(0);
      expect(await countWith('resource-agents-4.1.1 was too old\n')).to.equal(1);
    });

    it('is not set on a system that ships an older agent, without a list of packages', async () => {
      const countOn = async (system: string) => (await remediesFor(on(system, sharing))).changes.length;
      for (const system of ['Ubuntu 22.04.5 LTS', 'Debian GNU/Linux 11 (bullseye)', 'CentOS Linux 7 (Core)'])
        expect(await countOn(system), system).to.equal(0);
      for (const system of ['Ubuntu 24.04 LTS', 'Debian GNU/Linux 12 (bookworm)', 'CentOS Stream 9'])
        expect(await countOn(system), system).to.equal(1);
    });

    it('does not satisfy the audit if the agent lacks it', async () => {
      const files = crm('/srv/nfs/state', '$& nfs_server_scope=nfs', sharing);
      const idsWith = async (version: string) =>
        audit(await clusterOf(tools, withAgents(version, files))).map(({ id }) => id);
      expect(await idsWith('4.7.0')).to.include('server-scope');
      expect(await idsWith('4.10.0')).not.to.include('server-scope');
    });
  });

  describe('the handler of DRBD 9', () => {
    const files = {
      ...edited(lostLocks, 'nfs.res', /disk \{ fencing[^]*?\n {4}\}/, ''),
      'proc/drbd': 'version: 9.2.14 (api:2/proto:118-123)\n',
    };
    const onRocky = (pacemaker: string, utils: string) =>
      withPackages(files, `pacemaker-${pacemaker}-1.el9.x86_64`, `drbd9x-utils-${utils}-1.el9.x86_64`);
    const systems: [string, Files, boolean][] = [
      ['Debian 13', on('Debian GNU/Linux 13 (trixie)', files), true],
      ['Debian 12', on('Debian GNU/Linux 12 (bookworm)', files), false],
      ['a system without versions', on('Rocky Linux 9.4', files), true],
      ['Pacemaker 2.1.7 with drbd-utils 9.27', onRocky('2.1.7', '9.27.0'), true],
      ['Pacemaker 2.1.7 with drbd-utils 9.28', onRocky('2.1.7', '9.28.0'), false],
      ['Pacemaker 2.1.6 with drbd-utils 9.27', onRocky('2.1.6', '9.27.0'), false],
    ];
    for (const [system, given, isCorrected] of systems)
      it(`is ${isCorrected ? '' : 'not '}corrected for ${system}`, async () => {
        expect((await needsFor(given)).includes('crm-fence-peer*.sh')).to.equal(isCorrected);
      });
  });

  it('adds a resource to a group in a way that every pcs knows', async () => {
    const inPcs = Object.values(languages).find((each) => Object.values(each).join().includes('pcs -f'));
    const { diff, unpatched, plan } = await patched(tools, inPcs ?? {}, ...recipes);
    const text = (await commandsOf({ plan })).join('\n');
    expect(text).to.match(
      /create address-block .* --disabled\npcs resource group add service address-block --before address\npcs resource enable address-block$/m,
    );
    expect(`${text}\n${diff.replace(/^[^+].*/gm, '')}`).not.to.include('--group');
    expect(unpatched).to.deep.equal([]);
  });

  it('shortens the lease in nfsd_args, waits, and only then shortens the grace period', async () => {
    const files = crm('nfsd nfsserver', '$& params nfsd_args="-L 80 -G 100"');
    const patch = await patched(tools, onRocky(files), setting('nfs.graceTime=30', 'nfs.leaseTime=20'));
    const steps = ownSteps((await patch.plan()).commands).filter(
      ({ title }) => !title.includes('maintenance'),
    );
    expect(steps.map(({ stage, command }) => `${stage}: ${command.split('\n')[0]}`)).to.deep.equal([
      '1: nfsconf --file /etc/nfs.conf --set nfsd lease-time 20',
      "1: crm_resource --resource nfsd --set-parameter nfsd_args --parameter-value='-L 20 -G 100'",
      '1: sleep 100',
      '2: nfsconf --file /etc/nfs.conf --set nfsd grace-time 30',
      "2: crm_resource --resource nfsd --set-parameter nfsd_args --parameter-value='-L 20 -G 30'",
    ]);
  });

  describe('the audit of a packaged portblock', () => {
    const withUnblock = (params: string, agent = 'portblock'): Files =>
      crm(
        /group .*/,
        `primitive open ${agent} params protocol=tcp portno=2049 action=unblock ${params}\n$& open`,
      );
    const tickles = 'tickle_dir=/srv/nfs/.tickle';
    const resets = 'reset_local_on_unblock_stop=true';
    const rhel = (files: Files) => withPackages(files, 'resource-agents-4.10.0-111.el9.x86_64');
    const cases: [string, Files, string[]][] = [
      ['a folder that moves', rhel(withUnblock(tickles)), ['warning']],
      ['a reset with nft', rhel(withUnblock(resets)), ['warning']],
      [
        'an agent that is old until an upgrade',
        on('Debian GNU/Linux 13 (trixie)', withUnblock(tickles)),
        ['note'],
      ],
      [
        'a local folder, and iptables',
        rhel(withUnblock(`tickle_dir=/var/tickle ${resets} firewall=iptables`)),
        [],
      ],
      ["lab's copy", rhel(withUnblock(`${tickles} ${resets}`, 'ocf:lab:portblock')), []],
    ];
    for (const [what, files, severities] of cases)
      it(`has ${severities[0] ?? 'nothing'} for ${what}`, async () => {
        const found = audit(await clusterOf(tools, files)).filter(({ message }) => message.includes('4.17'));
        expect(found.map(({ severity }) => severity)).to.deep.equal(severities);
      });
  });
});
