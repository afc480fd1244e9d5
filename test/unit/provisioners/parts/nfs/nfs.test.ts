import { expect } from 'chai';
import { resolveSettings } from '../../../../../lab/stack/settings.ts';
import { heartbeatEtchIscsi } from '../../../../../provisioners/heartbeat-etch-iscsi.ts';
import { heartbeatSarge } from '../../../../../provisioners/heartbeat-sarge.ts';
import { pacemakerCentos7 } from '../../../../../provisioners/pacemaker-centos7.ts';
import { mountedOptions } from '../../../../../provisioners/parts/nfs/service.ts';
import { mountOptionProblems } from '../../../../../provisioners/parts/nfs/nfs-options.ts';
import { nfsTimeouts } from '../../../../../lab/software/nfs/timers.ts';

describe('options of an NFS mount', () => {
  it('have the defaults of nfs(5) over TCP', () => {
    expect(nfsTimeouts('')).to.deep.equal({
      timeoSeconds: 60,
      retrans: 2,
      givesUpSeconds: 180,
      soft: false,
    });
  });

  it('say how long a client waits, and what it does then', () => {
    expect(nfsTimeouts('rw,soft,intr,timeo=20,retrans=3')).to.deep.equal({
      timeoSeconds: 2,
      retrans: 3,
      givesUpSeconds: 8,
      soft: true,
    });
    expect(nfsTimeouts('softerr').soft).to.equal(true);
    expect(nfsTimeouts('hard,timeo=50,timeo=70').timeoSeconds).to.equal(7);
  });

  const refused: [string, string, RegExp][] = [
    ['hard,soft', '3', /hard and soft contradict each other/],
    ['softerr,hard', '4.2', /hard and softerr contradict/],
    ['timeo=0', '3', /timeo is a whole number from 1/],
    ['hard,proto=tcp,timeo=9000', '3', /timeo is at most 6000 over TCP \(600 s\)/],
    ['timeo=6001', '4.2', /timeo is at most 6000/],
    ['timeo=5s', '3', /timeo is a whole number/],
    ['retrans=-1', '3', /retrans is a whole number from 0/],
    ['retrans', '3', /retrans is a whole number/],
    ['hard,ro', '3', /ro would block the writers/],
    ['proto=udp', '4.1', /NFSv4 runs over TCP/],
    ['udp', '4.2', /NFSv4 runs over TCP/],
    ['proto=udp', '3', /Debian 12 has no NFS over UDP/],
    ['nolock', '4.2', /nolock is an option of NFSv3/],
    ['mountproto=tcp', '4.1', /mountproto is an option of NFSv3/],
    ['clientaddr=192.168.33.11', '3', /clientaddr is an option of NFSv4/],
  ];
  for (const [options, version, rule] of refused)
    it(`that contradict themselves or NFS ${version} are refused: ${options}`, () => {
      const broken = mountOptionProblems(options, version);
      expect(broken).to.have.length(1);
      expect(broken[0]).to.match(rule).and.include(options);
    });

  it('that go together are not refused', () => {
    for (const version of ['3', '4.1', '4.2'])
      for (const options of ['', 'hard,proto=tcp', 'soft,timeo=20,retrans=0', 'timeo=6000', 'rw,noac,sync'])
        expect(mountOptionProblems(options, version)).to.deep.equal([]);
    expect(mountOptionProblems('nolock,mountproto=tcp', '3')).to.deep.equal([]);
    expect(mountOptionProblems('clientaddr=192.168.33.11', '4.2')).to.deep.equal([]);
  });

  it('are read from what the kernel says of a mount', () => {
    const mounts = [
      '/dev/vda / ext4 rw,relatime 0 0',
      '/dev/drbd0 /data ext4 rw 0 0',
      '192.168.33.20:/data/export /data nfs4 rw,relatime,vers=4.2,hard,timeo=600,retrans=2 0 0',
    ].join('\n');
    expect(mountedOptions(mounts, '/data')).to.equal('rw,relatime,vers=4.2,hard,timeo=600,retrans=2');
    expect(mountedOptions(mounts, '/mnt')).to.equal(undefined);
    expect(mountedOptions('/dev/drbd0 /data ext4 rw 0 0', '/data')).to.equal(undefined);
  });
});

describe('an NFS server that moves', () => {
  for (const stack of [heartbeatSarge, heartbeatEtchIscsi, pacemakerCentos7])
    it(`runs without fsidd, which would keep the device of ${stack.name} busy on Debian 13`, () => {
      const planOn = (system: string): string => {
        const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, 'x']));
        return JSON.stringify(stack.plan(resolveSettings(stack, { system }), secrets).sections);
      };
      expect(planOn('debian-13')).to.match(/systemctl disable [^"]*fsidd\.service/);
      expect(planOn('debian-12')).not.to.contain('fsidd');
      const keepsClients = 'cp -a /run/nfs-clients/. /var/lib/nfs/sm';
      expect(planOn('debian-13').includes(keepsClients)).to.equal(
        planOn('debian-13').includes('haresources'),
      );
    });
});
