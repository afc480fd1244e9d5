import { expect } from 'chai';
import { withAccepted } from '../../../lab/own-cluster/audit/accept.ts';
import { finding } from '../../../lab/own-cluster/audit/finding.ts';

const at = { file: 'start.sh', line: 5 };
const words = { message: '', consequence: '', remedy: '' };
const entry = { id: 'no-fencing', reason: 'known', at } as const;

describe('an accepted finding', () => {
  const findings = [
    finding('no-fencing', 'serious', at, words),
    finding('stale-takeover', 'serious', at, { ...words, followsFrom: 'no-fencing' }),
    finding('stale-takeover', 'serious', at, words),
  ];

  it('covers only the findings that follow from it', () => {
    const reasons = withAccepted(findings, [entry]).map(({ accepted }) => accepted);
    expect(reasons).to.deep.equal(['known', 'known', undefined]);
  });

  it('covers nothing if its entry is for another line', () => {
    expect(withAccepted(findings, [{ ...entry, line: 6 }]).filter(({ accepted }) => accepted)).to.deep.equal(
      [],
    );
  });
});
