import { expect } from 'chai';
import { nfsClientTerms } from '../../../../lab/software/nfs/timers.ts';

describe('what NFS clients add to a stall', () => {
  const state = { leaseSeconds: 90, graceSeconds: 90 };
  const terms = (away: number, options = 'hard', kept?: typeof state): string[] =>
    nfsClientTerms(away, { options, nfs4Times: kept }, 'node-lost').map(
      ({ name, seconds }) => `${name} ${Math.round(seconds * 10) / 10}`,
    );

  it('is the rest of timeo, or the time until TCP tries again: after 0.2 s and then twice as long each time', () => {
    expect(terms(42)).to.deep.equal(['timeout of the clients 18', 'refused connections 3']);
    expect(terms(42, 'hard,timeo=200')[0]).to.equal('back-off of the clients 17.9');
    expect(terms(52, 'hard,timeo=200')[0]).to.equal('back-off of the clients 52');
    expect(terms(20)).to.deep.equal(['timeout of the clients 40', 'refused connections 3']);
    expect(terms(20, 'hard,timeo=1000')[0]).to.equal('timeout of the clients 80');
    expect(terms(210, 'hard,timeo=1000')[0]).to.equal('back-off of the clients 120');
  });

  it('counts anew from when the client gives its connection up: timeo, once and for each retrans', () => {
    expect(terms(55, 'soft,timeo=20,retrans=3')[0]).to.equal('back-off of the clients 47');
    expect(terms(55, 'soft,timeo=20,retrans=0')[0]).to.equal('back-off of the clients 53');
    expect(terms(55, 'hard,timeo=250,retrans=1')[0]).to.equal('back-off of the clients 5');
  });

  it('has for NFSv4 the renewal of the lease, the grace period and another try', () => {
    expect(terms(10, 'hard,timeo=1000', state)).to.deep.equal([
      'timeout of the clients 50',
      'refused connections 3',
      'grace 37',
      'another try 15',
    ]);
    expect(terms(10, 'hard', { leaseSeconds: 10, graceSeconds: 10 })).to.deep.equal([
      'back-off of the clients 4.8',
      'refused connections 3',
      'grace 2.2',
      'another try 15',
    ]);
  });
});

describe('what NFS clients add to a planned move', () => {
  it('is a few retries, because the server closes its connections', () => {
    const terms = nfsClientTerms(60, { options: 'hard' }, 'planned');
    expect(terms.map(({ seconds }) => seconds)).to.deep.equal([10, 3]);
  });
});
