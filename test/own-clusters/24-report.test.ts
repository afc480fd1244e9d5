import { expect } from 'chai';
import { edited, example, filesOf, folderWith, sound } from './files.ts';
import { findingsOf, typed } from './typed.ts';

const unfenced = edited(sound.heartbeat, 'ha.cf', /^stonith/gm, '#stonith');

describe('the result of an audit', () => {
  it('starts with what was understood, and says what follows each failure', async () => {
    const { stdout } = await typed('audit', folderWith(sound.pacemaker));
    expect(stdout.replace(/\s+/g, ' ')).to.include(
      'Understood nodes DB_1.example.com, DB_2.example.com; Pacemaker, 2 links quorum 2 votes, two_node ' +
        'fencing ipmi1 (fence_ipmilan), ipmi2 (fence_ipmilan) ' +
        'replication DRBD orders on DB_1.example.com, DB_2.example.com; protocol C (assumed); fencing resource-and-stonith ' +
        'service disk (drbd), volumes (LVM), files (Filesystem), database (pgsql), address (IPaddr2) ' +
        'data /srv/orders/data > /srv/orders > /dev/shop/orders > the volume group shop > DRBD orders (assumed) ' +
        'What Pacemaker does if each of these fails ' +
        'DB_1.example.com it is fenced; DB_2.example.com takes over disk, volumes, files, database, address; nothing moves when it returns',
    );
  });

  it('lets one service fail at a time', async () => {
    // If both failed together, the fencing for apache would move the database too.
    const files = edited(filesOf('two-services'), 'crm.txt', /apache2 op monitor/, '$& on-fail=fence');
    const { stdout } = await typed('audit', folderWith(files));
    expect(stdout).to.match(/apache +it moves to another node\n +database +it is restarted on the same node/);
  });

  it('finds a service that is not restarted, even beyond the eight that it lists', async () => {
    const services = Array.from(
      { length: 10 },
      (_, n) =>
        `primitive app${n} systemd:app${n} op monitor interval=20s${n === 9 ? ' on-fail=stop' : ''}\n`,
    );
    const files = edited(filesOf('two-services'), 'crm.txt', /$/, services.join(''));
    const findings = (await findingsOf(folderWith(files))).filter(({ id }) => id === 'not-restarted');
    expect(findings.map(({ message }) => message)).to.deep.equal([
      'If app9 fails, Pacemaker does not start it again.',
    ]);
  });

  it('ends with what was not checked', async () => {
    const { code, stdout } = await typed('audit', folderWith({ 'ha.cf': sound.heartbeat['ha.cf'] ?? '' }));
    expect(stdout).to.match(
      /Not checked\n.*haresources is missing[^]*\nIncomplete: 1 part could not be checked/,
    );
    expect(code).to.equal(2);
  });

  it('names the command that shows a consequence', async () => {
    const folder = folderWith(unfenced);
    expect((await findingsOf(folder))[0]?.command).to.equal(`lab scenario split-brain --stack ${folder}`);
  });

  it('names no command that the twin would refuse, or pass because it leaves out the cause', async () => {
    const files = edited(
      sound.pacemaker,
      'crm.txt',
      /$/,
      'property maintenance-mode=true startup-fencing=false',
    );
    const problems = (await findingsOf(folderWith(files))).filter(({ severity }) => severity !== 'note');
    expect(problems.map(({ id, command }) => [id, command])).to.deep.equal([
      ['no-takeover', undefined],
      ['no-fencing', undefined],
    ]);
  });

  it('is SARIF or annotations, with paths from the working folder', async () => {
    const folder = folderWith(unfenced);
    const path = `${folder.split('/').at(-1) ?? ''}/ha.cf`;
    const sarif = await typed('audit', folder, '--format', 'sarif');
    expect(JSON.parse(sarif.stdout)).to.nested.include({
      version: '2.1.0',
      'runs[0].results[0].ruleId': 'no-fencing',
      'runs[0].results[0].level': 'error',
      'runs[0].results[0].locations[0].physicalLocation.artifactLocation.uri': path,
      'runs[0].results[0].locations[0].physicalLocation.region.startLine': 7,
    });
    const github = await typed('audit', folder, '--format', 'github');
    expect(github.stdout).to.include(`::error file=${path},line=7,title=no-fencing::heartbeat has no`);
    expect([sarif.code, github.code]).to.deep.equal([1, 1]);
  });

  it('passes with an accepted finding, and notes an entry that fits none', async () => {
    const accept =
      'accept:\n  - { id: no-fencing, reason: a test cluster }\n  - { id: votes, reason: gone }\n';
    const findings = await findingsOf(folderWith({ ...unfenced, 'lab.yaml': accept }));
    expect(findings[0]).to.include({ id: 'no-fencing', accepted: 'a test cluster' });
    expect(findings.at(-1)).to.include({ id: 'unused-accept', line: 3 });
    const { code, stderr } = await typed(
      'audit',
      folderWith({ ...unfenced, 'lab.yaml': 'accept: [{ id: no-fencing }]' }),
    );
    expect([code, stderr.includes('reason')], stderr).to.deep.equal([64, true]);
  });

  it('leaves accepted findings out of SARIF, and passes the example of keepalived', async () => {
    const { code, stdout } = await typed('audit', example('keepalived'), '--format', 'sarif');
    expect([code, stdout.includes('no-fencing')]).to.deep.equal([0, false]);
  });

  it('names nodes by their addresses, and never by a made-up name', async () => {
    const corosync = (sound.pacemaker['corosync.conf'] ?? '').replace(/ +name:.*\n/g, '');
    const script = 'pcs resource create a IPaddr2 ip=10.0.2.20\npcs property set stonith-enabled=false\n';
    const byAddress = await typed('audit', folderWith({ 'corosync.conf': corosync, 'a.sh': script }));
    expect(byAddress.stdout).to.match(/nodes +[\d.]+, [\d.]+;[^]*\d takes over a/);
    const byVariable = await typed(
      'audit',
      folderWith({ 'a.sh': `pcs cluster setup c $one $two\n${script}` }),
    );
    expect(byVariable.stdout)
      .to.include('unknown, because a placeholder stands for the nodes')
      .and.not.include('unknown-');
  });

  it('has an explanation for each id', async () => {
    const { code, stdout } = await typed('explain', 'stale-takeover');
    expect([code, stdout.includes('lab scenario stale-standby')]).to.deep.equal([0, true]);
  });

  it('has no secret, and nor has the plan', async () => {
    const secrets = [
      'primitive a ocf:own:database params monitor_password=do-not-keep primary_conninfo_opt="sslmode=off password=do-not-keep"',
      'primitive b stonith:fence_vmware_rest params api_token=do-not-keep secret_key="do-not-keep too" community=do-not-keep',
      'primitive c Dummy params url="https://admin:do-not-keep@192.0.2.9/"',
      'primitive d ocf:own:copy params replication_passwd=do-not-keep',
      'alert mail /bin/true attributes password=do-not-keep',
    ];
    const files = edited(
      sound.pacemaker,
      'orders.res',
      'handlers {',
      '$& pri-lost "ipmitool -P do-not-keep power off";',
    );
    const folder = folderWith({
      ...edited(files, 'crm.txt', /$/, secrets.join('\n')),
      'usr/local/bin/backup': '#!/bin/sh\nPGPASSWORD=do-not-keep pg_dumpall\n',
    });
    for (const words of [
      ['audit', folder],
      ['audit', folder, '--json'],
      ['plan', folder, '--json'],
    ]) {
      const { stdout, stderr } = await typed(...words);
      expect(stdout, stderr).to.match(/^Understood|Debian/);
      expect(stdout + stderr).to.not.include('do-not-keep');
    }
  });
});
