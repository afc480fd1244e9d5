import { expect } from 'chai';
import { predictWindow } from '../../../../lab/run/record/window-timing.ts';
import type { OpenedWindow } from '../../../../lab/run/stage/stage-windows.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';

function floorOf(window: object): number {
  const settings = resolveSettings(heartbeatSarge, { deadtime: 10, keepalive: 2, 'probe.intervalMs': 100 });
  const takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02' };
  return predictWindow({ takeover, ...window } as OpenedWindow, heartbeatSarge, settings).floorSeconds;
}

describe('the shortest stall of a window', () => {
  it('is the detection time, less one heartbeat and one write interval', () => {
    expect(floorOf({ cause: 'node-lost' })).to.equal(7.9);
    expect(floorOf({ cause: 'node-lost', servesOn: true })).to.equal(0);
  });

  it('is the length of the fault if the service stays', () => {
    expect(floorOf({ cause: 'none', outageMs: 5000 })).to.equal(4.9);
    expect(floorOf({ cause: 'none', outageMs: 5000, minOutageMs: 1000 })).to.equal(0.9);
    expect(floorOf({ cause: 'none', outageMs: 5000, outageEnds: 'service-started' })).to.equal(0);
  });
});
