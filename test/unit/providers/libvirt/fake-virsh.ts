import { setImmediate } from 'node:timers/promises';
import { InfrastructureError } from '../../../../lab/util/errors.ts';
import type { MachineId } from '../../../../lab/providers/vagrant/hypervisor.ts';

interface FakeDomain {
  state: string;
  /** Cables of the NICs of the topology, now and at the next start: `up` or `down`. */
  live: string[];
  config: string[];
  /** The memory is in a file, as after `virsh managedsave`. */
  isSaved?: boolean;
  /** Cables by the name of the snapshot. */
  snapshots: Map<string, string[]>;
}

const queries = ['domstate', 'dominfo', 'dumpxml', 'snapshot-list', 'version'];

/**
 * Answers virsh commands from memory, in the words of virsh 9.0.0. Each domain has eth2 and eth1 of its node,
 * in this order.
 */
export class FakeVirsh {
  readonly domains = new Map(
    ['nfs01', 'nfs02'].map((id): [string, FakeDomain] => [
      id,
      { state: 'running', live: ['up', 'up'], config: ['up', 'up'], snapshots: new Map() },
    ]),
  );
  readonly machines = [...this.domains.keys()].map((id): MachineId => ({
    id,
    node: {
      name: id,
      role: 'server',
      memoryMib: 256,
      cpus: 1,
      nics: [
        { name: 'eth2', network: 'crossover' },
        { name: 'eth1', network: 'lan', address: '192.168.33.21/24' },
      ],
    },
  }));
  /** Commands that change something, in order. */
  done: string[] = [];
  /** Errors by the beginning of the command that fails with them. */
  readonly refusals = new Map<string, Error | string>();
  /** Called before each command. */
  before: (command: string) => unknown = () => undefined;

  domain(id: string): FakeDomain {
    const found = this.domains.get(id);
    if (found === undefined) throw new InfrastructureError(`failed to get domain '${id}'`);
    return found;
  }

  readonly run = async (args: readonly string[]): Promise<string> => {
    const command = args.join(' ');
    if (!queries.includes(args[0] ?? '')) this.done.push(command);
    await setImmediate();
    await this.before(command);
    const refusal = [...this.refusals].find(([start]) => command.startsWith(start))?.[1];
    if (refusal instanceof Error) throw refusal;
    if (refusal !== undefined) throw new InfrastructureError(`virsh ${command}: ${refusal}`);
    return this.#answer(args);
  };

  #answer([verb = '', id = '', ...words]: readonly string[]): string {
    if (verb === 'version') return 'Using library: libvirt 9.0.0\nRunning hypervisor: QEMU 7.2.22';
    const domain = this.domain(id);
    const isOff = domain.state === 'shut off';
    const [option, name = ''] = words;
    switch (verb) {
      case 'domstate':
        return `${domain.state}\n`;
      case 'destroy':
        if (isOff) throw new InfrastructureError('domain is not running');
        domain.state = 'shut off';
        return '';
      case 'start':
        if (!isOff) throw new InfrastructureError('Domain is already active');
        domain.state = option === '--paused' ? 'paused' : 'running';
        Object.assign(domain, { live: [...domain.config], isSaved: false });
        return '';
      case 'dominfo':
        return `Managed save:   ${domain.isSaved === true ? 'yes' : 'no'}\n`;
      case 'managedsave':
        Object.assign(domain, { state: 'shut off', isSaved: true });
        return '';
      case 'managedsave-remove':
        domain.isSaved = false;
        return '';
      case 'suspend':
      case 'resume':
        if (domain.state !== (verb === 'suspend' ? 'running' : 'paused'))
          throw new InfrastructureError('domain is not running');
        domain.state = verb === 'suspend' ? 'paused' : 'running';
        return '';
      case 'dumpxml':
        return definition(id, isOff ? domain.config : domain.live);
      case 'domif-setlink':
        domain[words[2] === '--config' ? 'config' : 'live'][Number(option?.at(-1)) - 1] = name;
        return '';
      case 'snapshot-create-as':
        domain.snapshots.set(name, [...domain.live]);
        return '';
      case 'snapshot-list':
        return [...domain.snapshots.keys()].map((each) => ` ${each}`).join('\n');
    }
    const cables = domain.snapshots.get(name);
    if (cables === undefined)
      throw new InfrastructureError(`no domain snapshot with matching name '${name}'`);
    if (verb === 'snapshot-delete') domain.snapshots.delete(name);
    else if (verb === 'snapshot-revert') Object.assign(domain, { state: 'paused', live: [...cables] });
    else throw new InfrastructureError(`unknown command: '${verb}'`);
    return '';
  }
}

/** The first interface belongs to Vagrant. */
function definition(id: string, cables: readonly string[]): string {
  const interfaces = ['up', ...cables].map(
    (cable, n) =>
      `<interface type='network'><mac address='52:54:00:00:00:0${n}'/>` +
      `${cable === 'up' ? '' : `<link state='${cable}'/>`}</interface>`,
  );
  return `<domain type='qemu'><name>lab_${id}</name><devices>${interfaces.join('')}</devices></domain>`;
}
