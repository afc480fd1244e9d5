import { expect } from 'chai';
import { readKeepalived } from '../../../lab/own-cluster/formats/keepalived.ts';
import { readPcsConfig } from '../../../lab/own-cluster/formats/pcs-config.ts';
import { readPcsScript } from '../../../lab/own-cluster/formats/pcs.ts';
import { secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';

describe("the promotions in keepalived's script", () => {
  const conf = 'vrrp_instance a {\n notify_master /etc/keepalived/start.sh\n}\n';
  for (const [text, expected] of [
    ['drbdadm primary r0 || drbdadm primary --force r0', 'r0 forced'],
    ['if ! /sbin/drbdadm primary r1 r2 2>/dev/null; then exit 1; fi', 'r1, r2'],
    ['drbdadm primary r0 || die "drbdadm primary r0 failed"', 'r0'],
    ['drbdadm primary r0 || { echo "try drbdadm primary --force r0"; exit 1; }', 'r0'],
    ['logger "$(drbdadm primary r0 2>&1)"', 'r0'],
    ['take() {\n  drbdadm primary r0\n}\ntake', 'r0'],
    ['take() {\n  drbdadm primary r0\n}\nlogger master', ''],
    ['case $3 in\n  MASTER) drbdadm primary r0 ;;\nesac', 'r0'],
    ['drbdadm primary r0\nexit 0\ndrbdadm primary --force r0', 'r0'],
  ] as const)
    it(`are ${expected || 'none'} in: ${text.replaceAll('\n', '; ')}`, () => {
      const { instances } = readKeepalived({ file: 'keepalived.conf', kind: 'keepalived', text: conf }, [
        { file: 'start.sh', kind: 'verbatim', text },
      ]);
      const found = instances[0]?.resources.map(({ id, params }) =>
        valueOf(params, 'force') ? `${id} forced` : id,
      );
      expect(found?.join(', ')).to.equal(expected);
    });

  it('include those of a function that only a helper calls', () => {
    const { instances } = readKeepalived({ file: 'keepalived.conf', kind: 'keepalived', text: conf }, [
      {
        file: 'start.sh',
        kind: 'verbatim',
        text: 'take() {\n  drbdadm primary r0\n}\n. /etc/keepalived/run.sh',
      },
      { file: 'run.sh', kind: 'verbatim', text: 'take' },
    ]);
    expect(instances[0]?.resources.map(({ id }) => id)).to.deep.equal(['r0']);
  });
});

describe('a pcs command in a script', () => {
  for (const redirection of ['>/dev/null 2>&1', '>> setup.log 2> errors', '&>/dev/null'])
    it(`has the same arguments with ${redirection}`, () => {
      const text = `pcs resource meta a note="b > c" ${redirection}`;
      const [command] = readPcsScript({ file: 'setup.sh', kind: 'pcs', text }).commands;
      expect(command?.words).to.deep.equal(['resource', 'meta', 'a', 'note=b > c']);
    });
});

describe('a constraint in the output of pcs', () => {
  const read = (text: string) =>
    readPcsConfig({ file: 'pcs.txt', kind: 'pcs-config', text: `Cluster Name: a\n${text}` });

  for (const [attribute, isKnown] of [
    ['pingd', true],
    ['gateway_ping', true],
    ['#uname', true],
    ['shipping', false],
    ['rack', false],
  ] as const)
    it(`is ${isKnown ? 'complete' : 'incomplete'} if its rule tests ${attribute}`, () => {
      const { xml, skipped } = read(
        `Location Constraints:\n Resource: a\n  Constraint: b\n   Rule: score=-INFINITY\n    Expression: ${attribute} lt 1`,
      );
      expect(xml).to.include(`attribute="${attribute}"`);
      expect(skipped.map(({ at }) => at.line)).to.deep.equal(isKnown ? [] : [6]);
    });

  for (const [value, expected] of Object.entries({ yes: true, on: true, 1: true, no: false, off: false }))
    it(`has ${value} for ${expected}`, () => {
      const { xml } = read(
        `Ordering Constraints:\n Resource Sets:\n  set a b sequential=${value} require-all=${value} setoptions symmetrical=${value}`,
      );
      for (const name of ['sequential', 'require-all', 'symmetrical'])
        expect(xml).to.include(`${name}="${expected}"`);
    });
});

describe('a time of Pacemaker', () => {
  it('may be an ISO 8601 duration', () => {
    expect(['PT30S', 'P1DT1H1M', '2min', 'PT'].map(secondsOf)).to.deep.equal([30, 90_060, 120, NaN]);
  });
});
