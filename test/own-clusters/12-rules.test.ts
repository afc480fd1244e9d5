import { expect } from 'chai';
import { edited, findingsOf, folderWith, sound, verdictsOf, type Files } from './files.ts';

const { heartbeat, pacemaker } = sound;
const crm = (from: string | RegExp, to: string, files = pacemaker) => edited(files, 'crm.txt', from, to);
const res = (from: string | RegExp, to: string, files = pacemaker) => edited(files, 'orders.res', from, to);
const corosync = (from: string | RegExp, to: string) => edited(pacemaker, 'corosync.conf', from, to);
const plus = (lines: string, files = pacemaker) => crm(/$/, `${lines}\n`, files);
const withoutHandlers = res(/ {4}(?:fence-peer|after-resync).*\n/g, '');
const unconstrained = crm(/^(?:colocation|order).*/gm, '');
const longDelay = plus('property stonith-timeout=20 priority-fencing-delay=30');

/** Each differs from a sound cluster in one way. */
const cases: Record<string, [Files, ...string[]]> = {
  'sound, with Pacemaker': [pacemaker],
  'sound, with heartbeat': [heartbeat],
  'no constraints': [unconstrained, 'not-tied-to-data! crm.txt:4'],
  'constraints with a tag and a set': [
    plus(
      'tag data: service\ncolocation a inf: data disks:Master\norder b Mandatory: ( disks:promote ) ( service:start )',
      unconstrained,
    ),
  ],
  'an order without the promotion': [crm('disks:promote', 'disks:start'), 'not-tied-to-data! crm.txt:4'],
  'a database outside its group': [
    crm('files database address', 'files address'),
    'not-tied-to-data! crm.txt:6',
  ],
  'a mount before DRBD, in haresources': [
    edited(heartbeat, 'haresources', /(drbddisk\S+) (\S+)/, '$2 $1'),
    'not-tied-to-data! haresources:1',
  ],
  'an address outside its group': [crm('database address', 'database'), 'address-elsewhere! crm.txt:7'],
  'a cloned address': [
    plus('clone everywhere address', crm('database address', 'database')),
    'runs-twice! crm.txt:18',
  ],
  'no notifications': [crm(' meta notify=true', ''), 'without-notify! crm.txt:3'],
  'a ban that a move has left': [
    plus('location cli-ban service -inf: DB_2.example.com'),
    'no-takeover! crm.txt:18',
  ],
  'maintenance mode': [plus('property maintenance-mode=true'), 'no-takeover! crm.txt:18'],
  'a preference above the stickiness': [
    plus('location home service inf: DB_1.example.com'),
    'fails-back crm.txt:1',
  ],
  auto_failback: [edited(heartbeat, 'ha.cf', 'failback off', 'failback on'), 'fails-back ha.cf:6'],
  'a monitor that stops its service': [crm('interval=20', '$& on-fail=stop'), 'not-restarted crm.txt:6'],
  'a database without a monitor': [crm(' op monitor interval=20', ''), 'unwatched crm.txt:6'],
  'no monitor of the promoted role': [crm('op monitor interval=29s role=Master', ''), 'unwatched crm.txt:1'],
  'one device for the wrong server': [crm('list=DB_2', 'list=DB_1'), 'no-fencing! crm.txt:11'],
  'a delay as long as the timeout': [longDelay, 'fence-delay-eats-timeout! crm.txt:18'],
  'that delay in Pacemaker 2.1.6': [{ ...longDelay, 'packages.txt': 'pacemaker-2.1.6-1.el9' }],
  auto_tie_breaker: [corosync('two_node', 'auto_tie_breaker'), 'votes! corosync.conf:25'],
  'quorum that is ignored': [plus('property no-quorum-policy=ignore'), 'ignores-quorum crm.txt:18'],
  'no-quorum-policy=fence': [plus('property no-quorum-policy=fence')],
  'a comment after a value of Corosync': [corosync('4000', '4000 # slow'), 'rejected! corosync.conf:7'],
  knet_mtu: [corosync('token: 4000', 'knet_mtu: 1400')],
  'neither a policy nor quorum': [
    res('fencing resource-and-stonith;', '', withoutHandlers),
    'stale-takeover orders.res:1',
  ],
  'a policy without a handler': [withoutHandlers, 'policy-without-handler! orders.res:5'],
  'quorum with two replicas': [
    res(/disk \{ fencing.*/, 'options { quorum majority; }', withoutHandlers),
    'quorum-of-two! orders.res:5',
  ],
  'two primaries below LVM': [res('net {', '$& allow-two-primaries;'), 'two-primaries! orders.res:6'],
  'a policy that discards writes': [
    res('net {', '$& after-sb-0pri discard-younger-primary;'),
    'discards-writes orders.res:6',
  ],
  'a short wait at boot': [
    edited(heartbeat, 'drbd.conf', 'protocol C;', '$& startup { wfc-timeout 5; }'),
    'boots-alone drbd.conf:3',
  ],
  'another host name': [
    { ...heartbeat, 'etc/hostname': 'left.example.com\n' },
    'unknown-node! etc/hostname:1',
    'unknown-node! etc/hostname:1',
  ],
};

describe('the rules of the audit', () => {
  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`find ${expected[0] ?? 'nothing'} for: ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  const notes: [string, Files, Files][] = [
    ['one-link', edited(heartbeat, 'ha.cf', 'eth0 eth1', 'eth0'), heartbeat],
    ['racy-unfencing', pacemaker, res('after-resync-target', 'unfence-peer')],
    ['unwatched', heartbeat, edited(heartbeat, 'haresources', 'backup', 'mon')],
  ];
  for (const [id, bad, good] of notes)
    it(`note ${id} only where it applies`, async () => {
      const count = async (files: Files) =>
        (await findingsOf(folderWith(files))).filter((each) => each.id === id).length;
      expect([await count(bad), await count(good)]).to.deep.equal([1, 0]);
    });
});
