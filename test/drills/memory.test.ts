import { expect } from 'chai';
import { execa } from 'execa';
import { postgresNeeds } from '../needs.ts';
import { labProgram } from './drill.ts';
import { inNetwork, ipv4Of, type Network } from './network.ts';
import { startPrimary } from './postgres.ts';

/** Returns the peak memory of lab itself, and that of all its programs on the client together, in KiB. */
async function peaksOf(network: Network, duration: string): Promise<{ lab: number; client: number }> {
  const peak =
    'data:text/javascript,process.on("exit",()=>console.error("peak",process.resourceUsage().maxRSS))';
  const [node = '', bin = ''] = labProgram;
  const args = ['measure', `postgres://app@${ipv4Of(1)}/app`, '--for', duration, '--out', duration];
  const [program, words, options] = network.onClient(node, '--import', peak, bin, ...args);
  const running = execa(program, words, { ...options, reject: false });
  const ofClient = `for status in $(grep -lE '^Name:\\s(perl|psql|lab measure)' /proc/[0-9]*/status); do
    grep VmHWM $status; done | awk '{ total += $2 } END { print total + 0 }'`;
  let client = 0;
  const timer = setInterval(() => {
    void network.sh(ofClient).then((kib) => (client = Math.max(client, Number(kib))));
  }, 30_000);
  const { stdout, stderr } = await running;
  clearInterval(timer);
  expect(stdout, stderr).to.contain('No data was lost');
  return { lab: Number(/^peak (\d+)$/m.exec(stderr)?.[1]), client };
}

describe('the memory of a drill [long]', function () {
  this.timeout(75 * 60_000);

  it('is no more than twice as much for an hour as for six minutes', () =>
    inNetwork(1, postgresNeeds, async (network) => {
      await startPrimary(network, { isLogged: false });
      // The first call in a checkout may compile lab.
      await network.sh(`${labProgram.map((word) => `'${word}'`).join(' ')} --version`);
      const short = await peaksOf(network, '6m');
      const long = await peaksOf(network, '1h');
      process.stdout.write(
        `      KiB in six minutes: ${JSON.stringify(short)}; in an hour: ${JSON.stringify(long)}\n`,
      );
      expect(long.lab).to.be.at.most(2 * short.lab);
      expect(long.client).to.be.within(1, 2 * short.client);
    }));
});
