import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import type { Hopeless } from '../../../../lab/stack/plans/plan.ts';
import { givenUp as byHeartbeat } from '../../../../provisioners/twin/heartbeat/manager.ts';
import { givenUp as byKeepalived } from '../../../../provisioners/twin/keepalived/manager.ts';
import type { Layout } from '../../../../provisioners/twin/layout/layout.ts';
import { givenUp as byPacemaker } from '../../../../provisioners/twin/pacemaker/manager.ts';
import { crmMonXml } from '../../../fixtures/crm-mon.ts';

const resource = (id: string, line: number) => ({
  id,
  type: id,
  agent: id,
  params: [],
  meta: [],
  operations: [],
  parents: [],
  at: { file: 'a.txt', line },
});
const [vip, server] = [resource('vip', 3), resource('nfsserver', 7)];
const layout = {
  address: vip,
  group: [server, vip],
  configuration: { haresources: [{ node: 'a', resources: [vip, server] }] },
  networks: { service: '192.0.2.100' },
  storage: { mounts: [] },
} as unknown as Layout;

const reasonOf = async (hopeless: Hopeless, seen: string, answer: string) =>
  (await hopeless({ seen, sameForMs: 0, ask: () => Promise.resolve(answer) }))?.reason;

describe('a twin is given up', () => {
  it('only at a sign of trouble, so that a healthy one gets no further command', async () => {
    const ask = () => Promise.reject(new Error('asked'));
    for (const hopeless of [byPacemaker(layout, false), byHeartbeat(layout, 'a'), byKeepalived(layout, 'a')])
      expect(await hopeless({ seen: 'Online: [ a b ]', sameForMs: 10_000, ask })).to.equal(undefined);
  });

  it('if Pacemaker is done with a resource that did not start, or finds it not configured', async () => {
    const reason = (status: string, retries = false) =>
      reasonOf(byPacemaker(layout, retries), 'Failed Resource Actions:', status);
    const idle = `nfs01: S_IDLE\n${crmMonXml}`;
    expect(await reason(idle)).to.equal('Pacemaker cannot start nfsserver (a.txt:7) on nfs02');
    expect(await reason(idle, true)).to.equal(undefined);
    expect(await reason(crmMonXml)).to.equal(undefined);
    expect(await reason(idle.replace('unclean="false"', 'unclean="true"'))).to.equal(undefined);
    expect(await reason(idle.replace('task="start"', 'task="monitor"'))).to.equal(undefined);
    const fatal = crmMonXml.replace('exitcode="1"', 'exitcode="6"').replace('task="start"', 'task="stop"');
    expect(await reason(fatal)).to.equal(undefined);
    expect(await reason(fatal.replace('nfsserver_start_0', 'vip_stop_0'))).to.include('vip (a.txt:3)');
  });

  it('if heartbeat does not try again, has failed twice, or rejects its file', async () => {
    const line = (second: number, text: string) =>
      `2035-01-01T00:00:${second}+00:00 a heartbeat[1]: ${text}\n`;
    const failure = (second: number) => line(second, 'CRIT: Giving up resources due to failure of nfsserver');
    const standby = (which: string) => line(40, `info: a wants to go standby [${which}]`);
    const reason = (log: string) => reasonOf(byHeartbeat(layout, 'a'), 'ResourceManager(default)', log);
    const expected = 'heartbeat cannot start nfsserver (a.txt:7) on a';
    expect(await reason(failure(10) + standby('foreign'))).to.equal(expected);
    expect(await reason(failure(10) + standby('local') + failure(55))).to.equal(expected);
    for (const after of [
      '',
      failure(11),
      standby('local'),
      line(11, 'Acquiring resource group: a') + standby('foreign'),
    ])
      expect(await reason(failure(10) + after), after).to.equal(undefined);
    expect(
      await reasonOf(byHeartbeat(layout, 'a'), 'ERROR: Heartbeat not started: configuration error.', ''),
    ).to.equal('heartbeat refuses to start on a');
  });

  it('if the scripts of keepalived have ended, and a unit has failed for good', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lab-keepalived-'));
    const programs = {
      ip: 'echo "$ADDRESS"',
      ps: 'echo "keepalived.service   keepalived"; echo "$PROCESS"',
      systemctl: 'case $1 in is-failed) exit "$IS_WELL" ;; list-jobs) echo "$JOB" ;; esac',
    };
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    const isOver = async (changes: Record<string, string>) => {
      const env = { PATH: `${folder}:/usr/bin:/bin`, ADDRESS: 'eth0', IS_WELL: '0', ...changes };
      const ask = (command: string) =>
        Promise.resolve(
          execFileSync('sh', ['-c', `${command} && echo yes; true`], { env, encoding: 'utf8' }) || undefined,
        );
      return (await byKeepalived(layout, 'a')({ seen: '', sameForMs: 20_000, ask })) !== undefined;
    };
    try {
      expect(await isOver({})).to.equal(true);
      for (const changes of [
        { ADDRESS: '' },
        { PROCESS: 'keepalived.service   sleep' },
        { JOB: '1 nginx' },
        { IS_WELL: '1' },
      ])
        expect(await isOver(changes), JSON.stringify(changes)).to.equal(false);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
