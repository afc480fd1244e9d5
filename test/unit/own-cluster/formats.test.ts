import { expect } from 'chai';
import { readPcsConfig } from '../../../lab/own-cluster/formats/pcs/config.ts';
import { readPcsScript } from '../../../lab/own-cluster/formats/pcs/read.ts';
import { secondsOf } from '../../../lab/own-cluster/source.ts';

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
