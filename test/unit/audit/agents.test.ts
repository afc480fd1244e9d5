import { expect } from 'chai';
import { edited, smallCluster, sound, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';

const crm = (from: string | RegExp, to: string, files: Files = sound.pacemaker) =>
  edited(files, 'crm.txt', from, to);
const added = (primitive: string) => crm(/$/, `primitive ${primitive}\n`);
const exported = (params: string) =>
  crm(
    'database address',
    'share address',
    crm(/primitive database.*/, `primitive share exportfs params directory=/srv/orders options=rw ${params}`),
  );
const withoutFsid = exported('clientspec=*');
const needsFsid = 'exportfs refuses share: fsid: required parameter not set.';

const refusals: Record<string, [Files, ...string[]]> = {
  'an address that is none': [
    crm('ip=10.0.2.20', 'ip=10.0.2.300'),
    'rejected serious: IPaddr2 refuses address: IP address [10.0.2.300] not valid.',
  ],
  'a file system without a folder': [
    crm('directory=/srv/orders', ''),
    'rejected serious: Filesystem refuses files: Please specify the directory.',
  ],
  'an export without clients': [
    exported('fsid=1'),
    'rejected serious: exportfs refuses share: clientspec: required parameter not set.',
  ],
  'an agent that twins do not run, without its required parameter': [
    added('link symlink params link=/a'),
    'rejected serious: symlink refuses link: Mandatory parameter target is unset.',
  ],
  'the same, when it is stopped': [
    added('link symlink params link=/a meta target-role=Stopped'),
    'not-checked warning: symlink refuses link: Mandatory parameter target is unset.',
  ],
  'an interface and a volume group that only the servers have': [crm('ip=10.0.2.20', '$& nic=bond7')],
  'a target of later agents': [added('target iSCSITarget params iqn=iqn.2020-01.a implementation=scst')],
  'no fsid': [withoutFsid, `rejected warning: ${needsFsid}`],
  'no fsid on Debian 12': [
    { ...withoutFsid, 'packages.txt': 'ii  resource-agents  1:4.12.0-2' },
    `rejected serious: ${needsFsid}`,
  ],
  'no fsid with later agents': [{ ...withoutFsid, 'packages.txt': 'resource-agents-4.13.0-1' }],
};

describe('the audit of resource agents', function () {
  const { findingsOf } = auditWithStoredAnswers(this, 'agents');

  async function saidOf(files: Files, pattern: RegExp): Promise<string[]> {
    return (await findingsOf(files))
      .filter(({ message }) => pattern.test(message))
      .map(({ id, severity, message }) => `${id} ${severity}: ${message}`);
  }

  describe('the agents', () => {
    for (const [name, [files, ...expected]] of Object.entries(refusals))
      it(`judge ${name}`, async () => {
        expect(await saidOf(files, /^\w+ refuses /)).to.deep.equal(expected);
      });
  });

  describe('a twin that could not start as the files are', () => {
    it('runs Debian 13 if only its agent accepts them', async () => {
      const [why, system] = await saidOf(withoutFsid, /twin runs Debian/);
      expect(why).to.include('share needs exportfs of resource-agents 4.13 or later');
      expect(system).to.include('The twin runs Debian 13');
    });

    it('is not offered if its agent refuses them', async () => {
      const onOlder = { ...withoutFsid, 'lab.yaml': 'twin: { system: debian-12 }\n' };
      expect((await saidOf(onOlder, /cannot build/)).join()).to.include('share needs exportfs');
      expect((await saidOf(exported('fsid=1'), /cannot build/)).join()).to.include('clientspec');
    });

    const unit = (command: string) => ({
      ...smallCluster,
      'etc/systemd/system/my-application.service': `[Service]\nExecStart=${command}\n`,
    });
    const lacking: [Files, string | undefined][] = [
      [unit('/opt/shop/bin/server --port 80'), '/opt/shop/bin/server'],
      [unit('-/usr/bin/java -jar a.jar'), '/usr/bin/java'],
      [unit('/usr/bin/python3 /opt/shop/app.py'), '/opt/shop/app.py'],
      ...['Stop', 'StopPost', 'StartPost', 'Reload', 'Condition'].map((name): [Files, string] => [
        unit(`/bin/true\nExec${name}=/srv/${name}`),
        `/srv/${name}`,
      ]),
      [unit('"/srv/my shop/run" -d'), '/srv/my shop/run'],
      [unit("/bin/true\nExecStop = '+/srv/halt'"), '/srv/halt'],
      [unit('/bin/true\nExecStartPre=-/srv/optional'), undefined],
      [unit('"/bin/sleep" 9\nExecStop=/usr/bin/pkill sleep\nExecPaths=/srv\nExecSearchPath=/srv'), undefined],
      [unit('/usr/local/bin/shop'), '/usr/local/bin/shop'],
      [unit('shop'), 'shop'],
      [unit('/usr/bin/tail -f /dev/null\nExecStartPre=/usr/bin/install -d /run/shop'), undefined],
      [{ ...unit('shop'), 'usr/local/bin/shop': '#!/bin/sh\n' }, undefined],
      [{ ...unit('/usr/local/bin/shop'), 'usr/local/bin/shop': '#!/bin/sh\n' }, undefined],
      [unit('/usr/bin/socat TCP-LISTEN:80,fork /dev/null'), undefined],
      [
        { ...sound.heartbeat, 'etc/init.d/backup': '#!/bin/sh\nDAEMON=/usr/sbin/backupd\n' },
        '/usr/sbin/backupd',
      ],
    ];
    for (const [files, program] of lacking)
      it(
        program === undefined ? 'keeps a unit whose program it has' : `lists a stand-in for ${program}`,
        async () => {
          const said = await saidOf(files, /gets a stand-in/);
          expect(said.map((each) => /have (.+?),/.exec(each)?.[1])).to.deep.equal(
            program === undefined ? [] : [program],
          );
        },
      );
  });

  it('reports a list in a clientspec, but not a list of directories', async () => {
    const severitiesOf = async (params: string) =>
      (await findingsOf(exported(params))).flatMap(({ id, severity }) =>
        id === 'client-list' ? severity : [],
      );
    expect(await severitiesOf('fsid=1 clientspec="10.0.2.0/24 10.0.3.0/24"')).to.deep.equal(['serious']);
    const directories = crm(
      'directory=/srv/orders options',
      'directory="/srv/orders/a /srv/orders/b" options',
      exported('fsid=1 clientspec=*'),
    );
    expect((await findingsOf(directories)).map(({ id }) => id)).to.not.include('client-list');
  });
});
