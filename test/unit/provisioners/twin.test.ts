import { expect } from 'chai';
import type { Settings, Stack } from '../../../lab/stack.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { twinOf } from '../../../provisioners/twin/stack.ts';
import { exampleCluster, type examples } from '../../fakes/recorded-tools.ts';
import { explainsTakeovers } from './explains-takeovers.ts';
import { membersOf } from './members.ts';
import { mainWorkload } from '../../../lab/stack/lookups.ts';

type Example = (typeof examples)[number];

async function twin(name: Example, set: Settings = {}): Promise<[Stack, Settings]> {
  const stack = twinOf(await exampleCluster(name), { name, path: name, options: {} });
  return [stack, resolveSettings(stack, set)];
}

const lost = (stack: Stack) =>
  ({ cause: 'node-lost', from: stack.preferredActive(), to: 'b', emulated: false }) as const;

const expected: Record<Example, { servers: string; writer: string; port: number; phases: string }> = {
  'heartbeat-mariadb': {
    servers: 'left right',
    writer: 'sql-commit',
    port: 3306,
    phases: 'detect fence promote mount database other-resources address reconnect',
  },
  'heartbeat-nfs': {
    servers: 'north south',
    writer: 'nfs-append',
    port: 2049,
    phases: 'detect promote mount serve address reconnect grace resume',
  },
  'pacemaker-iscsi': {
    servers: 'san1 san2',
    writer: 'block-append',
    port: 3260,
    phases: 'detect fence decide promote address serve lun unblock reconnect',
  },
  'pacemaker-postgres': {
    servers: 'db-1 db-2',
    writer: 'sql-commit',
    port: 5433,
    phases: 'detect fence decide promote mount database address reconnect',
  },
};

for (const [name, facts] of Object.entries(expected))
  describe(`the twin of ${name}`, () => {
    it('has the servers, the service and the order of the files', async () => {
      const [stack, settings] = await twin(name as Example);
      expect({
        servers: stack
          .topology()
          .nodes.flatMap((node) => (node.role === 'server' ? [node.name] : []))
          .join(' '),
        writer: mainWorkload(stack, settings).kind,
        port: stack.service().tcpPort,
        phases: stack
          .phases(lost(stack), settings)
          .map((phase) => phase.name)
          .join(' '),
      }).to.deep.equal(facts);
    });

    it('has a term of its budget for each phase', async () => {
      explainsTakeovers(...(await twin(name as Example)));
    });
  });

describe('a twin', () => {
  it('names the line that governs a phase', async () => {
    const [stack, settings] = await twin('pacemaker-postgres');
    expect(stack.phases(lost(stack), settings)[1]?.governedBy).to.equal('ipmi1.delay=4 (crm.txt:13)');
  });

  it('writes a changed setting into the file, and follows it', async () => {
    const [stack, settings] = await twin('heartbeat-nfs', { deadtime: 20 });
    expect(JSON.stringify(stack.plan(settings, { authkeys: 'x' }))).to.match(/deadtime 20\b/);
    expect(stack.manager(settings).detectionMs).to.equal(20_000);
  });

  it('has an option that its files lack only if it is set', async () => {
    const added = {
      'property.stonith-timeout': '99s',
      'files.migration-threshold': 3,
      'files.stop.timeout': '77s',
      wait_for_all: '0',
      'drbd.ko-count': 3,
    };
    const [stack, usual] = await twin('pacemaker-postgres');
    expect(usual).not.to.have.any.keys(Object.keys(added));
    const plan = stack.plan(resolveSettings(stack, added), { authkeys: 'x' });
    const files = plan.sections.flatMap(({ steps }) =>
      steps.flatMap((step) => (step.kind === 'file' ? step.content : [])),
    );
    expect(files.join(''))
      .to.include('name="stonith-timeout" value="99s"')
      .and.include('name="migration-threshold" value="3"')
      .and.match(/name="stop"[^>]* timeout="77s"/)
      .and.match(/quorum \{[^}]*wait_for_all: 0/)
      .and.match(/net \{[^}]*ko-count 3;/);
  });

  it('takes no misspelt option and no password', async () => {
    const [stack] = await twin('pacemaker-postgres');
    for (const name of ['files.migration-treshold', 'database.monitor_password'])
      expect(() => resolveSettings(stack, { [name]: 'x' })).to.throw('has no setting');
    expect(stack.settings.filter(({ name }) => name.includes('passw'))).to.deep.equal([]);
  });

  it('keeps the findings that no setting has remedied, and asks the tools once', async () => {
    let asked = 0;
    const askTools = () => Promise.reject(new Error(`attempt ${++asked}`));
    const stack = twinOf(await exampleCluster('pacemaker-postgres'), {
      name: 'a',
      path: 'a',
      options: {},
      askTools,
    });
    const facts = async (set: Settings) => {
      const settings = resolveSettings(stack, set);
      await stack.audit?.(settings);
      return stack.twin?.(settings);
    };
    const { findings } = (await facts({})) ?? {};
    const once = asked;
    await facts({ 'fence.actSeconds': 1 });
    expect(asked).to.equal(once);
    const [remedy = ''] = findings?.find(({ id }) => id === 'unwatched')?.set ?? [];
    const remedied = await facts({ [remedy.replace(/=.*/, '')]: '20s' });
    expect(remedied?.set).to.deep.equal([remedy]);
    expect(remedied?.findings?.map(({ id }) => id)).not.to.include('unwatched');
  });

  it('has not come to rest before the timers of its files are over', async () => {
    const [stack, settings] = await twin('pacemaker-postgres');
    const [monitor = ''] = Object.keys(settings).filter((name) => /\.monitor.*\.interval$/.test(name));
    expect(stack.waits({ ...settings, [monitor]: '5min' }).quietMs).to.equal(300_000);
  });

  it('is active only on a primary with the address, the file system and an open port', async () => {
    const [stack] = await twin('pacemaker-postgres');
    const whole = [
      '=== addresses\n2: eth1 inet 10.0.2.20/24',
      '=== mounts\n/dev/drbd3 /srv/orders xfs rw 0 0',
      '=== port5433\n0: 00000000:1539 00000000:0000 0A 00000000',
      '=== drbd\n 3: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C',
    ];
    const active = (sections: string[]) => {
      const exec = (node: string) => () =>
        Promise.resolve({ stdout: node === 'db-2' ? sections.join('\n') : '', stderr: '', status: 0 });
      return membersOf(stack).active({
        topology: stack.topology(),
        machine: (node) => ({ exec: exec(node) }),
      });
    };
    expect(await active(whole)).to.deep.equal(['db-2']);
    for (const missing of whole)
      expect(await active(whole.filter((each) => each !== missing)), missing).to.deep.equal([]);
  });
});

describe('the lines that a report may cite', () => {
  it('come from the files of every server', async () => {
    const cluster = await exampleCluster('heartbeat-nfs');
    const [first] = cluster.configurations;
    const sources = first.sources.map((each) => ({ ...each, file: `south/${each.file}` }));
    const stack = twinOf(
      { ...cluster, configurations: [first, { ...first, sources }] },
      { name: 'a', path: 'a', options: {} },
    );
    const { statements = [] } = stack.twin?.(resolveSettings(stack, {})) ?? {};
    expect(
      statements
        .filter(({ text }) => text.startsWith('deadtime'))
        .map(({ file }) => file.startsWith('south/')),
    ).to.deep.equal([false, true]);
  });
});
