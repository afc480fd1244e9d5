import { expect } from 'chai';
import { blocks, type Packet } from '../../../../lab/explain/evidence/firewall.ts';

const request: Packet = {
  direction: 'input',
  protocols: ['tcp', '6'],
  sources: ['192.0.2.70'],
  destinations: ['192.0.2.50'],
  destinationPorts: [2049],
};

describe('a firewall rule', () => {
  const verdicts = {
    'input: drop': true,
    'prerouting: tcp dport { 111, 2049 } drop': true,
    'input: tcp dport 2000-2049 reject with icmp port-unreachable': true,
    'input: ip saddr 192.0.2.64/26 meta l4proto tcp drop': true,
    'input: ip saddr 192.0.2.0/26 drop': false,
    'input: tcp dport 2050-3000 drop': false,
    'input: tcp dport != 2049 drop': false,
    'input: tcp sport 2049 drop': false,
    'input: tcp dport 2049 limit rate over 10/second drop': false,
    'input: ip saddr @banned drop': false,
    'input: iifname "eth1" drop': false,
    'input: tcp dport 2049 accept comment "do not drop this"': false,
    'output: tcp dport 2049 drop': false,
    'forward: drop': false,
    'chain input: drop': false,
  };
  for (const [rule, verdict] of Object.entries(verdicts))
    it(`${verdict ? 'blocks' : 'is not known to block'} a request: ${rule}`, () => {
      expect(blocks(rule, request)).to.equal(verdict);
    });

  it('does not count if an earlier rule may let the packet pass', () => {
    const earlier = [
      'input: ip saddr @trusted accept',
      'input: jump services',
      'input: udp dport 53 accept',
      'output: accept',
    ];
    expect(earlier.map((each) => blocks('input: drop', request, [each, 'input: drop']))).to.deep.equal([
      false,
      false,
      true,
      true,
    ]);
  });

  it('counts before a later rule, whereas a policy does not', () => {
    const first = ['input: drop', 'input: policy drop'];
    expect(first.map((each) => blocks(each, request, [each, 'input: tcp dport 2049 accept']))).to.deep.equal([
      true,
      false,
    ]);
  });
});
