import { Duplex } from 'node:stream';
import { expect } from 'chai';
import type { FenceEvent } from '../../../../../lab/providers/vagrant/fencing/files.ts';
import { serveFencing } from '../../../../../lab/providers/vagrant/fencing/server.ts';
import { eventually } from '../../../../fakes/failure.ts';
import { fakeHypervisor, type FakeHypervisor } from '../fake-hypervisor.ts';

const ssh = { host: '', port: 22, user: '', privateKey: '', hostKey: '' };
const machines = ['sv01', 'nfs01', 'nfs02'];

describe('the fencing process of Vagrant', () => {
  let fake: FakeHypervisor;
  let terminals: Map<string, Duplex>;
  let answers: string[];
  let events: FenceEvent[];
  let hasEnded: boolean;

  const connected = (node: string) =>
    eventually(`a login to ${node}`, () => terminals.get(node)?.destroyed === false);
  const send = (node: string, request: string) => terminals.get(node)?.push(`id ${request}\n`);
  async function ask(node: string, request: string) {
    const before = answers.length;
    send(node, request);
    await eventually('an answer', () => answers.length > before);
    return answers.at(-1);
  }
  async function switchOff(node: string, state: 'off' | 'missing' = 'off') {
    fake.states.set(node, state);
    terminals.get(node)?.destroy();
    await Promise.resolve();
  }

  beforeEach(async () => {
    [fake, terminals, answers, events, hasEnded] = [
      fakeHypervisor(),
      new Map<string, Duplex>(),
      [],
      [],
      false,
    ];
    void serveFencing({
      config: {
        provider: 'libvirt',
        machines,
        servers: ['nfs01', 'nfs02'].map((node) => ({ node, id: node, ssh })),
      },
      hypervisor: fake.hypervisor,
      login: ({ node }) => {
        if ((fake.states.get(node) ?? 'running') !== 'running') return Promise.reject(new Error('no route'));
        const terminal = new Duplex({
          read: () => undefined,
          write: (chunk: Buffer, _encoding, done) => {
            answers.push(`${node}: ${chunk.toString().trim()}`);
            done();
          },
        });
        terminals.set(node, terminal);
        return Promise.resolve(terminal);
      },
      record: (event) => events.push(event),
      log: () => undefined,
      retryMs: 5,
    }).then(() => (hasEnded = true));
    await connected('nfs01');
    await connected('nfs02');
  });
  afterEach(async () => {
    for (const node of machines) await switchOff(node, 'missing');
    await eventually('its end with the machines', () => hasEnded);
  });

  it('lets two servers fence each other, and logs in to both again', async () => {
    send('nfs01', 'reboot nfs02 20');
    send('nfs02', 'reboot nfs01 20');
    await eventually('both resets', () => events.filter(({ result }) => result).length === 2);
    await connected('nfs01');
    await connected('nfs02');
    expect(await ask('nfs02', 'list')).to.equal('nfs02: id ok nfs01 nfs02');
    expect(fake.done).to.deep.equal(['reset nfs02', 'reset nfs01']);
    expect(events.map(({ event }) => event)).to.have.nested.property('[0].outcome', 'asked');
    expect(events[2]?.result).to.include({ by: 'nfs01', node: 'nfs02', action: 'reboot', state: 'on' });
  });

  it('cuts the power of a paused machine, which does not run again before that', async () => {
    fake.states.set('nfs02', 'paused');
    expect(await ask('nfs01', 'reboot nfs02')).to.equal('nfs01: id ok on');
    expect(fake.done).to.deep.equal(['off nfs02', 'on nfs02']);
  });

  it('switches a server on again that it has switched off', async () => {
    expect(await ask('nfs01', 'off nfs02')).to.equal('nfs01: id ok off');
    expect(await ask('nfs01', 'status nfs02')).to.equal('nfs01: id ok off');
    expect(await ask('nfs01', 'on nfs02')).to.equal('nfs01: id ok on');
    expect(fake.done).to.deep.equal(['off nfs02', 'on nfs02']);
  });

  it('leaves a server off that has lost power', async () => {
    await switchOff('nfs02');
    expect(await ask('nfs01', 'reboot nfs02')).to.equal('nfs01: id ok off');
    expect(await ask('nfs01', 'on nfs02')).to.equal('nfs01: id error nfs02 was not switched off by fencing');
    expect(fake.done).to.deep.equal([]);
  });

  it('reports no success if the hypervisor refuses', async () => {
    fake.hypervisor.reset = () => Promise.reject(new Error('the machine is locked'));
    expect(await ask('nfs01', 'reboot nfs02')).to.equal('nfs01: id error the machine is locked');
    expect(events.at(-1)).to.have.nested.property('event.outcome', 'failed');
    expect(events.at(-1)).to.not.have.property('result');
  });

  it('stays while both servers are off and a client runs', async () => {
    for (const node of ['nfs01', 'nfs02']) await switchOff(node);
    await eventually('several looks at the client', () => (fake.looks.get('sv01') ?? 0) > 3);
    fake.states.set('nfs01', 'running');
    await connected('nfs01');
    expect(await ask('nfs01', 'status nfs02')).to.equal('nfs01: id ok off');
  });
});
