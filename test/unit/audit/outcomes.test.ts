import { expect } from 'chai';
import { auditText } from '../../../reports/audit/text.ts';
import { edited, sound, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi, mountOf } from './grove.ts';

const fencedBy = (device: string) =>
  grove(`primitive off stonith:${device}`, mountOf('/dev/sdb1'), address, 'group shop fs addr');
const unfenced = (resource: string) =>
  grove(
    'property stonith-enabled=false',
    `primitive app ${resource} op monitor interval=9`,
    address,
    'group shop app addr',
  );
/** lab knows neither a nor b, and finds no storage for them. */
const unknownData = ['not-checked crm.txt:1', 'not-checked crm.txt:2'];

const twoServices = (...more: string[]) =>
  grove(
    ...['a', 'b'].map((name) => `primitive ${name} systemd:${name} op monitor interval=9`),
    ...more,
    ...ipmi,
  );
const takeover = 'yew takes over fs, addr; nothing moves when it returns';

describe('what the audit says about failures', function () {
  const { auditOf, findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'outcomes');
  const rowsOf = async (files: Files, wanted = 'ash') =>
    (await auditOf(files)).consequences.flatMap(([label, text]) => (label === wanted ? text : []));

  for (const [device, expected] of Object.entries({
    fence_xvm: `it is fenced only if the hypervisor knows it as ash; ${takeover}`,
    'fence_vmware_rest params pcmk_host_list="ash yew"': `it is fenced only if the hypervisor knows it as ash; ${takeover}`,
    'fence_apc params pcmk_host_list="ash yew" pcmk_host_map=yew:2': `it is fenced only if off knows it as ash; ${takeover}`,
    'fence_xvm params pcmk_host_map="ash:vm1;yew:vm2"': `it is fenced; ${takeover}`,
    'null params hostlist="ash yew"': `it is not really fenced, but off reports that it is; ${takeover}`,
    fence_dummy: `it is not really fenced, but off reports that it is; ${takeover}`,
    fence_kdump: `the rest happens only if off (fence_kdump) reports it as fenced; ${takeover}`,
    'meatware params hostlist="ash yew"': `the rest happens only if an operator confirms that it is off; ${takeover}`,
    'null params hostlist=yew': 'it cannot be fenced, so nothing takes over',
    'fence_xvm params pcmk_host_list=yew': 'it cannot be fenced, so nothing takes over',
  }))
    it(`fits the fence device ${device}`, async () => {
      expect(await rowsOf(fencedBy(device))).to.deep.equal([expected]);
    });

  const sharedDisk =
    'When the servers lose contact, both can write to the shared disk, which destroys its data.';
  const noData =
    'When the servers lose contact, both can hold the address. As far as lab can tell, no resource of the cluster stores data.';
  const harms: [string, Files, string, string][] = [
    ['a device that does nothing', fencedBy('null params hostlist="ash yew"'), 'serious', sharedDisk],
    ['a container', unfenced('docker params image=web'), 'warning', noData],
    [
      'a container that only reads',
      unfenced('podman params image=web run_opts="-v /etc/web:/etc/web:ro"'),
      'warning',
      noData,
    ],
    [
      'a container with a volume',
      unfenced('docker params image=web run_opts="-v /srv/web:/data"'),
      'serious',
      'When the servers lose contact, both become active, and their writes can conflict or be lost.',
    ],
    [
      'an unknown service',
      unfenced('systemd:shop'),
      'warning',
      'When the servers lose contact, both run app. lab has found no storage, but if the service keeps data, its writes may conflict or be lost.',
    ],
  ];
  for (const [name, files, severity, consequence] of harms)
    it(`has the harm of a split brain for ${name}`, async () => {
      expect((await findingsOf(files)).find(({ id }) => id === 'no-fencing')).to.include({
        severity,
        consequence,
      });
    });

  it('covers a second service, which a colocation moves when a node returns', async () => {
    const files = edited(
      twoServices('colocation apart -5000: b a'),
      'crm.txt',
      'systemd:a',
      '$& meta resource-stickiness=9000',
    );
    expect(await rowsOf(files)).to.deep.equal([
      'it is fenced; yew takes over a; it takes over b when it returns',
      'if it runs b: yew takes over b; it takes b back when it returns',
    ]);
    expect(await verdictsOf(files)).to.deep.equal(['fails-back crm.txt:2', ...unknownData]);
  });

  it('covers a second service that is not tied to the first', async () => {
    expect(await rowsOf(twoServices())).to.deep.equal([
      'it is fenced; yew takes over a; nothing moves when it returns',
      'if it runs b: yew takes over b; nothing moves when it returns',
    ]);
  });

  it('covers a second service that has to make room for the first', async () => {
    const files = twoServices('colocation apart -inf: b a');
    expect(await rowsOf(files)).to.deep.equal([
      'it is fenced; yew takes over a; Pacemaker stops b on the remaining nodes',
      'if it runs b: no node takes over b',
    ]);
    expect(await verdictsOf(files)).to.deep.equal(['no-takeover crm.txt:3', ...unknownData]);
  });

  it('covers a second service that cannot move', async () => {
    const files = twoServices('location only b -inf: yew');
    expect((await rowsOf(files)).join()).to.include('no node takes over b');
    expect(await verdictsOf(files)).to.deep.equal(['no-takeover crm.txt:3', ...unknownData]);
  });

  it('covers a service without a disk beside one on DRBD', async () => {
    const files = edited(sound.pacemaker, 'crm.txt', /$/, 'primitive mail MailTo params email=root\n');
    expect((await rowsOf(files, 'DB_1.example.com'))[1]).to.equal(
      'if it runs mail: DB_2.example.com takes over mail; nothing moves when it returns',
    );
    expect(await rowsOf(files, 'mail')).to.deep.equal(['nothing happens, because it has no monitor']);
  });

  it('covers heartbeat', async () => {
    expect(await rowsOf(sound.heartbeat, 'right')).to.deep.equal([
      'left takes over drbddisk::db, Filesystem::/dev/drbd0::/var/lib/mysql::ext3, mysqld, backup, 203.0.113.40; nothing moves when it returns',
    ]);
  });

  const textOf = async (files: Files) =>
    auditText({ ...(await auditOf(files)), manager: 'Pacemaker', firstRun: undefined }, 200);

  it('shows only the stand-ins that set this twin apart, and keeps the others for JSON', async () => {
    const files = fencedBy('fence_xvm');
    const usual = 'A virtual switch carries';
    expect(await textOf(files))
      .to.include('A small test server')
      .and.include('usual stand-ins; see --json');
    expect(await textOf(files)).to.not.include(usual);
    expect(JSON.stringify(await findingsOf(files)))
      .to.include(usual)
      .and.not.include('isRoutine');
  });

  it('ends with what is taken on trust, if nothing is serious or unchecked', async () => {
    const text = await textOf(fencedBy('fence_xvm'));
    expect(text.slice(text.indexOf('0 serious findings')).split('\n').slice(2)).to.deep.equal([
      'Taken on trust',
      '  - The hypervisor behind off knows the machines by their node names (ash, yew). If not, set pcmk_host_map. (crm.txt:1)',
      '  - Fencing with off works, and hits the right server. (crm.txt:1)',
      '  - /dev/sdb1 is the same shared disk on all servers. (crm.txt:2)',
      '  - All servers run with these same files. (crm.txt:1)',
    ]);
    expect(await textOf(fencedBy('fence_kdump'))).to.not.include('Taken on trust');
  });

  it('says that a fence device is stopped', async () => {
    const findings = await findingsOf(fencedBy('fence_xvm meta target-role=Stopped'));
    expect(findings.find(({ id }) => id === 'no-fencing')?.message).to.equal(
      'No device can fence ash and yew (target-role=Stopped disables off).',
    );
  });
});
