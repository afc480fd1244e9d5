import { expect } from 'chai';
import { detectionFor, longestPauseSeconds, shortOfPause } from '../../../../lab/campaigns/tune/detection.ts';
import { detectionRulesOf } from '../../../../lab/cli/tune/detection-rules.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { timersOfInstance } from '../../../../provisioners/twin/keepalived/instance-timers.ts';
import { edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { clusterOf, plannedTwin } from '../../provisioners/twin/planned-twin.ts';

describe('the pause that a tuning promises', function () {
  const tools = storedTools(this, 'tune-detection');
  const twinOf = async (files: Files, set: Settings = {}) => {
    const { stack, settings, cluster: own } = await plannedTwin(tools, files, set);
    const cluster = { stack, settings };
    const rules = detectionRulesOf(own);
    return {
      seconds: longestPauseSeconds(cluster),
      detectionMs: stack.manager(settings).detectionMs,
      changeFor: (rideOutSeconds: number) => detectionFor(cluster, rideOutSeconds, rules),
      shortOf: (rideOutSeconds: number) => shortOfPause(cluster, rideOutSeconds, rules),
    };
  };
  const withTotem = (name: string, lines: string): Files =>
    edited(
      filesOf(name),
      'corosync.conf',
      /^totem \{[^}]*\}/m,
      `totem {\nversion: 2\ncluster_name: a\n${lines}\n}`,
    );

  describe('with Corosync', () => {
    it('needs a longer token than the default for 4 s', async () => {
      const twin = await twinOf(filesOf('lost-locks'));
      expect([twin.seconds, twin.changeFor(4)?.set]).to.deep.equal([2.7, ['token=4050']]);
    });

    for (const [coefficient, set] of [
      ['', ['token=1700', 'consensus=2820']],
      ['token_coefficient: 1000', ['token=1350', 'consensus=2820']],
      ['token_coefficient: 0', ['token=2350', 'consensus=2820']],
    ] as const)
      it(`gives three nodes a consensus of 1.2 times their real token, with '${coefficient}'`, async () => {
        const twin = await twinOf(withTotem('three-nodes', `token: 5000\nconsensus: 7000\n${coefficient}`));
        expect(twin.changeFor(2)?.set).to.deep.equal(set);
      });

    it('says that a longer token with a much shorter consensus gives up pauses', async () => {
      const twin = await twinOf(withTotem('lost-locks', 'token: 1000\nconsensus: 10000'));
      expect(twin.changeFor(3)).to.deep.include({
        set: ['token=3200', 'consensus=3840'],
        risk: 'pauses of 3 to 9.1 s can now cause a failover',
      });
    });

    it("counts knet's own pings", async () => {
      const link = 'interface {\nlinknumber: 1\nknet_ping_interval: 1500\nknet_ping_timeout: 3000\n}';
      expect((await twinOf(withTotem('lost-locks', `token: 3000\n${link}`))).seconds).to.equal(0.5);
    });

    it('ends where a monitor that is under way would time out', async () => {
      const twin = await twinOf(filesOf('lost-locks'), { token: 30_000, 'op_defaults.timeout': 20 });
      expect([twin.seconds, twin.changeFor(25)]).to.deep.equal([19, undefined]);
      expect(twin.shortOf(25)).to.match(/The monitor of \S+ times out after 20 s/);
    });
  });

  describe('with SBD', () => {
    const withDelay = (value: string): Promise<Awaited<ReturnType<typeof twinOf>>> =>
      twinOf(edited(filesOf('sbd'), 'etc/default/sbd', /$/, `SBD_DELAY_START=${value}\n`));

    it('ends where the watchdog would reset the server', async () => {
      const twin = await twinOf(filesOf('sbd'), { token: 10_000 });
      expect([twin.seconds, twin.shortOf(3.8)]).to.deep.equal([3.8, undefined]);
      expect(twin.shortOf(4)).to.include("SBD's watchdog timeout is too short for that");
    });

    for (const [value, seconds] of [
      ['17', 17],
      ['yes', 10],
      ['1', 10],
    ] as const)
      it(`gets no token that outlasts SBD_DELAY_START=${value}`, async () => {
        const twin = await withDelay(value);
        expect(twin.changeFor(3.5)).to.equal(undefined);
        expect(twin.shortOf(3.5)).to.include(
          `up to 18 s, but SBD_DELAY_START (etc/default/sbd:8) lets it back in after ${seconds} s`,
        );
      });

    it('gets a longer token if the delay suffices or is off, and a shorter one in any case', async () => {
      expect((await withDelay('19')).changeFor(3.5)?.set).to.deep.equal(['token=3600']);
      expect((await withDelay('no')).changeFor(3.5)?.risk).to.include('may be back before it is fenced');
      expect((await withDelay('yes')).changeFor(2)?.set).to.deep.equal(['token=2350']);
    });
  });

  describe('with heartbeat', () => {
    for (const [deadtime, keepalive, seconds] of [
      [10, 1, 7.8],
      [10, 2, 5.8],
      [5, 2, 1.8],
    ] as const)
      it(`is ${seconds} s for deadtime ${deadtime} and keepalive ${keepalive}, because the paused server waits too`, async () => {
        const twin = await twinOf(filesOf('heartbeat-nfs'), { deadtime, keepalive, warntime: 0 });
        expect(twin.seconds).to.equal(seconds);
      });
  });

  describe('with keepalived', () => {
    const conf = filesOf('keepalived')['keepalived.conf'] ?? '';
    const twinWith = (text: string) =>
      twinOf({
        ...filesOf('keepalived'),
        'keepalived.conf': text,
        'lab.yaml': 'twin: { address: 192.0.2.100 }\n',
      });
    const router = (option: string): string =>
      `vrrp_instance router {\ninterface eth0\nvirtual_router_id 77\n${option}\nvirtual_ipaddress {\n192.0.2.1/24\n}\n}\n`;
    const withOption = (option: string): string => conf.replace('advert_int 1', `$&\n${option}`);
    const withGlobal = (text: string, option: string): string =>
      text.replace('global_defs {', `$&\n${option}`);

    for (const [what, text, seconds] of [
      ['by default', conf, 1.8],
      ['with down_timer_adverts', withOption('down_timer_adverts 2'), 0.8],
      ['with vrrp_down_timer_adverts', withGlobal(conf, 'vrrp_down_timer_adverts 10'), 8.8],
    ] as const)
      it(`is ${seconds} s ${what}`, async () => {
        expect((await twinWith(text)).seconds).to.equal(seconds);
      });

    for (const [place, text] of [
      ['first', router('advert_int 10') + conf],
      ['last', conf + router('advert_int 10')],
    ] as const)
      it(`is that of the quickest instance, and leaves a slower one alone that comes ${place}`, async () => {
        const twin = await twinWith(text);
        expect([twin.seconds, twin.detectionMs, twin.changeFor(5)]).to.deep.equal([1.8, 4000, undefined]);
        expect(twin.shortOf(5)).to.include('The VRRP instances differ in advert_int');
      });

    it('ignores down_timer_adverts in strict mode, as keepalived does', async () => {
      const text = withGlobal(withOption('down_timer_adverts 10'), 'vrrp_strict');
      const [files] = (await clusterOf(tools, { 'keepalived.conf': text })).configurations;
      const timers = files.keepalived?.instances.map((each) => timersOfInstance(files, each));
      expect(timers).to.deep.equal([{ advert_int: 1, down_timer_adverts: 3 }]);
    });

    it('counts an untested instance with the default interval', async () => {
      const twin = await twinWith(conf.replace('advert_int 1', 'advert_int 5') + router(''));
      expect([twin.seconds, twin.changeFor(1)]).to.deep.equal([1.8, undefined]);
    });

    it('names all instances if they change together', async () => {
      const change = (await twinWith(conf + router('advert_int 1'))).changeFor(5);
      expect(change?.set).to.deep.equal(['advert_int=3']);
      expect(change?.risk).to.include('it changes all instances (web, router)');
    });

    it('ends where one timeout fails a check', async () => {
      const withCheck = (fall: number): string =>
        `vrrp_script alive {\nscript "/bin/true"\nfall ${fall}\n}\n${withOption('track_script {\nalive\n}')}`;
      expect((await twinWith(withCheck(1))).shortOf(1))
        .to.include('only 0.8 s')
        .and.include('vrrp_script alive');
      expect((await twinWith(withCheck(2))).seconds).to.equal(1.8);
    });
  });
});
