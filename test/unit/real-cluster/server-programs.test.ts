import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { followServer } from '../../../lab/real-cluster/servers/follow-server.ts';
import { monitorsOf, type WatchedService } from '../../../lab/real-cluster/servers/monitors.ts';
import {
  detectionMsOf,
  readServerFacts,
  withVrrpTimers,
} from '../../../lab/real-cluster/servers/server-facts.ts';
import { newServerLog } from '../../../lab/real-cluster/servers/server-log.ts';
import { serverMachine } from '../../../lab/real-cluster/servers/server-machine.ts';
import { startJournal, type Journal } from '../../../lab/run/observe/journal.ts';
import { measurementCaveats } from '../../../reports/run/measurement.ts';
import { serversWith, serviceAddress } from '../../fakes/real-servers.ts';
import { exampleMeasurement } from '../../fixtures/measurement.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeNetwork, noSignal, until } from './rig.ts';

/** A server whose /etc, and whose processes, DRBD and nfsd in /proc, are in a folder. */
function fakeServer(folder: string, files: Record<string, string>) {
  const network = fakeNetwork(folder, `sed -uE 's#/proc/(.0-9.|drbd|fs/nfsd)|/etc/#${folder}&#g'`);
  const write = (file: string, text: string) => {
    const path = join(folder, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  };
  for (const [file, text] of Object.entries(files)) write(file, text);
  network.install('journalctl', 'case $* in *--follow*) exec sleep 60 ;; esac; echo a line');
  network.install('uname', 'echo s1.example.org');
  const server = { name: 's1', destination: 's1' };
  const facts = async () =>
    withVrrpTimers(await readServerFacts(server, serverMachine(network.access, server), noSignal), [
      serviceAddress,
    ]);
  return { ...network, write, facts };
}

describe('the timers of a real server', function () {
  this.timeout(60_000);

  const web = (options: string) =>
    `vrrp_instance web {\n${options}\nvirtual_ipaddress {\n${serviceAddress}/24\n}\n}`;
  const mail = 'vrrp_instance mail {\nadvert_int 9\nvirtual_ipaddress {\n10.0.0.51\n}\n}\n';
  const ofKeepalived: [
    what: string,
    config: string,
    timers: Record<string, number>,
    detectionMs: number | null,
  ][] = [
    ['the default', web('! advert_int 5'), { advert_int: 1 }, 4000],
    ['a fraction, in a file from Windows', web('advert_int 0.5\r'), { advert_int: 0.5 }, 2500],
    ["those of the service's instance", mail + web('advert_int 2 # slow'), { advert_int: 2 }, 8000],
    ['none if any instance may have the service', `${mail}vrrp_instance b {\n}`, {}, null],
    ['down_timer_adverts', web('down_timer_adverts 10'), { advert_int: 1, down_timer_adverts: 10 }, 11_000],
    [
      'its global default',
      `global_defs {\nvrrp_down_timer_adverts 2\n}\n${web('')}`,
      { advert_int: 1, down_timer_adverts: 2 },
      3000,
    ],
    ['those of an included file', web('include "conf.d/*.conf"'), { advert_int: 7 }, 28_000],
    ['the value of a parameter', `$SECONDS=3\n${web('advert_int ${SECONDS}')}`, { advert_int: 3 }, 12_000],
    ['none if a parameter is not known', web('$TIMERS'), {}, null],
    [
      'those for this server',
      web('@s1 advert_int 2\n@s2 advert_int 3\n@^s1 advert_int 4'),
      { advert_int: 2 },
      8000,
    ],
    ['none if a brace is missing', 'vrrp_instance web {', {}, null],
    [
      'those of each script',
      'vrrp_script chk {\ninterval 4\nfall 3\n}',
      { 'chk.interval': 4, 'chk.timeout': 4, 'chk.fall': 3, 'chk.rise': 1 },
      null,
    ],
  ];
  for (const [what, config, timers, detectionMs] of ofKeepalived)
    it(`with keepalived are ${what}`, () =>
      inFolder(async (folder) => {
        const facts = await fakeServer(folder, {
          'proc/7/comm': 'keepalived\n',
          'etc/keepalived/keepalived.conf': config,
          'etc/keepalived/conf.d/timers.conf': 'advert_int 7',
        }).facts();
        expect([facts.timers, detectionMsOf(facts.timers)]).to.deep.equal([timers, detectionMs]);
      }));

  for (const options of ['-f FILE -i b', '-fFILE -ib', '--use-file=FILE --config-id b'])
    it(`come from the file with which keepalived runs: ${options}`, () =>
      inFolder(async (folder) => {
        const words = `keepalived -n ${options}`
          .split(' ')
          .map((word) => word.replace('FILE', join(folder, 'own.conf')));
        const server = fakeServer(folder, {
          'proc/7/comm': 'keepalived\n',
          'proc/7/cmdline': `${words.join('\0')}\0`,
          'etc/keepalived/keepalived.conf': web('advert_int 5'),
          'own.conf': web('@b advert_int 2'),
        });
        expect((await server.facts()).timers).to.deep.equal({ advert_int: 2 });
      }));

  it('with drbd-reactor are those of DRBD', () =>
    inFolder(async (folder) => {
      const server = fakeServer(folder, { 'proc/7/comm': 'drbd-reactor\n' });
      server.install(
        'drbdsetup',
        String.raw`printf '  ping-int   \t3; # seconds\n  ping-timeout \t5; # 1/10 seconds, default\n'`,
      );
      const { timers } = await server.facts();
      expect([timers, detectionMsOf(timers)]).to.deep.equal([
        { 'drbd.ping-int': 3, 'drbd.ping-timeout': 5 },
        6500,
      ]);
    }));

  it('with Corosync alone are its own', () =>
    inFolder(async (folder) => {
      const server = fakeServer(folder, { 'proc/7/comm': 'corosync\n' });
      server.install(
        'corosync-cmapctl',
        'case $2 in *token) n=1000 ;; *id) n=4 ;; *) n=1200 ;; esac; echo "$2 (u32) = $n"',
      );
      expect(await server.facts()).to.deep.include({ timers: { token: 1000, consensus: 1200 }, nodeId: '4' });
    }));

  it('with SBD include the msgwait of its first disk', () =>
    inFolder(async (folder) => {
      const server = fakeServer(folder, {
        'proc/7/comm': 'pacemakerd\n',
        'proc/8/comm': 'sbd\n',
        'etc/sysconfig/sbd': '#SBD_DEVICE=""\nSBD_DEVICE="/dev/a;/dev/b"\n',
      });
      for (const program of ['corosync-cmapctl', 'crm_node']) server.install(program, 'exit 1');
      server.install('sbd', '[ "$*" = "-d /dev/a dump" ] && echo "Timeout (msgwait)  : 20"');
      expect((await server.facts()).timers).to.deep.equal({ 'sbd.msgwait': 20 });
    }));
});

describe('the monitors of a real server', function () {
  this.timeout(60_000);

  async function following(
    { access }: ReturnType<typeof fakeServer>,
    service: Partial<WatchedService>,
    test: (journal: Journal) => Promise<void>,
  ) {
    const facts = serversWith()[0] ?? expect.fail('no server');
    const monitors = monitorsOf(facts, { addresses: [], hasNfs4: false, drbdVersion: undefined, ...service });
    const journal = startJournal();
    const options = { access, journal, log: newServerLog(), monitors, readEntry: () => [] };
    const followed = await followServer(facts, options, noSignal);
    await test(journal).finally(() => followed.stop());
  }

  it('see the end of a grace period without Perl', () =>
    inFolder(async (folder) => {
      const server = fakeServer(folder, {
        'proc/fs/nfsd/threads': '8\n',
        'proc/fs/nfsd/v4_end_grace': 'Y\n',
      });
      server.install('perl', 'exit 127');
      await following(server, { hasNfs4: true }, async (journal) => {
        // The monitor takes the first state that it reads for granted, so the state changes until it reports.
        let changes = 0;
        await until('a grace period', () => {
          if (journal.events.some(({ kind }) => kind === 'grace-ended')) return true;
          server.write('proc/fs/nfsd/v4_end_grace', (changes += 1) % 20 < 10 ? 'N\n' : 'Y\n');
          return false;
        });
        expect(journal.events.filter(({ kind }) => !kind.startsWith('grace-'))).to.deep.equal([]);
      });
    }));

  it('say so if they cannot run', () =>
    inFolder(async (folder) => {
      const server = fakeServer(folder, { 'proc/drbd': '', 'proc/fs/nfsd/threads': '8\n' });
      server.install('journalctl', 'echo "Failed to get inotify" >&2; exit 1');
      server.install('ip', 'echo "Option -ts is unknown" >&2; exit 255');
      server.install('drbdsetup', 'echo "invalid command" >&2; exit 20');
      const service = { addresses: [serviceAddress], hasNfs4: true, drbdVersion: '8.3.16' };
      await following(server, service, async (journal) => {
        await until(
          'four complaints',
          () => journal.events.filter(({ kind }) => kind === 'monitor-broken').length === 4,
        );
        expect(
          measurementCaveats({ measurement: exampleMeasurement(), events: journal.events }),
        ).to.include.members([
          'lab could not follow the journal on s1 (Failed to get inotify), so events may be missing.',
          'lab could not follow the addresses on s1 (Option -ts is unknown), so events may be missing.',
          'lab could not follow DRBD on s1 (invalid command), so events may be missing.',
          'lab could not follow the grace period of NFS on s1 (this kernel has no v4_end_grace), so events may be missing.',
        ]);
      });
    }));
});
