import { expect } from 'chai';
import type { Files } from '../../own-clusters/files.ts';
import { verdictsAmong } from './findings-in-short.ts';
import { keepalivedAudit } from './keepalived-audit.ts';
import { block, check, conf, front, onRelease, pair, servers, tracks, unicast } from './keepalived-files.ts';

const globals = (...lines: string[]): string => block('global_defs', ...lines);
const strict = (...more: string[]): Files =>
  pair((priority) => conf(globals('vrrp_strict'), front(priority, ...more)));
const strictWithoutChain = pair((priority) => conf(globals('vrrp_strict', 'vrrp_iptables'), front(priority)));
const strictUnicast = {
  'keepalived.conf': conf(globals('vrrp_strict'), front(100, unicast('10.0.0.1', '10.0.0.2'))),
};
const onSystem = (name: string, files: Files): Files => ({
  ...files,
  'os-release': `PRETTY_NAME="${name}"\n`,
});
const checking = (command: string, weight = 0, ...more: string[]): Files =>
  pair((priority) => conf(check(weight, 'web', command), front(priority, tracks('web'), ...more)));
const script = (...lines: string[]): string => `#!/bin/sh\n${lines.join('\n')}\n`;

const moving = (unit: string): string[] => [
  `notify_master "/usr/bin/systemctl start ${unit}"`,
  `notify_backup "/usr/bin/systemctl stop ${unit}"`,
];
const movingNginx = (command: string, weight = -40): Files => checking(command, weight, ...moving('nginx'));
const withOwnCheck = (...lines: string[]): Files => ({
  ...movingNginx('/etc/keepalived/web.sh nginx'),
  'web.sh': script(...lines),
});
const byState = (onBackup: string): Files => ({
  ...checking('killall -0 haproxy', 0, 'notify /etc/keepalived/state.sh'),
  'state.sh': script(
    'case $3 in',
    'MASTER) service haproxy start ;;',
    `BACKUP|FAULT) ${onBackup} ;;`,
    'esac',
  ),
});
const secured = (...blocks: string[]): Files =>
  pair((priority) => conf(...blocks, front(priority, tracks('web'))));
const otherAddresses = servers(conf(front(110, block('virtual_ipaddress', '192.0.2.51'))), conf(front(100)));

const drbd = `resource site {
  device /dev/drbd0; disk /dev/sdb1; meta-disk internal;
  on ash { address 10.9.0.11:7788; }
  on yew { address 10.9.0.12:7788; }
}
`;
const release = ['systemctl stop nginx', 'umount /var/www', 'drbdadm secondary site'];
const onDrbd = (options: string[], down = release): Files => ({
  ...pair((priority) => conf(front(priority, 'notify_master /etc/keepalived/up.sh', ...options))),
  'site.res': drbd,
  'up.sh': script('drbdadm primary site', 'mount -t ext4 /dev/drbd0 /var/www', 'systemctl start nginx'),
  ...(options.some((each) => each.includes('down.sh')) && { 'down.sh': script(...down) }),
});
const onBackup = 'notify_backup /etc/keepalived/down.sh';
const onFault = 'notify_fault /etc/keepalived/down.sh';

/** Each case has the id, a ! if it is serious, and the place of every finding. */
const cases: Record<string, Record<string, [Files, ...string[]]>> = {
  'packets for the address': {
    vrrp_strict: [strict(), 'drops-clients! ash/keepalived.conf:2'],
    'accept, which strict mode resets with version 2': [
      strict('accept'),
      'drops-clients! ash/keepalived.conf:2',
    ],
    no_accept: [
      pair((priority) => conf(front(priority, 'no_accept'))),
      'drops-clients! ash/keepalived.conf:8',
    ],
    'strict_mode on the standby': [
      servers(conf(front(110)), conf(front(100, 'strict_mode'))),
      'drops-clients! yew/keepalived.conf:8',
    ],
    'strict mode with an owner': [
      servers(...[255, 100].map((priority) => conf(globals('vrrp_strict'), front(priority)))),
      'drops-clients! yew/keepalived.conf:2',
    ],
    'strict mode with unicast on 2.2.4': [
      onRelease('2.2.4', strictUnicast),
      'rejected! keepalived.conf:2',
      'drops-clients! keepalived.conf:2',
    ],
    'strict mode with unicast on 2.2.7': [
      onRelease('2.2.7', strictUnicast),
      'drops-clients! keepalived.conf:2',
    ],
    'strict mode on a router': [
      strict(block('virtual_routes', '0.0.0.0/0 via 192.0.2.1')),
      'drops-clients ash/keepalived.conf:2',
    ],
    'vrrp_iptables on an unknown release': [strictWithoutChain, 'drops-clients ash/keepalived.conf:2'],
    'vrrp_iptables on 2.2.8': [
      onRelease('2.2.8', strictWithoutChain),
      'drops-clients! ash/keepalived.conf:2',
    ],
    'vrrp_iptables on 1.3.5': [onRelease('1.3.5', strictWithoutChain)],
    'accept with version 3': [strict('version 3', 'accept')],
    'strict_mode off': [strict('strict_mode off')],
  },
  'commands that need a shell': {
    '|| after pgrep': [checking('/usr/bin/pgrep -x haproxy || exit 1'), 'no-takeover! ash/keepalived.conf:2'],
    'a redirection after curl, with a weight': [
      checking('curl -sf http://localhost/ >/dev/null 2>&1', -20),
      'no-takeover! ash/keepalived.conf:2',
    ],
    'a pipe after ps': [checking('ps -ef | grep [n]ginx'), 'no-takeover! ash/keepalived.conf:2'],
    'a broken check on the standby only': [
      servers(
        ...['pgrep nginx', 'pgrep nginx && exit 0'].map((each, n) =>
          conf(check(0, 'web', each), front(110 - n, tracks('web'))),
        ),
      ),
      'no-takeover! yew/keepalived.conf:2',
    ],
    'arguments without quotes': [
      secured(block('vrrp_script web', 'script /usr/bin/killall -0 nginx')),
      'no-takeover! ash/keepalived.conf:2',
    ],
    "a test in the shell's own syntax": [
      checking('[[ -f /run/down ]] && exit 1 || exit 0'),
      'no-takeover! ash/keepalived.conf:2',
    ],
    'a program whose answer lab does not know': [
      checking('netstat -ltn | grep :80'),
      'not-checked ash/keepalived.conf:2',
    ],
    'a second command after pidof': [
      checking('pidof nginx || systemctl stop keepalived'),
      'not-checked ash/keepalived.conf:2',
    ],
    'two commands in notify_master': [
      pair((priority) =>
        conf(front(priority, 'notify_master "/usr/bin/logger master && systemctl start nginx"')),
      ),
      'script-not-run! ash/keepalived.conf:8',
      'unwatched ash/keepalived.conf:1',
    ],
    'an argument of notify_master without quotes': [
      pair((priority) => conf(front(priority, 'notify_master /usr/bin/systemctl start nginx'))),
      'script-not-run! ash/keepalived.conf:8',
      'unwatched ash/keepalived.conf:1',
    ],
    'a redirection in notify_master': [
      pair((priority) => conf(front(priority, 'notify_master "/bin/echo MASTER > /run/state"'))),
      'script-not-run ash/keepalived.conf:8',
    ],
    'a shell that the check starts': [checking("/bin/sh -c 'pgrep nginx || exit 1'")],
    'pidof on Debian': [
      onSystem('Debian GNU/Linux 12 (bookworm)', checking('/bin/pidof nginx')),
      'no-takeover! ash/keepalived.conf:2',
    ],
    'pidof on an unknown system': [checking('pidof nginx'), 'no-takeover ash/keepalived.conf:2'],
    '/dev/tcp on Ubuntu': [
      onSystem('Ubuntu 22.04.4 LTS', checking('</dev/tcp/127.0.0.1/80')),
      'no-takeover! ash/keepalived.conf:2',
    ],
    'a redirection after pidof on Rocky Linux': [
      onSystem('Rocky Linux 9.4', checking('pidof nginx > /dev/null')),
    ],
    '|| after systemctl is-active': [checking('systemctl is-active nginx || exit 1')],
    'a redirection after a script': [
      { ...checking('/etc/keepalived/web.sh >/dev/null 2>&1'), 'web.sh': script('pgrep nginx') },
    ],
    'a | in a pattern': [checking("pgrep -x 'nginx|haproxy'")],
    'an & in a URL': [checking('curl -sf http://localhost/up?a=1&b=2')],
    'single quotes': [secured(block('vrrp_script web', "script 'killall -0 nginx'"))],
    'a user after notify_master': [
      pair((priority) => conf(front(priority, 'notify_master "/usr/bin/logger up" root'))),
    ],
    'release 1.3.5, which has a shell': [onRelease('1.3.5', checking('pgrep haproxy || exit 1'))],
  },
  'the user of scripts': {
    'enable_script_security alone': [
      secured(globals('enable_script_security'), check(0)),
      'script-not-run ash/keepalived.conf:5',
    ],
    'only a notify script': [
      pair((priority) =>
        conf(globals('enable_script_security'), front(priority, 'notify_master "/usr/bin/logger up"')),
      ),
      'script-not-run ash/keepalived.conf:11',
    ],
    script_user: [secured(globals('enable_script_security', 'script_user root'), check(0))],
    'a user in the check': [
      secured(
        globals('enable_script_security'),
        block('vrrp_script web', 'script "pgrep nginx"', 'user root'),
      ),
    ],
    'enable_script_security below the check': [
      secured(check(0), globals('enable_script_security')),
      'script-not-run ash/keepalived.conf:2',
    ],
    'script_user below the check': [
      secured(globals('enable_script_security'), check(0), globals('script_user root')),
    ],
  },
  'checks that no standby passes': {
    'a unit that notify_backup stops': [
      movingNginx('/usr/bin/systemctl is-active --quiet nginx'),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a positive weight': [movingNginx('pgrep -x nginx', 30), 'no-takeover! yew/keepalived.conf:13'],
    'a page of that web server': [
      movingNginx('curl -sf http://127.0.0.1/'),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a process that one script for all states stops': [
      byState('service haproxy stop'),
      'no-takeover! ash/keepalived.conf:13',
    ],
    'a script that tests its argument': [
      withOwnCheck('if ! /usr/bin/pgrep -x "$1" >/dev/null; then', 'logger down', 'exit 1', 'fi', 'exit 0'),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a script that tests the exit code': [
      withOwnCheck('systemctl status nginx.service', 'if [ $? -eq 0 ]; then exit 0; else exit 2; fi'),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a script that counts processes': [
      withOwnCheck(
        'count=`ps -C nginx --no-header | wc -l`',
        'if [ $count -eq 0 ]; then exit 1; fi',
        'exit 0',
      ),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a script that compares the state of the unit': [
      withOwnCheck('[ "$(systemctl is-active nginx)" = active ]'),
      'no-takeover! yew/keepalived.conf:13',
    ],
    'a script that stops keepalived': [
      withOwnCheck('pgrep nginx || systemctl stop keepalived'),
      'no-takeover! ash/keepalived.conf:13',
    ],
    'a script that starts the service again': [
      withOwnCheck('pgrep nginx || /usr/sbin/nginx', 'pgrep nginx'),
      'no-takeover yew/keepalived.conf:13',
    ],
    'a tracked process': [
      pair((priority) =>
        conf(
          block('vrrp_track_process web', 'process nginx'),
          front(priority, block('track_process', 'web'), ...moving('nginx')),
        ),
      ),
      'no-takeover! ash/keepalived.conf:12',
    ],
    'the address itself': [
      checking("/bin/sh -c 'ip address | grep -q 192.0.2.50'"),
      'no-takeover! ash/keepalived.conf:13',
    ],
    'a script that may pass on a standby': [
      withOwnCheck('[ -e /run/master ] || exit 0', 'pgrep nginx'),
      'no-takeover yew/keepalived.conf:13',
    ],
    'another service than the one that stops': [movingNginx('pgrep haproxy')],
    'a service that the standby restarts': [byState('service haproxy restart')],
    'a service that the standby stops and starts': [byState('service haproxy stop; service haproxy start')],
  },
  'different lists of addresses': {
    'an unknown release': [
      otherAddresses,
      'no-takeover! ash/keepalived.conf:1',
      'servers-differ yew/keepalived.conf:6',
    ],
    'release 2.3.2': [
      onRelease('2.3.2', otherAddresses),
      'servers-differ! yew/keepalived.conf:6',
      'no-takeover! ash/keepalived.conf:1',
    ],
    'release 2.3.3': [onRelease('2.3.3', otherAddresses), 'no-takeover! ash/keepalived.conf:1'],
  },
  DRBD: {
    'no script that demotes': [onDrbd([]), 'never-demoted! up.sh:2', 'fails-back yew/keepalived.conf:1'],
    'no demotion after a fault': [onDrbd(['nopreempt', onBackup]), 'never-demoted! up.sh:2'],
    'no demotion on a backup': [
      onDrbd([onFault]),
      'never-demoted! up.sh:2',
      'fails-back yew/keepalived.conf:1',
    ],
    'a script that only stops the service': [
      onDrbd(['nopreempt', onBackup, onFault], ['systemctl stop nginx', 'echo "run drbdadm secondary site"']),
      'never-demoted! ash/keepalived.conf:11',
    ],
    'a demotion while the disk is mounted': [
      onDrbd(['nopreempt', onBackup, onFault], ['drbdadm secondary site']),
      'never-demoted! ash/keepalived.conf:11',
    ],
    'the demotion of another resource': [
      onDrbd(['nopreempt', onBackup, onFault], ['umount /var/www', 'drbdadm secondary other']),
      'never-demoted! ash/keepalived.conf:11',
    ],
    'a command that the script does not show': [
      onDrbd(['nopreempt', onBackup, onFault], ['"$HOOK" down']),
      'never-demoted ash/keepalived.conf:11',
    ],
    'a check that stops keepalived': [
      {
        ...onDrbd(['nopreempt', onBackup, onFault]),
        ...pair((priority) =>
          conf(
            check(0, 'web', '/etc/keepalived/web.sh'),
            front(
              priority,
              tracks('web'),
              'nopreempt',
              'notify_master /etc/keepalived/up.sh',
              onBackup,
              onFault,
            ),
          ),
        ),
        'web.sh': script('pgrep sshd || systemctl stop keepalived'),
      },
      'never-demoted! ash/keepalived.conf:2',
    ],
    'scripts for both states': [onDrbd(['nopreempt', onBackup, onFault])],
    'those scripts with preemption': [onDrbd([onBackup, onFault]), 'fails-back yew/keepalived.conf:1'],
    'only notify_fault, with nopreempt': [onDrbd(['nopreempt', onFault])],
    'a loop that retries': [
      onDrbd(
        ['nopreempt', onBackup, onFault],
        ['umount -l /dev/drbd0', 'until drbdadm secondary all; do sleep 1; done'],
      ),
    ],
    'a reboot': [onDrbd(['nopreempt', onFault], ['echo b >/proc/sysrq-trigger'])],
  },
};

/** Every DRBD under keepalived has these. */
const ofAnyDrbd = /^(?:no-fencing|stale-takeover|stop-keeps-disk)/;

describe('what keepalived does at run time', function () {
  const { findingsOf, verdictsOf, rowsOf } = keepalivedAudit(this, 'keepalived-run-time');

  for (const [topic, own] of Object.entries(cases))
    for (const [name, [files, ...expected]] of Object.entries(own))
      it(`${topic}: ${expected.length === 0 ? 'accepts' : 'reports'} ${name}`, async () => {
        const verdicts = verdictsAmong(await findingsOf(files));
        expect(verdicts.filter((each) => !ofAnyDrbd.test(each))).to.deep.equal(expected);
      });

  it('says that a master in strict mode serves nobody', async () => {
    expect(await verdictsOf(strict())).to.deep.equal([
      'serious drops-clients ash/keepalived.conf:2: With vrrp_strict, keepalived adds a firewall rule that drops all packets to 192.0.2.50. No client can connect.',
    ]);
    expect(await rowsOf(strict())).to.include(
      'but: the firewall of ash and yew drops all packets to 192.0.2.50',
    );
  });

  it('lets no server hold the address if a check always fails', async () => {
    expect(await rowsOf(checking('pgrep haproxy || exit 1'))).to.deep.equal([
      'nothing: no server holds 192.0.2.50',
    ]);
  });

  it('promises a takeover only if the user of the scripts exists', async () => {
    const files = secured(globals('enable_script_security'), check(0));
    expect(await rowsOf(files)).to.include(
      'assuming: the user keepalived_script exists; without it, no script runs',
    );
    expect((await findingsOf(files))[0]?.remedy).to.contain('script_user');
  });

  it('gives the priorities of a standby whose notify script stops what the check tests', async () => {
    const files = movingNginx('systemctl is-active nginx');
    expect(await verdictsOf(files)).to.deep.equal([
      'serious no-takeover yew/keepalived.conf:13: The check web tests nginx, which the notify script stops on a standby. So yew has the priority 60, and would need more than 70. When the check web fails on ash, nothing takes over.',
    ]);
    expect(await rowsOf(files)).to.include('check web on ash: nothing takes over: ash keeps 192.0.2.50');
  });

  it('says when DRBD stays primary, and that it can be promoted with old data', async () => {
    const verdicts = await verdictsOf(onDrbd([]));
    expect(verdicts).to.include.members([
      'serious never-demoted up.sh:2: No script demotes site when FRONT enters the state BACKUP. When ash returns, the address moves, but DRBD stays primary on the old master. The service stays down until someone demotes it.',
      'serious stale-takeover site.res:1: site has neither a fencing policy nor quorum. If replication fails first, a standby with old data can take over, and acknowledged writes are lost.',
    ]);
    expect(verdicts.join()).to.not.contain('notify_stop');
  });

  it("finds that with one server's file too", async () => {
    const { 'yew/keepalived.conf': _, ...files } = onDrbd([onFault]);
    expect(verdictsAmong(await findingsOf(files))).to.include.members([
      'never-demoted! up.sh:2',
      'fails-back ash/keepalived.conf:1',
    ]);
  });
});
