import { expect } from 'chai';
import { below, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi } from './grove.ts';

const web = 'primitive web apache op monitor interval=20s';
const spare = 'primitive spare IPaddr2 params ip=192.0.2.51 cidr_netmask=24';
const app = 'primitive app systemd:orders op monitor interval=20s';
/** The given lines come first. A web server with its address follows, and a spare address on line 2. */
const withSpare = (constraint: string) =>
  grove(constraint, spare, address, web, 'group site addr web', ...ipmi);
const database = (mode: string, ...more: string[]) =>
  grove(
    `primitive db pgsql params rep_mode=${mode} node_list="ash yew" master_ip=192.0.2.50 op monitor interval=15s role=Promoted op monitor interval=16s`,
    ...more,
    'clone dbs db meta promotable=true notify=true',
    address,
    ...ipmi,
  );
const onPrimary = 'colocation writer inf: addr dbs:Promoted';

const cases: Record<string, [Files, ...string[]]> = {
  'a spare address on the idle server': [
    withSpare('colocation apart -inf: spare site'),
    'no-takeover crm.txt:1',
  ],
  'a spare address that prefers the idle server': [
    withSpare('colocation apart -100: spare site'),
    'fails-back crm.txt:2',
  ],
  'a service that gives way to a spare address': [
    withSpare('colocation apart -inf: site spare'),
    'no-takeover! crm.txt:1',
    'address-elsewhere crm.txt:2',
  ],
  'the only address, kept away from its service': [
    grove('colocation apart -inf: addr web', address, web, ...ipmi),
    'address-elsewhere! crm.txt:2',
    'no-takeover! crm.txt:1',
  ],
  'an address that belongs to one server': [
    withSpare('location only-ash spare -inf: yew'),
    'no-takeover crm.txt:1',
  ],
  'an address that a manual move has left on one server': [
    withSpare('location cli-ban-spare-on-yew spare -inf: yew'),
    'no-takeover! crm.txt:1',
    'address-elsewhere crm.txt:2',
  ],
  'an address for readers on the standby of a database': [
    database('sync', 'colocation reader inf: spare dbs:Unpromoted', spare, onPrimary),
    'not-checked crm.txt:1',
  ],
  'the only address on the standby of a database': [
    database('sync', 'colocation reader inf: addr dbs:Unpromoted'),
    'address-elsewhere! crm.txt:4',
    'fails-back crm.txt:1',
    'not-checked crm.txt:1',
  ],
  'the only application of an address, banned from one server': [
    grove('location only-ash app -inf: yew', app, address, 'colocation together inf: app addr', ...ipmi),
    'no-takeover! crm.txt:1',
    'not-checked crm.txt:2',
  ],
  'a database that replicates asynchronously': [database('async', onPrimary), 'async-replication! crm.txt:1'],
  'a database that replicates synchronously': [database('sync', onPrimary), 'not-checked crm.txt:1'],
  Redis: [
    grove(
      'primitive cache redis op monitor interval=20s',
      'clone dbs cache meta promotable=true notify=true',
      onPrimary,
      address,
      ...ipmi,
    ),
    'async-replication! crm.txt:1',
  ],
};

describe('what is serious, and what is intended', function () {
  const { auditOf, verdictsOf } = auditWithStoredAnswers(this, 'intent');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`finds ${expected.join(', ')} with ${name}`, async () => {
      expect(await verdictsOf(files)).to.have.members(expected);
    });

  it('takes it seriously if one server lacks an export of the data, but not one of its own disk', async () => {
    const server = (name: string, exports: string) =>
      below(name, {
        'ha.cf': 'node ash yew\nbcast eth0 eth1\n',
        haresources: 'ash Filesystem::/dev/sdb1::/srv/shop::ext4 nfs-kernel-server IPaddr::192.0.2.50/24\n',
        exports: `/srv/shop/a *(rw)\n${exports}`,
      });
    const differencesWith = async (ofAsh: string) =>
      (await verdictsOf({ ...server('ash', ofAsh), ...server('yew', '') })).filter((each) =>
        each.startsWith('servers-differ'),
      );
    expect(await differencesWith('/srv/shop/b *(rw)\n')).to.deep.equal(['servers-differ! ash/exports:2']);
    expect(await differencesWith('/boot *(ro)\n')).to.deep.equal(['servers-differ ash/exports:2']);
    expect(await differencesWith('/srv/shop/a/b *(rw)\n')).to.deep.equal(['servers-differ ash/exports:2']);
  });

  it('says how a database replicates', async () => {
    const replicationOf = async (files: Files) =>
      (await auditOf(files)).understood.flatMap(([label, text]) => (label === 'replication' ? text : []));
    expect(await replicationOf(database('async', onPrimary))).to.deep.equal([
      'db (pgsql) replicates itself, asynchronously (rep_mode=async)',
    ]);
    expect(await replicationOf(database('sync', onPrimary))).to.deep.equal([
      'db (pgsql) replicates itself, synchronously (rep_mode=sync)',
    ]);
    const withoutDisk = grove('primitive db systemd:mariadb', address, 'group shop db addr', ...ipmi);
    expect(await replicationOf(withoutDisk)).to.deep.equal([
      'db (mariadb) may replicate itself; the files do not show how',
    ]);
  });

  describe('the network of a service address', () => {
    const isAssumed = async (written: string, more: Files = {}) => {
      const { findings } = await auditOf({
        'ha.cf': 'node ash yew\nucast eth1 10.9.0.12\n',
        haresources: `ash IPaddr2::${written} nginx\n`,
        ...more,
      });
      return findings.some(({ id, message }) => id === 'taken-on-trust' && message.includes('network card'));
    };

    it('is taken on trust if the files show the servers only in others', async () => {
      expect(await isAssumed('192.0.2.50/24')).to.equal(true);
      expect(await isAssumed('10.9.0.200/255.255.255.128')).to.equal(true);
      expect(await isAssumed('2001:db8:0:0:0:0:0:50/64')).to.equal(true);
      expect(await isAssumed('192.0.2.50/24', { hosts: '192.0.2.1 gateway\n' })).to.equal(true);
    });

    it('needs no trust if a server is in it, or the card is named', async () => {
      expect(await isAssumed('10.9.0.50')).to.equal(false);
      expect(await isAssumed('10.9.0.50/32')).to.equal(false);
      expect(await isAssumed('10.9.7.50/16')).to.equal(false);
      expect(await isAssumed('192.0.2.50/24/eth0')).to.equal(false);
      expect(await isAssumed('192.0.2.50/24', { hosts: '192.0.2.11 ash.example.org\n' })).to.equal(false);
    });
  });
});
