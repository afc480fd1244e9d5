import { expect } from 'chai';
import type { Topic } from '../../../../lab/results/cluster/inspection.ts';
import { ask, questionsFor } from '../../../../lab/run/inspection/inspect-machines.ts';
import type { InspectedMachine } from '../../../../lab/run/inspection/replies.ts';

const { signal } = new AbortController();

function printing(name: string, topic: Topic, output: string): InspectedMachine {
  const stdout = `== ${topic}\n${output.replace(/^/gm, ' ')}\n== end\n`;
  return { name, exec: () => Promise.resolve({ stdout, stderr: '', status: 0 }) };
}

async function answersOf(machine: InspectedMachine) {
  const questions = questionsFor({ machine, isServer: true, peers: ['192.0.2.70'], filesSince: 'now' });
  return (await ask(machine, questions, signal)).answers;
}

const examples: [Topic, output: string, kept: string[]][] = [
  [
    'address',
    String.raw`2: eth0    inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0\       valid_lft 86391sec`,
    ['192.0.2.11/24 on eth0'],
  ],
  [
    'link',
    String.raw`1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue\    link/loopback 00:00:00:00:00:00
2: eth0: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc fq_codel\    link/ether 52:54:00:00:00:01 brd ff:ff:ff:ff:ff:ff
3: eth0.7@eth0: <NO-CARRIER,BROADCAST,UP> mtu 1400 qdisc noqueue\    link/ether 52:54:00:00:00:02 brd ff:ff:ff:ff:ff:ff`,
    ['eth0 up mtu 1500 52:54:00:00:00:01', 'eth0.7 down mtu 1400 52:54:00:00:00:02'],
  ],
  [
    'path',
    '192.0.2.70 via 192.0.2.1 dev eth0 src 192.0.2.11 uid 0 \\    cache\n192.0.2.71 has no route',
    ['192.0.2.70 via 192.0.2.1 dev eth0', '192.0.2.71 has no route'],
  ],
  [
    'firewall',
    `table ip keepalived {
	set vips {
		type ipv4_addr
		elements = { 192.0.2.100,
			     192.0.2.101 }
	}
	chain in {
		type filter hook input priority filter - 1; policy accept;
		ip daddr @vips drop
	}
}
table ip other {
	set vips {
		type ipv4_addr
	}
	chain in {
		ip saddr @vips drop
	}
}`,
    ['input: ip daddr { 192.0.2.100, 192.0.2.101 } drop', 'chain in: ip saddr @vips drop'],
  ],
  [
    'enabled-unit',
    '/etc/systemd/system/multi-user.target.wants/drbd.service\n/etc/systemd/system/*.requires/*',
    ['drbd.service'],
  ],
  [
    'firewall',
    `table inet filter {
	set banned {
		type ipv4_addr
	}
	chain incoming {
		type filter hook input priority filter; policy drop;
		tcp dport 2049 counter drop
	}
	chain output {
		tcp dport 80 drop
	}
}
table ip6 filter {
	chain INPUT {
		type filter hook input priority filter; policy accept;
		drop
	}
}
table ip spare {
	flags dormant
	chain input {
		type filter hook input priority filter; policy accept;
		drop
	}
}
:INPUT ACCEPT [12:3456]
-A INPUT -p vrrp -j DROP`,
    [
      'input: policy drop',
      'input: tcp dport 2049 drop',
      'chain output: tcp dport 80 drop',
      'ip6 input: drop',
      'dormant input: drop',
      '-A INPUT -p vrrp -j DROP',
    ],
  ],
  [
    'queue',
    'qdisc noqueue 0: dev lo root\nqdisc netem 8001: dev eth0 root delay 2s',
    ['qdisc netem 8001: dev eth0 root delay 2s'],
  ],
  ['hosts', '# The servers\n192.0.2.11\tash', ['192.0.2.11 ash']],
  ['file', '/etc/passwd\n/etc/passwd-\n/etc/.pwd.lock\n/etc/lvm/cache\n/etc/hosts', ['/etc/passwd']],
  [
    'listening',
    `LISTEN 0 511 0.0.0.0:80 0.0.0.0:* users:(("nginx",pid=7,fd=5),("nginx",pid=6,fd=5))
LISTEN 0 64 [::]:2049 [::]:*
LISTEN 0 4096 0.0.0.0:41733 0.0.0.0:* users:(("rpc.mountd",pid=9,fd=5))`,
    ['0.0.0.0:80 nginx', '[::]:2049 kernel'],
  ],
  ['mount', '/dev/drbd0 /srv ext4 ro,relatime 0 0', ['/dev/drbd0 /srv ext4 ro,relatime']],
  [
    'full',
    'Use% IUse% Mounted on\n 99%   10% /\n100%    1% /srv\n  3%  100% /var/mail',
    ['/srv', '/var/mail'],
  ],
  [
    'unit',
    'getty@tty1.service loaded active running Getty\nsystemd-udevd.service loaded\nnginx.service loaded active running A server',
    ['nginx.service'],
  ],
  [
    'process',
    'T 7 do_signal_stop nginx\nD 8 io_schedule nfsd\nD 9 io_schedule sync\nS 1 ep_poll systemd\nT 7 do_signal_stop nginx\nD 8 io_schedule nfsd\nD 10 io_schedule sync\nS 1 ep_poll systemd',
    ['nginx is stopped', 'nfsd is blocked in io_schedule'],
  ],
  ['disk', 'vg-root:Active\nvg-data:Suspended', ['vg-data is suspended']],
  [
    'drbd',
    `exists resource name:r0 role:Primary suspended:no
exists connection name:r0 conn-name:peer connection:StandAlone role:Unknown
exists device name:r0 volume:0 minor:0 disk:UpToDate
exists peer-device name:r0 volume:0 replication:Off peer-disk:DUnknown resync-suspended:peer
exists device name:r1 volume:0 minor:1 disk:Diskless
exists -`,
    ['r0 connection:StandAlone', 'r1 disk:Diskless'],
  ],
];

describe('the answers of a machine', () => {
  for (const [topic, output, kept] of examples)
    it(`keep what matters of the topic ${topic}`, async () => {
      expect(await answersOf(printing('ash', topic, output))).to.deep.equal({ [topic]: kept });
    });

  it('have no passwords', async () => {
    const machine = printing('ash', 'mount', '/dev/sda /mnt fuseblk rw,password=hunter2,uid=0 0 0');
    expect(await answersOf(machine)).to.deep.equal({
      mount: ['/dev/sda /mnt fuseblk rw,password=replaced-by-lab,uid=0'],
    });
  });

  it('come from a list of processes without their arguments', async () => {
    const columns: string[] = [];
    const exec = (command: string) => {
      columns.push(...(command.match(/\bps [^&']*[^&' ]/g) ?? []));
      return Promise.resolve({ stdout: '', stderr: '', status: 0 });
    };
    await answersOf({ name: 'ash', exec });
    expect([...new Set(columns)]).to.deep.equal(['ps -e -o state=,pid=,wchan:32=,comm=']);
  });

  it('differ if two long lines differ in the middle', async () => {
    const lines = ['a', 'b'].map((name) => `192.0.2.1 ${'x'.repeat(400)} ${name} ${'y'.repeat(400)}`);
    const { hosts = [] } = await answersOf(printing('ash', 'hosts', lines.join('\n')));
    expect(hosts.map(({ length }) => length)).to.deep.equal([300, 300]);
  });
});
