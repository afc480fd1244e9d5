import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { faultNamed, namedFaults } from '../../../lab/faults/parts/catalogue.ts';
import type { FaultSite } from '../../../lab/faults/parts/fault-site.ts';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { UsageError } from '../../../lab/util/errors.ts';
import { withEffectsOfName } from '../../../lab/store/migrations/older-effects.ts';
import { event } from '../../fakes/cluster-events.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { expectGolden } from '../../golden.ts';
import { inFolder, runLab } from '../cli/run-lab.ts';

const standing = { ttlMs: 1000 };

function placeOn(name: string, node = 'nfs01'): FaultSite {
  const stack = stacks.find((each) => each.name === name);
  if (stack === undefined) throw new Error(`no stack ${name}`);
  const settings = resolveSettings(stack, {});
  const targets = stack.faultTargets(settings);
  return { node, targets, topology: stack.topology(settings) };
}

/** The least that has to be said of a fault. */
const needed: Readonly<Record<string, (place: FaultSite) => Record<string, string>>> = {
  delay: () => ({ ms: '50' }),
  loss: () => ({ percent: '5' }),
  rate: () => ({ kbit: '64' }),
  'kill-daemon': ({ targets }) => ({ daemon: targets?.daemons[0]?.process ?? '' }),
  'clock-jump': () => ({ seconds: '-60' }),
};

describe('the faults that can be typed', () => {
  it('are all that there are', () => {
    const made = new Set(
      namedFaults.map(({ name, make }) => {
        const place = placeOn('heartbeat-sarge');
        return make(needed[name]?.(place) ?? {}, place, standing).name;
      }),
    );
    const files = readdirSync(new URL('../../../lab/faults/', import.meta.url))
      .filter((file) => file.endsWith('.ts'))
      .map((file) => file.replace(/\.ts$/, ''));
    // One file makes the three that only slow frames down or lose some.
    const names = files.flatMap((file) => (file === 'slow-link' ? ['delay', 'loss', 'rate'] : [file]));
    expect([...made].sort(), 'namedFaults in lab/faults/parts/catalogue.ts').to.deep.equal(names.sort());
  });

  it('state the effects that older records get for their names', () => {
    const place = placeOn('heartbeat-sarge');
    for (const { name, make } of namedFaults) {
      const { title, effects = {} } = make(needed[name]?.(place) ?? {}, place, standing);
      const injected = {
        ...event(1, 'nfs01', 'log', name, `${title} on nfs01`),
        kind: 'fault-injected' as const,
      };
      const value = effects.diskLatencyMs?.toString();
      const older = withEffectsOfName({ ...injected, value }).effects;
      // A fault that is newer than its effects has no entry.
      if (older !== undefined) expect(effects, name).to.deep.equal(older);
    }
  });

  it('inject and heal themselves inside a machine with the commands of their golden file', async () => {
    const place = placeOn('heartbeat-sarge');
    const sections: string[] = [];
    for (const { name, make } of namedFaults) {
      const fault = make(needed[name]?.(place) ?? {}, place, standing);
      if (fault.healsInside !== true) continue;
      const { lab, machine } = fakeLab(() => ({ stdout: '0' }));
      const signal = AbortSignal.timeout(20_000);
      const context = { lab, node: 'nfs01', consoleFromByte: 0, signal, tell: () => undefined };
      await fault.inject(context);
      await fault.heal(context);
      sections.push(`## ${name}`, ...machine('nfs01').executed.map(({ command }) => command));
    }
    expectGolden('plans/faults.txt', `${sections.join('\n\n')}\n`);
  });

  for (const { name } of stacks)
    it(`find what they take hold of on ${name}, and say what their options mean`, () => {
      const place = placeOn(name);
      for (const fault of namedFaults) {
        fault.make(needed[fault.name]?.(place) ?? {}, place, standing);
        for (const [option, meaning] of Object.entries(fault.options))
          expect(meaning, `${fault.name} ${option}`).not.to.equal('');
      }
    });

  const wrong: [string, Record<string, string>, string][] = [
    ['partition', { pear: 'nfs02' }, 'did you mean peer?'],
    ['partition', { peer: 'nfs03' }, "unknown node 'nfs03'"],
    ['partition', { peer: 'nfs01' }, 'cannot be its own peer'],
    ['partition', { network: 'lam' }, "unknown network of nfs01 'lam'"],
    ['partition', { direction: 'up' }, "unknown value 'up'"],
    ['link-cut', { nic: 'eth9' }, "unknown NIC of nfs01 'eth9'"],
    ['delay', {}, 'ms: '],
    ['delay', { ms: 'long' }, 'ms: must be a number'],
    ['loss', { percent: '101' }, 'percent: '],
    ['port-cut', { port: '80.5' }, 'port: must be a whole number'],
    ['kill-daemon', { daemon: 'corosync' }, "unknown daemon 'corosync'"],
    ['stop-service', { service: '$(reboot)' }, 'service: must consist of'],
  ];
  for (const [fault, given, message] of wrong)
    it(`refuse ${fault} with ${JSON.stringify(given)}`, () => {
      let error: unknown;
      try {
        faultNamed(fault).make(given, placeOn('heartbeat-sarge'), standing);
      } catch (thrown) {
        error = thrown;
      }
      expect(error).to.be.instanceOf(UsageError);
      expect(`${(error as UsageError).message}; ${String((error as UsageError).hint)}`).to.include(message);
    });

  it('are between the servers on each network that both are on, where no network is named', () => {
    const place = placeOn('heartbeat-lenny-vm');
    expect(place.topology.networks).to.have.length.above(1);
    const { title } = faultNamed('partition').make({ peer: 'nfs02', direction: 'in' }, place, standing);
    expect(title).to.equal('one-way partition from nfs02');
  });
});

describe('lab inject and lab heal', () => {
  const refused: [string, string[], string][] = [
    ['a fault that does not exist', ['inject', 'holt', 'nfs01'], 'did you mean halt?'],
    ['a cable that nobody moves', ['inject', 'flap', 'nfs01'], '--for 30'],
    [
      'a time that is none',
      ['inject', 'halt', 'nfs01', '--for', 'ever'],
      "--for: 'ever' is not a valid duration",
    ],
    ['a lab that is not there', ['inject', 'halt', 'nfs01'], 'there is no cluster'],
    ['nothing to heal', ['heal'], 'there is no cluster'],
  ];
  for (const [what, argv, message] of refused)
    it(`end with 64 for ${what}`, async () => {
      await inFolder(async (folder) => {
        const { code, stderr } = await runLab(folder, argv);
        expect(code).to.equal(64);
        expect(stderr).to.include(message);
      });
    });

  it('have their faults listed, with options, for people and as data', async () => {
    await inFolder(async (folder) => {
      const { stdout } = await runLab(folder, ['list', 'faults']);
      expect(stdout).to.include('kill-daemon').and.include('signal=');
      const data = JSON.parse((await runLab(folder, ['list', 'faults', '--json'])).stdout) as unknown[];
      expect(data).to.have.length(namedFaults.length);
    });
  });
});
