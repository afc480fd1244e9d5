import { execFileSync, spawnSync } from 'node:child_process';
import { expect } from 'chai';
import type { Settings } from '../../../../lab/stack.ts';
import { below, edited, filesOf, folderWith, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin, refusalOf } from './planned-twin.ts';

const heartbeat = filesOf('all-heartbeat');
const keepalived = filesOf('all-keepalived');
const lio = filesOf('all-lio');
const lvm = filesOf('all-lvm');
const tgt = filesOf('all-tgt');

const without = (files: Files, name: string): Files =>
  Object.fromEntries(Object.entries(files).filter(([file]) => file !== name));

describe("a twin and the user's input", function () {
  const tools = storedTools(this, 'twin-input');
  const twin = (files: Files, set?: Settings) => plannedTwin(tools, files, set);

  describe('interfaces', () => {
    it('removes the alternative names of all cards before it uses such a name', async () => {
      const script = (await twin(heartbeat)).file('ash', 'network.sh');
      expect(script).to.match(/ip link property del [^]*ip link set lab1 name enp0s3/);
      execFileSync('sh', ['-n'], { input: script });
    });

    it('refuses a name that it needs itself', async () => {
      const files = edited(heartbeat, 'ha.cf', 'eno1', 'lab1');
      expect(await refusalOf(twin(files))).to.include('lab needs the name lab1');
    });

    it('has the default route that IPsrcaddr changes', async () => {
      expect((await twin(tgt)).file('san1', 'network.sh')).to.include('route add default via 192.0.2.12');
    });
  });

  describe('/etc/hosts', () => {
    it('resolves names as the file does, and gives no machine the address of another host', async () => {
      const { file } = await twin(lvm);
      expect(file('yew', '/etc/hosts').match(/^192\.0\.2\.13 .*/gm)).to.deep.equal(['192.0.2.13 backup1']);
      expect(file('sv01', 'network.sh')).to.include('address add 192.0.2.71/24');
      expect(file('sv02', 'network.sh')).to.include('src 203.0.113.72');
    });

    it('makes up an address for an NFS client that only DNS knows, and says so', async () => {
      const { file, standIns } = await twin(lvm);
      expect(file('ash', '/etc/hosts')).to.match(/^198\.19\.0\.1 backup2$/m);
      expect(standIns).to.include('no address for backup2');
    });

    it("takes the servers' addresses from it, and lists a name that it cannot keep", async () => {
      const { file, standIns } = await twin(heartbeat);
      expect(file('yew', 'network.sh')).to.include('192.0.2.22/24');
      expect(file('yew', '/etc/hosts'))
        .to.include('192.0.2.21 ash.example.com ash\n')
        .and.not.include('127.0.1.1');
      expect(standIns).to.include('etc/hosts:2: In the twin, ash resolves to 192.0.2.21');
    });

    it('gives each server its own file', async () => {
      const other = edited(heartbeat, 'etc/hosts', /$/, '192.0.2.9 printer\n');
      const { file } = await twin({ ...below('ash', heartbeat), ...below('yew', other) });
      expect(file('yew', '/etc/hosts')).to.include('printer');
      expect(file('ash', '/etc/hosts')).not.to.include('printer');
    });

    it('pings a name at its address', async () => {
      const files = edited(
        edited(heartbeat, 'ha.cf', /$/, 'ping router\n'),
        'etc/hosts',
        /$/,
        '192.0.2.1 router\n',
      );
      expect((await twin(files)).file('sv01', 'network.sh')).to.include('192.0.2.1/32');
    });
  });

  describe('lvm.conf', () => {
    const conf = (from: string | RegExp, to: string): Files => edited(lvm, 'etc/lvm/lvm.conf', from, to);

    it('uses the volume_list, and lists the settings that it does not use', async () => {
      const { file, standIns } = await twin(lvm);
      expect(file('yew', 'lvmlocal.conf')).to.include('volume_list = ["system", "plain", "owned"]');
      expect(standIns).to.include(
        'etc/lvm/lvm.conf:2: The twin does not use these settings of LVM: devices/filter.',
      );
    });

    it('lets lvmlocal.conf override it', async () => {
      const local = 'activation { volume_list = ["plain/data", "owned"] } # ["exclusive"]\n';
      const { file } = await twin({ ...lvm, 'etc/lvm/lvmlocal.conf': local });
      expect(file('ash', 'lvmlocal.conf')).to.include('volume_list = ["plain/data", "owned"]');
    });

    it('supplies what the agents need if the file is missing, and says so', async () => {
      const { file, standIns } = await twin(without(lvm, 'etc/lvm/lvm.conf'));
      expect(file('ash', 'lvmlocal.conf')).to.include('volume_list = ["plain", "owned"]');
      expect(standIns).to.include('the twin sets the volume_list that vg-exclusive needs');
    });

    const refusals: Record<string, [Files, Settings?]> = {
      'vg-exclusive cannot activate exclusive without a volume_list': [conf('volume_list', 'other_list')],
      'while volume_list contains exclusive': [conf('"system"', '"exclusive"')],
      'while volume_list contains @grove': [conf('"system"', '"@grove"')],
      'vg-plain cannot activate plain, because volume_list does not name it': [conf('"plain",', '')],
      'vg-owned cannot activate owned without a system_id_source': [conf('"uname"', '"none"')],
      'twins do not support vg_access_mode=lvmlockd': [lvm, { 'vg-owned.vg_access_mode': 'lvmlockd' }],
      'activates tagged/logs, but no file system or LUN is on it': [lvm, { 'vg-tagged.lvname': 'logs' }],
    };
    for (const [reason, [files, set]] of Object.entries(refusals))
      it(`refuses: ${reason}`, async () => {
        expect(await refusalOf(twin(files, set))).to.include(reason);
      });
  });

  describe('iSCSI', () => {
    it("corrects Debian's agent for tgt, or else says that it admits no initiator", async () => {
      expect((await twin(tgt)).commands).to.include('allowed_initiators:-ALL');
      expect(await refusalOf(twin(tgt, { agents: 'packaged' }))).to.include('admit no initiator');
    });

    it('uses allowed_initiators=ALL', async () => {
      const { file } = await twin(tgt, { agents: 'packaged', 'target.allowed_initiators': 'ALL' });
      expect(file('san1', 'lab-cib.xml')).to.include('name="allowed_initiators" value="ALL"');
    });

    it('runs a LUN with the implementation of its target', async () => {
      expect((await twin(tgt)).file('san1', 'lab-cib.xml')).not.to.include('lio-t');
    });

    it('refuses a target that does not listen where the clients log in', async () => {
      expect(await refusalOf(twin(lio, { 'target.portals': '192.0.2.100:3261' }))).to.include(
        'not among the portals',
      );
      expect(await refusalOf(twin(lio, { agents: 'packaged' }))).to.include('would not listen');
    });
  });

  describe('parameters and settings', () => {
    it('keeps the power_timeout of fence_sbd, or lists it where another agent runs', async () => {
      expect((await twin(lio)).file('san1', 'lab-cib.xml')).to.include('name="power_timeout" value="40"');
      expect((await twin(lvm)).standIns).to.include(
        'pill: the twin does not use your power_timeout, because',
      );
    });

    it('lists the parameters that a stand-in drops', async () => {
      expect((await twin(tgt)).standIns).to.include('power: the twin does not use your ip, because');
    });

    it('lists the options of SBD and of lab.yaml that it does not use', async () => {
      const { standIns } = await twin({
        ...lvm,
        'etc/default/sbd':
          'SBD_PACEMAKER=yes\nSBD_WATCHDOG_DEV=/dev/watchdog\nSBD_TIMEOUT_ACTION=flush,off\n',
        'lab.yaml': 'twin: { export: /srv/other, keep: [wbe], clients: nfs, port: 81 }\n',
      });
      expect(standIns).to.include('these options of SBD: SBD_TIMEOUT_ACTION.');
      for (const option of ['twin.export', 'twin.port', 'wbe in twin.keep'])
        expect(standIns).to.include(`does not use ${option} from lab.yaml`);
    });

    const ignored = {
      'target.allowed_initiators': '192.0.2.9',
      'web.port': 8080,
      'stock.pgctl': 'pg_ctl',
      'property.load-threshold': '50%',
      'property.maintenance-mode': 'true',
    };
    for (const [name, value] of Object.entries(ignored))
      it(`refuses --set ${name}, which would have no effect`, async () => {
        expect(await refusalOf(twin(tgt, { [name]: value }))).to.include(
          `${name}=${value} would have no effect`,
        );
      });

    it('refuses an option of Corosync that its generated file would lack', async () => {
      const files = {
        ...tgt,
        'corosync.conf': 'totem {\n  version: 2\n  token: 3000\n  max_messages: 20\n}\n',
      };
      expect(await refusalOf(twin(files, { max_messages: 10 }))).to.include(
        'max_messages would have no effect',
      );
      expect((await twin(files, { token: 5000 })).standIns).to.include(
        'does not have your totem.max_messages.',
      );
    });

    it('refuses a list of clients in one exportfs resource', async () => {
      const files = edited(lvm, 'crm.txt', 'clientspec=desk1', 'clientspec="desk1 desk2"');
      expect(await refusalOf(twin(files))).to.include('the clientspec of share1 is a list');
    });

    it('refuses a resource for which heartbeat has no script', async () => {
      const files = edited(heartbeat, 'haresources', 'httpd', 'exportfs');
      expect(await refusalOf(twin(files))).to.include('no script exportfs for heartbeat');
    });
  });

  describe('corrections of agents', () => {
    it('fails with a hint if sed did not change the agent', async () => {
      const lines = (await twin(tgt)).commands.split('\n');
      const script = lines.filter((line) => line.includes('heartbeat/iSCSITarget')).join('\n');
      const runOn = (agent: string) => {
        const folder = folderWith({ 'heartbeat/iSCSITarget': agent });
        const input = script.replaceAll('/usr/lib/ocf/resource.d', folder);
        return spawnSync('sh', ['-e'], { input, encoding: 'utf8' });
      };
      expect(runOn('for initiator in ${OCF_RESKEY_allowed_initiators=ALL}; do\n').status).to.equal(0);
      const { status, stderr } = runOn('for initiator in $initiators; do\n');
      expect(status).to.equal(1);
      expect(stderr).to.match(/^lab could not correct .*\nhint: /);
    });

    it('does not claim to correct portblock on Debian 13, which has no such bug', async () => {
      expect((await twin(lio)).standIns).not.to.include('portblock is corrected');
    });
  });

  describe("keepalived's checks", () => {
    const passes = '/bin/true';
    const unchanged = '/etc/keepalived/mail-up.sh';
    const testsNginx = '/bin/systemctl is-active --quiet nginx';
    const checks = {
      'systemctl is-active --quiet postfix': passes,
      'systemctl -q is-active postfix.service || exit 1': passes,
      'service postfix status >/dev/null': passes,
      '/usr/bin/killall -0 master': passes,
      'pgrep -x exim4': passes,
      '[ "$(ps -C haproxy --no-header | wc -l)" -gt 0 ]': passes,
      'ps aux | grep -v grep | grep -q dovecot': passes,
      'nc -z localhost 25': passes,
      "ss -ltn | grep -q ':25 '": passes,
      'ping -c 1 -W 1 192.0.2.1': passes,
      'curl -sf http://localhost/health': testsNginx,
      'systemctl is-active nfs-server': unchanged,
      'pidof nginx': unchanged,
      'pgrep -u root nginx || echo "ping failed"': unchanged,
      'name=postfix\npidof "$name"': passes,
      'ps ax | grep [n]fsd': unchanged,
      "ss -ltn | grep -q ':2049 '": unchanged,
      'drbdadm role files | grep -q Primary': unchanged,
      '[ ! -e /etc/keepalived/down ] # not pidof postfix': unchanged,
    };
    for (const [command, expected] of Object.entries(checks))
      it(`runs ${expected} for: ${command.replace('\n', '; ')}`, async () => {
        const { file, standIns } = await twin({ ...keepalived, 'mail-up.sh': `#!/bin/sh\n${command}\n` });
        expect(file('yew', 'keepalived.conf')).to.include(`script "${expected}"`);
        expect(standIns.includes('keepalived.conf:8: The check mail_up needs')).to.equal(
          expected !== unchanged,
        );
      });

    it('replaces and lists a tracked process that it lacks', async () => {
      const { file, standIns } = await twin(keepalived);
      expect(file('ash', 'keepalived.conf')).to.include('process keepalived').and.not.include('haproxy');
      expect(standIns).to.include('does not run the process haproxy');
    });
  });

  it('gives auth_hmac a made-up key of the length that keepalived needs', async () => {
    const block = 'auth_hmac {\n key 1 hex:feedc0de\n }\n virtual_router_id';
    const { file } = await twin(edited(keepalived, 'keepalived.conf', 'virtual_router_id', block));
    expect(file('ash', 'keepalived.conf')).to.match(/key 1 replaced-by-lab-{17}\n/);
  });

  describe('drbd-reactor', () => {
    const replica = { 'files.res': keepalived['files.res'] ?? '' };

    it('is the reason for a refusal only if a promoter is among the files', async () => {
      const promoter = { 'files.toml': '[[promoter]]\n' };
      expect(await refusalOf(twin({ ...replica, ...promoter }))).to.include('do not support drbd-reactor');
      const exporter = { 'files.toml': '[[prometheus]]\n' };
      expect(await refusalOf(twin({ ...replica, ...exporter }))).to.include('no file defines');
    });
  });
});
