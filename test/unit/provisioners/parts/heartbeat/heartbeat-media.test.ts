import { expect } from 'chai';
import { resolveSettings } from '../../../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../../../provisioners/heartbeat-sarge.ts';
import { serialLineTimers } from '../../../../../provisioners/parts/heartbeat/heartbeat-media.ts';

const withLine = { 'heartbeat.media': 'eth+serial' };

describe('a serial line for heartbeat', () => {
  it('delays detection by the way of one heartbeat, and only where there is one', () => {
    const terms = (overrides: Record<string, string>): unknown =>
      serialLineTimers(resolveSettings(heartbeatSarge, overrides), 9600).map(
        (term) => `${term.name} ${term.mostSeconds.toFixed(3)}`,
      );
    expect(terms(withLine)).to.deep.equal(['serial line 0.208']);
    expect(terms({})).to.deep.equal([]);
  });
});
