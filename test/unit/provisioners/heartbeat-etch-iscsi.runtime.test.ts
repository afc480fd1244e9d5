import { expect } from 'chai';
import { InfrastructureError } from '../../../lab/util/errors.ts';
import { formatRecord } from '../../../lab/run/writers/written-records.ts';
import type { WriterData } from '../../../lab/probe.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Settings, Takeover } from '../../../lab/stack.ts';
import { heartbeatEtchIscsi } from '../../../provisioners/heartbeat-etch-iscsi.ts';
import { topology } from '../../../provisioners/heartbeat-etch-iscsi/layout.ts';
import type { Reachable } from '../../../provisioners/model/cluster-model.ts';
import { membersOf } from './members.ts';

const { health, readBack, active, budget, phases } = membersOf(heartbeatEtchIscsi);

const iqn = 'iqn.2001-04.com.example:storage.disk2.sys1.xyz';

function settings(overrides: Record<string, string> = {}): Settings {
  return resolveSettings(heartbeatEtchIscsi, overrides);
}

interface Shown {
  serving?: boolean;
  /** Whether haresources has the target. */
  moves?: boolean;
  target?: boolean;
  luns?: number;
  slaves?: readonly string[];
  isolation?: string;
  listens?: string;
  folder?: string;
}

function serverText({ serving = true, moves = true, ...shown }: Shown = {}): string {
  const { target = serving, luns = 3, slaves = ['up', 'up', 'up'], folder = '/data/iscsi' } = shown;
  const { isolation = 'READ-COMMITTED', listens = '127.0.0.1' } = shown;
  return [
    '=== peer',
    'active',
    '=== link0',
    'up',
    '=== resources',
    `nfs01 IPaddr::192.168.33.20/24/bond0 drbddisk::r0${moves ? ' iscsi-target' : ''}`,
    '=== addresses',
    '5: bond0    inet 192.168.33.21/24 brd 192.168.33.255 scope global bond0\\',
    ...(serving
      ? ['5: bond0    inet 192.168.33.20/24 brd 192.168.33.255 scope global secondary bond0:0\\']
      : []),
    '=== mounts',
    ...(serving ? ['/dev/drbd0 /data ext4 rw,relatime 0 0'] : []),
    '=== threads',
    serving ? '8' : '0',
    '=== drbd',
    ` 0: cs:Connected ro:${serving ? 'Primary/Secondary' : 'Secondary/Primary'} ds:UpToDate/UpToDate C r-----`,
    '    ns:1 nr:0 dw:1 dr:1 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0',
    '=== bond',
    'Bonding Mode: load balancing (round-robin)',
    'MII Status: up',
    ...slaves.flatMap((status, n) => [`Slave Interface: eth${n + 1}`, `MII Status: ${status}`]),
    '=== mysql',
    `${isolation}\t${listens}`,
    `LISTEN 0      80         ${listens}:3306      0.0.0.0:*`,
    '=== tgt',
    target ? 'active' : 'inactive',
    '=== target',
    ...(target
      ? [
          `Target 1: ${iqn}`,
          '        State: ready',
          ...Array.from({ length: luns }, (_, n) => [
            `        LUN: ${n + 1}`,
            '            Online: Yes',
            `            Backing store path: ${folder}/LUN${n}`,
          ]).flat(),
        ]
      : ['tgtadm: failed to send request hdr to tgt daemon']),
    '',
  ].join('\n');
}

function clientText({ state = 'LOGGED_IN', address = '192.168.33.20', mount = 'rw,relatime' } = {}): string {
  return [
    iqn,
    address,
    state,
    '=== mounts',
    '192.168.33.20:/data/export /mnt/nfs nfs rw,hard 0 0',
    ...(mount === '' ? [] : [`/dev/sda /mnt/lun ext4 ${mount} 0 0`]),
    '',
  ].join('\n');
}

/** A lab whose nodes answer with a text. */
function answering(
  texts: Readonly<Record<string, string>>,
  other: (node: string, command: string) => string = () => '',
): Reachable {
  return {
    topology: topology(),
    machine: (node) => ({
      exec: (command) => {
        const text = texts[node];
        if (text === undefined) return Promise.reject(new InfrastructureError(`${node} does not answer`));
        const [session = '', mounts = ''] = text.split('=== mounts');
        const known = { iscsi_session: session, "echo '=== ": text, 'cat /proc/mounts': mounts };
        const stdout =
          Object.entries(known).find(([part]) => command.includes(part))?.[1] ?? other(node, command);
        return Promise.resolve({ stdout, stderr: '', status: 0 });
      },
    }),
  };
}

const well = {
  nfs01: serverText(),
  nfs02: serverText({ serving: false }),
  sv01: clientText(),
  sv02: clientText(),
};

async function failing(texts: Readonly<Record<string, string>>, overrides: Record<string, string> = {}) {
  const conditions = await health(answering(texts), settings(overrides), { thorough: false });
  return conditions
    .filter((condition) => !condition.ok)
    .map((condition) => `${condition.what}: ${condition.found}`);
}

describe('the state of heartbeat-etch-iscsi', () => {
  it('is healthy when one server holds everything and the other nothing', async () => {
    expect(await failing(well)).to.deep.equal([]);
  });

  const ill: [string, Record<string, string>, RegExp][] = [
    [
      'no target',
      { ...well, nfs01: serverText({ target: false }) },
      /iSCSI target does not run.*; one server serves.*nfs01: no target/,
    ],
    ['two LUNs', { ...well, nfs01: serverText({ luns: 2 }) }, /nfs01: no LUN 3 from \/data\/iscsi\/LUN2/],
    [
      'a target on the standby too',
      { ...well, nfs02: serverText({ serving: false, target: true }) },
      /^nfs02 .*; .*nfs01 and nfs02/,
    ],
    [
      'a card that is out',
      { ...well, nfs02: serverText({ serving: false, slaves: ['up', 'down', 'up'] }) },
      /^nfs02: bond0 is up with .*: eth2 is not up in bond0$/,
    ],
    [
      'MySQL that forgot its level',
      { ...well, nfs02: serverText({ serving: false, isolation: 'REPEATABLE-READ' }) },
      /^nfs02: MySQL .*: isolation level REPEATABLE-READ$/,
    ],
    [
      'MySQL that everybody can reach',
      { ...well, nfs01: serverText({ listens: '0.0.0.0' }) },
      /^nfs01: MySQL .*: bound to 0.0.0.0, listens on 0.0.0.0$/,
    ],
    [
      'a session that waits',
      { ...well, sv01: clientText({ state: 'FAILED' }) },
      /^sv01 is logged in at .*: .*, FAILED$/,
    ],
    [
      'a session with one server alone',
      { ...well, sv02: clientText({ address: '192.168.33.21' }) },
      /^sv02 is logged in at 192.168.33.20: .*, 192.168.33.21, /,
    ],
    [
      'a file system that went read-only',
      { ...well, sv02: clientText({ mount: 'ro,relatime' }) },
      /^sv02 .* ext4 ro/,
    ],
    [
      'a file system that is not mounted',
      { ...well, sv01: clientText({ mount: '' }) },
      /nothing at \/mnt\/lun/,
    ],
    [
      'a client that is gone',
      { nfs01: well.nfs01, nfs02: well.nfs02, sv01: well.sv01 },
      /sv02 is logged in at .*: sv02 does not answer/,
    ],
  ];
  for (const [what, texts, says] of ill)
    it(`is not healthy with ${what}`, async () => {
      expect((await failing(texts)).join('; ')).to.match(says);
    });

  const articles = {
    nfs01: serverText({ moves: false, folder: '/home/iSCSI' }),
    nfs02: serverText({ serving: false, moves: false }),
    sv01: clientText({ address: '192.168.33.21' }),
    sv02: clientText({ address: '192.168.33.21' }),
  };

  it('does not ask for the target where the service is, when nobody moves it', async () => {
    expect(await failing(articles, { 'iscsi.ha': 'off' })).to.deep.equal([]);
    const moved = {
      ...articles,
      nfs01: serverText({ serving: false, target: true, moves: false, folder: '/home/iSCSI' }),
      nfs02: serverText({ target: false, moves: false }),
    };
    expect(await failing(moved, { 'iscsi.ha': 'off', autoFailback: 'off' })).to.deep.equal([]);
    expect(await active(answering(moved))).to.deep.equal(['nfs02']);
  });

  it('names the servers that serve, with their target', async () => {
    expect(await active(answering(well))).to.deep.equal(['nfs01']);
    expect(await active(answering({ ...well, nfs01: serverText({ target: false }) }))).to.deep.equal([]);
    expect(await active(answering({}))).to.deep.equal([]);
  });

  it('is looked at thoroughly through NFS and through the LUNs', async () => {
    const token = (command: string): string => /(?:echo|%s) ([0-9a-f]{32})/.exec(command)?.[1] ?? '';
    const kept = new Map<string, string>();
    const lab = (lost: boolean): Reachable =>
      answering(well, (node, command) => {
        if (command.includes('/mnt/lun/.health')) return lost ? 'else' : `${token(command)}\n`;
        if (!command.includes('/mnt/nfs/lab')) return '';
        if (command.includes('sync')) kept.set(node, token(command));
        return '';
      });
    const found = async (lost: boolean): Promise<string[]> =>
      (await health(lab(lost), settings(), { thorough: true }))
        .filter((condition) => !condition.ok && condition.what.includes('LUN'))
        .map((condition) => `${condition.what}: ${condition.found}`);
    expect(await found(false)).to.deep.equal([]);
    expect([...kept.keys()].sort()).to.deep.equal(['sv01', 'sv02']);
    expect((await found(true)).map((each) => each.slice(0, 4))).to.deep.equal(['sv01', 'sv02']);
  });
});

describe('reading back what was written to LUNs', () => {
  const writers: WriterData[] = ['sv01', 'sv02'].map((client) => ({
    client,
    intervalMs: 100,
    samples: [],
    ledger: [],
    path: `/mnt/lun/records-${client}-0a`,
  }));
  const encoded = (client: string): string => `${Buffer.from(formatRecord(client, 0)).toString('base64')}\n`;
  const signal = new AbortController().signal;

  /** What was done, in order, and a lab that answers with the records it is asked for. */
  function rig(): { lab: Reachable; done: string[] } {
    const done: string[] = [];
    const lab = answering(well, (node, command) => {
      done.push(`${node}: ${command}`);
      if (command.includes('drbdadm verify'))
        return ' 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n    oos:0\n';
      return [...command.matchAll(/^(?:\()?.*records \S+ records-(sv0\d)-0a/gm)]
        .map((found) => encoded(found[1] ?? ''))
        .join('');
    });
    return { lab, done };
  }

  it('has each client read the other’s LUN, and both replicas all of them', async () => {
    const { lab } = rig();
    const { texts, replicas } = await readBack(lab, writers, settings(), signal);
    expect(
      texts.map(({ client, reader, text }) => [client, reader, text === formatRecord(client, 0)]),
    ).to.deep.equal([
      ['sv02', 'client sv01', true],
      ['sv01', 'client sv02', true],
      ['sv01', 'replica nfs01', true],
      ['sv02', 'replica nfs01', true],
      ['sv01', 'replica nfs02', true],
      ['sv02', 'replica nfs02', true],
    ]);
    expect(replicas).to.include({ identical: true });
  });

  it('logs everybody out before anybody mounts, and mounts every client’s own again at the end', async () => {
    const { lab, done } = rig();
    await readBack(lab, writers, settings(), signal);
    const at = (part: RegExp): number[] => done.flatMap((each, n) => (part.test(each) ? [n] : []));
    const out = at(/umount \/mnt\/lun; iscsiadm .* -u$/);
    const reads = at(/^sv.*records .*lun-/s);
    const again = at(/mount \/mnt\/lun$/);
    expect(out).to.have.length(2);
    expect(again).to.have.length(2);
    expect(Math.max(...out)).to.be.below(Math.min(...reads));
    expect(Math.max(...reads)).to.be.below(Math.min(...again));
    expect(Math.max(...again)).to.equal(done.length - 1);
  });

  it('reads the standby from the volume’s place in its image', async () => {
    const { lab, done } = rig();
    await readBack(lab, writers, settings(), signal);
    const standby = done.find((each) => each.startsWith('nfs02: set -e'));
    expect(standby).to.include('losetup -f --show -r -o 1MiB /var/lib/lab/drbd-r0.img');
    expect(standby).to.include('records ./iscsi/LUN1 records-sv02-0a');
  });

  it('calls what is in one place only no replica', async () => {
    const { lab } = rig();
    const { texts } = await readBack(lab, writers, settings({ 'iscsi.ha': 'off' }), signal);
    expect(new Set(texts.map(({ reader }) => reader))).to.deep.equal(
      new Set(['client sv01', 'client sv02', 'server nfs01']),
    );
  });
});

const lost: Takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: true };

describe('the budget of heartbeat-etch-iscsi', () => {
  const seconds = (overrides: Record<string, string> = {}): number =>
    budget(lost, settings(overrides)).seconds;

  it('has deadtime and the times of the initiators in it', () => {
    expect(seconds()).to.be.within(50, 90);
    expect(seconds({ deadtime: '30' }) - seconds({ deadtime: '20' })).to.equal(10);
    expect(seconds({ 'iscsi.loginTimeout': '30' }) - seconds()).to.equal(15);
    expect(seconds({ 'iscsi.noopInterval': '60', 'iscsi.noopTimeout': '60' })).to.be.above(seconds() + 60);
  });

  it('allows for one more script where the target moves with the service, and for a write that waits already', () => {
    const termOf = (takeover: Takeover, name: string, overrides = {}): number | undefined =>
      budget(takeover, settings(overrides)).terms.find((term) => term.name === name)?.seconds;
    const planned: Takeover = { ...lost, cause: 'planned' };
    for (const name of ['release', 'takeover'])
      expect(termOf(planned, name), name).to.be.above(
        termOf(planned, name, { 'iscsi.ha': 'off' }) ?? Infinity,
      );
    expect(termOf(planned, 'already blocked write')).to.be.above(0);
    expect(termOf(lost, 'already blocked write')).to.equal(undefined);
    // Measured: held up 7.3 s, released in 35.5 s, taken over in 29.5 s, and 3.0 s until the client wrote
    // again.
    expect(budget(planned, settings()).seconds).to.be.within(75.3, 125);
  });

  it('has a term for the LUNs only if the target does not fail over', () => {
    const last = (overrides = {}) => budget(lost, settings(overrides)).terms.at(-1)?.name;
    expect(last({ 'iscsi.ha': 'off' })).to.equal('the LUNs');
    expect(last()).not.to.equal('the LUNs');
  });
});

describe('the phases of heartbeat-etch-iscsi', () => {
  it('name what governs the last one', () => {
    expect(phases(lost, settings()).at(-1)?.governedBy).to.equal(
      'iscsi.noopInterval=5, iscsi.noopTimeout=5, iscsi.loginTimeout=15',
    );
  });
});
