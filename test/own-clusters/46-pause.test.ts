import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { example } from './files.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

describe('a pause of a twin with Corosync [long]', () => {
  after(() => lab('down', 'lost-locks', '--purge'));
  const pause = (seconds: number) =>
    runOnTwin('short-pause', example('lost-locks'), 'token=2700', `pause.seconds=${seconds}`);

  it('does no harm if it is as long as a tuning promises', async () => {
    expect(notPassed(await pause(2.4))).to.deep.equal([]);
  });

  it('gets the server declared dead at a length that a server with a stopped clock survives', async () => {
    expect(notPassed(await pause(4))).to.include('no-false-alarm');
  });
});
