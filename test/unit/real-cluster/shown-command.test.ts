import { expect } from 'chai';
import { commandHider } from '../../../lab/real-cluster/command/commands-in-logs.ts';
import { shownCommand } from '../../../lab/util/text/shown-command.ts';
import { withShownUrls } from '../../../lab/util/text/shown-url.ts';

describe('a command as a measurement shows it', () => {
  for (const line of [
    'ssh nfs1 halt -f',
    'ssh -t root@nfs1.example.org sudo -n systemctl stop nfs-server',
    "ssh nfs1 'echo b >/proc/sysrq-trigger'",
    'ssh nfs1 pcs node standby nfs1 && sleep 30; (sleep 5; virsh start nfs1) >/dev/null 2>&1 &',
    'timeout 5 ip link set eth0 down',
    './fence.sh',
  ])
    it(`keeps ${line}`, () => {
      expect(shownCommand([line])).to.equal(line);
    });

  const lines = {
    "ipmitool -H bmc -U admin -P '$x' chassis power off": 'ipmitool -H bmc -U … -P … chassis power off',
    'ipmitool -P power power off': 'ipmitool -P … power off',
    'ipmitool -Psesame power off': 'ipmitool …',
    'ipmitool -P open sesame power off': 'ipmitool -P …',
    'ipmitool -P open;sesame power off': 'ipmitool -P …; …',
    'ipmitool -P open>sesame': 'ipmitool -P … >…',
    'ipmitool user set password 2 off': 'ipmitool …',
    'racadm -r bmc -u root -p 1234 serveraction powerdown': 'racadm -r bmc -u … -p … serveraction powerdown',
    'curl -sku admin:sesame https://bmc/reset': 'curl …',
    'curl -X POST https://admin:sesame@bmc/sesame': 'curl -X POST …',
    'ssh ssh://root:sesame@nfs1 halt': 'ssh …',
    'sshpass -p halt ssh nfs1 halt': 'sshpass -p … ssh nfs1 halt',
    'PASS=sesame ./fence.sh sesame': '… ./fence.sh …',
    'env PASS=sesame halt': 'env …',
    'export PASS=sesame; halt # sesame': 'export …; halt',
    'echo sesame | sudo -S reboot': 'echo … | sudo -S reboot',
    'sudo -S reboot <<< sesame': 'sudo -S reboot <<<…',
    'sudo -S reboot <<END\nsesame\nEND': 'sudo -S reboot <<…',
    'ssh nfs1 "sh -c \'mysql -psesame\'"': String.raw`ssh nfs1 'sh -c '\''mysql …'\'''`,
    'ssh $(echo sesame) halt': 'ssh …',
    'pcs stonith update ipmi password=sesame': 'pcs stonith …',
    'for p in sesame; do halt; done': '…',
    'halt "sesame': '…',
    'fence_new sesame': 'fence_new …',
    'psql -h "$LAB_ADDRESS" postgres://u:sesame@db': 'psql -h $LAB_ADDRESS …',
  };
  for (const [line, shown] of Object.entries(lines))
    it(`shows ${JSON.stringify(line)} as ${shown}`, () => {
      expect(shownCommand([line])).to.equal(shown);
    });

  it('takes several words as a program and its arguments', () => {
    expect(shownCommand(['ssh', 'nfs1', 'halt', '-f'])).to.equal('ssh nfs1 halt -f');
    expect(shownCommand(['ssh', 'nfs1', 'ipmitool', '-P', 'a; halt'])).to.equal('ssh nfs1 ipmitool -P …');
    expect(shownCommand(['sh', '-c', 'sleep 1; x sesame', 'halt'])).to.equal("sh -c 'sleep 1; …' …");
    expect(shownCommand(['PASS=sesame', 'halt'])).to.equal('…');
  });
});

describe('a command in the log of a server', () => {
  const hide = commandHider([['ssh', 'nfs1', "sudo systemd-run fence -x 'open sesame' nfs-server"]]);

  it('loses its hidden words', () => {
    expect(
      hide('sudo[7]: ops : USER=root ; ENV=P=sesame ; COMMAND=/usr/bin/ipmitool -P sesame power off'),
    ).to.equal('sudo[7]: ops : USER=root ; ENV=… ; COMMAND=/usr/bin/ipmitool -P … power off');
    expect(hide('sudo[7]: ops : (command continued) sesame')).to.equal(
      'sudo[7]: ops : (command continued) …',
    );
    expect(hide('systemd[1]: Started /sbin/fence -x "open sesame" nfs-server.')).to.equal(
      'systemd[1]: Started /sbin/fence …',
    );
  });

  it('loses the parameters of requests', () => {
    const logged = (query: string) =>
      `nginx: no upstream? request: "GET /a${query} HTTP/1.1", url: "http://b/${query}"`;
    expect(withShownUrls(logged('?sig=sesame&deep=1'))).to.equal(logged('?sig=…&deep=1'));
  });

  it("leaves the cluster's own messages as they are", () => {
    const line = 'pacemaker-controld[9]: Requesting fence of nfs1 to stop nfs-server';
    expect(hide(line)).to.equal(line);
  });
});
