import { expect } from 'chai';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../../lab/util/errors.ts';
import type { Topology } from '../../../lab/machines/topology.ts';
import { machineName } from '../../../lab/vagrantfile/names.ts';
import type { VagrantfileRequest } from '../../../lab/vagrantfile/request.ts';
import { vagrantFolder } from '../../../Vagrantfile.ts';
import {
  everythingRequest,
  goldenRequests,
  standaloneFiles,
  vagrantProviders,
} from '../../fixtures/vagrant-labs.ts';
import { hostile } from './hostile.ts';
import { readRuby } from './read-ruby.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';

/** Without the Ruby files beside it, which are the same for every request. */
const vagrantfile = (request: VagrantfileRequest) => vagrantFolder(request)[0]?.text ?? '';

const golden = fileURLToPath(new URL('../../golden/vagrantfiles/', import.meta.url));

describe('the golden Vagrantfiles', () => {
  for (const { file, request } of goldenRequests())
    it(`${file} is what the generator writes (LAB_UPDATE_GOLDEN=1 writes it anew)`, () => {
      const text = vagrantfile(request);
      if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(`${golden}${file}`, text);
      expect(text).to.equal(readFileSync(`${golden}${file}`, 'utf8'));
      expect(vagrantfile(request)).to.equal(text);
    });
});

type Change = (request: VagrantfileRequest, text: string) => VagrantfileRequest;

function changedTopology(
  request: VagrantfileRequest,
  change: (topology: Topology) => void,
): VagrantfileRequest {
  const topology = structuredClone(request.topology);
  change(topology);
  return { ...request, topology };
}

function firstOf<T>(list: readonly T[] | undefined): T {
  const [first] = list ?? [];
  if (first === undefined) throw new Error('the topology that has everything lacks something');
  return first;
}

/** Each puts a text into a request that has to be in the file as it is. */
const literal: readonly Change[] = [
  // an SSH algorithm
  (request, text) => ({
    ...request,
    platform: { ...request.platform, ssh: { kex: [text], serverHostKey: [text], cipher: [text] } },
  }),
  // the name of a node
  (request, text) =>
    changedTopology(request, ({ nodes, serialLines }) => {
      const last = nodes[2];
      if (last === undefined) throw new Error('there is no third node');
      last.name = text;
      firstOf(serialLines).between[0] = text;
    }),
  // the name of the box
  (request, text) => ({ ...request, box: { ...request.box, name: text } }),
  // the version of the box
  (request, text) => ({ ...request, box: { ...request.box, version: text } }),
  // the address of the box
  (request, text) => ({ ...request, box: { ...request.box, url: text } }),
  // the checksum of the box
  (request, text) => ({
    ...request,
    box: { ...request.box, checksum: { type: 'md5', value: text } },
  }),
];

/** Each puts a text into a request of which the file may hold less, such as a name or a comment. */
const reduced: readonly Change[] = [
  // the name of the lab
  (request, text) => ({ ...request, lab: text }),
  // the title of the platform
  (request, text) => ({ ...request, platform: { ...request.platform, title: text } }),
  // the name of a network
  (request, text) =>
    changedTopology(request, ({ networks, nodes }) => {
      firstOf(networks).name = text;
      for (const node of nodes) for (const nic of node.nics) if (nic.network === 'lan') nic.network = text;
    }),
  // the purpose of a network
  (request, text) =>
    changedTopology(request, ({ networks }) => {
      firstOf(networks).purpose = text;
    }),
  // the range of a network
  (request, text) =>
    changedTopology(request, ({ networks }) => {
      firstOf(networks).cidr = text;
    }),
  // the address of a NIC
  (request, text) =>
    changedTopology(request, ({ nodes }) => {
      firstOf(firstOf(nodes).nics).address = text;
    }),
  // the address of the service
  (request, text) =>
    changedTopology(request, ({ serviceAddresses }) => {
      firstOf(serviceAddresses).address = text;
    }),
  // the name of a disk
  (request, text) =>
    changedTopology(request, ({ nodes }) => {
      firstOf(nodes[1]?.disks).name = text;
    }),
  // the folder of the consoles
  (request, text) => ({
    ...request,
    options: { ...request.options, consoleDirectory: `/x${text}` },
  }),
];

/** SSH ports are derived from the names. */
const withoutPorts = (code: string): string => code.replaceAll(/host: \d+/g, '');

describe('two labs on VirtualBox', () => {
  it('ask for different SSH ports', () => {
    const texts = ['a', 'b'].map((lab) => vagrantfile({ ...everythingRequest('virtualbox'), lab }));
    expect(new Set(texts.join('').match(/id: "ssh", guest: 22, host: \d+/g)).size).to.equal(6);
  });
});

for (const provider of vagrantProviders)
  describe(`a Vagrantfile for ${provider}`, () => {
    const request = everythingRequest(provider);

    const read = (changes: readonly Change[], text: string) =>
      readRuby(vagrantfile(changes.reduce((changed, change) => change(changed, text), request)));
    const harmless = read([...literal, ...reduced], 'harmless');

    for (const text of hostile)
      it(`is the same code with ${JSON.stringify(text)} in every place`, () => {
        expect(withoutPorts(read([...literal, ...reduced], text).code)).to.equal(withoutPorts(harmless.code));
        const { texts } = read(literal, text);
        expect(texts.filter((each) => each.includes(text))).to.have.length.of.at.least(literal.length);
      });

    it('takes NICs in the order of their names', () => {
      const { texts } = readRuby(vagrantfile(request));
      expect(texts.indexOf('10.20.0.21')).to.be.below(texts.indexOf('172.16.5.1'));
    });

    it('refuses a NIC that no guest would number so', () => {
      const gap = changedTopology(request, ({ nodes }) => {
        firstOf(firstOf(nodes).nics).name = 'eth2';
      });
      expect(() => vagrantfile(gap)).to.throw(UsageError, 'sv01 has a NIC eth2, but no eth1');
    });

    it('gives two labs of one stack other machines and other wires', () => {
      const [one, other] = ['one', 'other'].map((lab) => readRuby(vagrantfile({ ...request, lab })).texts);
      const ofLab = (texts: readonly string[] | undefined): string[] =>
        (texts ?? []).filter((text) => /-(lan|crossover|bonded)$/.test(text));
      expect(ofLab(one)).to.have.length.greaterThan(3);
      expect(ofLab(one).filter((text) => ofLab(other).includes(text))).to.deep.equal([]);
    });

    it('has no console log or management network by default', () => {
      const { options: _options, ...plain } = request;
      const text = vagrantfile(plain);
      for (const word of ['console.log', 'provision', 'trigger', 'management', 'NO_PARALLEL'])
        expect(text).to.not.contain(word);
      expect(text).to.contain('config.vm.boot_timeout = 600');
    });
  });

describe('a standalone Vagrantfile', () => {
  for (const provider of vagrantProviders)
    it(`for ${provider} is the golden one`, () => {
      const file = `${golden}heartbeat-sarge-current-${provider}-standalone.rb`;
      const text = standaloneFiles(heartbeatSarge, 'current', provider)[0]?.text ?? '';
      if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(file, text);
      expect(text).to.equal(readFileSync(file, 'utf8'));
    });
});

describe('the name of a machine', () => {
  it('begins with that of its lab', () => {
    expect(machineName('heartbeat-sarge', 'nfs01')).to.equal('heartbeat-sarge-nfs01');
  });

  it('holds only what libvirt domains may be called', () => {
    expect(machineName("x' y/../z", '<b>')).to.equal('xy..z-b');
  });
});

describe('the reader of Ruby in these tests', () => {
  for (const source of [
    'x = "#{system}"',
    'x = "a',
    "x = 'a'",
    'x = `ls`',
    'x = %w[a]',
    'x = "\\q"',
    "f <<~'A'\n  x\n",
  ])
    it(`refuses ${JSON.stringify(source)}`, () => {
      expect(() => readRuby(source)).to.throw(Error);
    });

  it('sees code that stands beside a text', () => {
    expect(readRuby('name = "a"; system("b") # c').code).to.equal('name = S; system(S) ');
  });
});
