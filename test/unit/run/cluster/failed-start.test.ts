import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import type { Hopeless, PlanStep } from '../../../../lab/stack/plans/plan.ts';
import { labDirectory, withLock } from '../../../../lab/run/cluster/lab-folder.ts';
import { bringUp } from '../../../../lab/run/cluster/up.ts';
import { InfrastructureError } from '../../../../lab/util/errors.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { run, wait } from '../../../../provisioners/parts/guest/steps.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, type FakeShell } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack } from '../../../fakes/stack.ts';

/** What a server logged until Pacemaker found that exportfs lacks fsid. */
const noFsid = readFileSync(new URL('../../../fixtures/no-fsid-syslog.txt', import.meta.url), 'utf8');
const status = { status: 1, stdout: 'a line of crm_mon\n'.repeat(20) };
const serviceRuns = (hopeless?: Hopeless, timeoutMs = 20_000): PlanStep =>
  wait(['nfs01'], 'the service to run', 'look', { timeoutMs, ...(hopeless && { hopeless }) });

async function start(step: PlanStep, shell: FakeShell, before: PlanStep[] = []) {
  const fake = fakeLab(shell);
  const plan = {
    ...fakeStack().plan({}, {}),
    sections: [{ title: 'a', steps: [...before, step] }],
  };
  const { spec, remove } = fakeSpec(fake.lab, fakeStack({ plan: () => plan, logFiles: ['/var/log/syslog'] }));
  let files: ReadonlyMap<string, string> = new Map();
  const onFailedLogs = (kept: typeof files) => Promise.resolve(void (files = kept));
  const lines = await withLock(labDirectory(spec.home, spec.name), 'test', () =>
    bringUp(spec, silent, new AbortController().signal, { onFailedLogs }),
  ).then(
    () => [],
    async (error: unknown) => (await failureOf(Promise.reject(error as Error))).message.split('\n  '),
  );
  remove();
  return { lines, files, commands: fake.machine('nfs01').executed.map(({ command }) => command) };
}

const logging =
  (log: string, otherwise: object = status): FakeShell =>
  (node, command) =>
    command.includes('tail -c') ? { stdout: node === 'nfs01' ? log : '' } : otherwise;

describe('a cluster that does not start', () => {
  it('quotes the reason once, leaves out what every start logs, and keeps the status in a file', async () => {
    const hopeless = () => Promise.resolve({ reason: 'Pacemaker cannot start share', resource: 'share' });
    const { lines, files } = await start(
      serviceRuns(hopeless),
      logging(`2035-01-01T00:00:01+00:00 nfs1 other[1]: cannot do something else\n${noFsid}`),
    );
    expect(lines).to.deep.equal([
      'Pacemaker cannot start share',
      'nfs01 logged: exportfs(share): fsid: required parameter not set',
      'The full output is in last-status.txt, beside the logs.',
    ]);
    expect(files.get('last-status.txt')).to.equal(status.stdout);
  });

  it('leaves out the complaints of probes with Pacemaker 3 too', async () => {
    const quoted = async (log: string) =>
      (await start(serviceRuns(undefined, 20), logging(log))).lines.slice(1);
    expect(await quoted(noFsid.replaceAll(': not running', ': Not running'))).to.deep.equal(
      await quoted(noFsid),
    );
  });

  it('quotes the last errors of a unit that failed, and not its earlier complaints', async () => {
    const log = [
      "14.5+00:00 a sbd[725]:  warning: crm_get_msec: 'no' is not a valid time duration",
      '15.8+00:00 a sbd[732]:    error: log_assertion_as: Triggered fatal assertion',
      '19.8+00:00 a sbd[729]:    error: inquisitor_child: SBD: Not enough votes to proceed. Aborting start-up.',
      "19.9+00:00 a systemd[1]: sbd.service: Failed with result 'exit-code'.",
    ].map((line) => `2035-01-01T00:00:${line}\n`);
    expect((await start(serviceRuns(undefined, 20), logging(log.join('')))).lines.slice(1, -1)).to.deep.equal(
      [
        'nfs01 logged: sbd: inquisitor_child: SBD: Not enough votes to proceed. Aborting start-up.',
        "nfs01 logged: systemd: sbd.service: Failed with result 'exit-code'.",
      ],
    );
  });

  it('quotes the last lines of a unit that failed, even if they do not look like errors', async () => {
    const log = [
      '30.94+00:00 a corosync[781]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up',
      '30.95+00:00 a corosync[781]:   [MAIN  ] crypto_cipher requires crypto_hash with value other than none',
      '30.96+00:00 a corosync[781]:   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1417.',
      "30.97+00:00 a systemd[1]: corosync.service: Failed with result 'exit-code'.",
    ].map((line) => `2035-01-01T00:00:${line}\n`);
    const { lines } = await start(serviceRuns(undefined, 20), logging(log.join('')));
    expect(lines[1]).to.match(/^nfs01 logged: corosync: .*crypto_cipher requires crypto_hash/);
  });

  it('names no cause if the logs are those of a healthy start', async () => {
    const healthy = noFsid.slice(0, noFsid.lastIndexOf('\n', noFsid.indexOf('exportfs(share)')));
    expect((await start(serviceRuns(undefined, 20), logging(healthy))).lines.slice(0, 2)).to.deep.equal([
      'waited 0.02 s for the service to run on nfs01',
      'lab found no errors in the server logs from that time.',
    ]);
  });

  it('leaves out what was logged before the last command that succeeded', async () => {
    const log =
      '2035-01-01T00:00:05+00:00 a tgtd[1]: Failed to initialize RDMA\n2035-01-01T00:00:21+00:00 a nginx[2]: invalid port\n';
    const answers: Record<string, object> = {
      'sh -e -s': {},
      'date +%s%3N': { stdout: `${Date.parse('2035-01-01T00:00:20Z')}\n` },
    };
    const shell: FakeShell = (node, command, options) =>
      answers[command] ?? logging(log)(node, command, options);
    const { lines } = await start(serviceRuns(undefined, 20), shell, [run(['nfs01'], 'Load it', ['load'])]);
    expect(lines.slice(1, -1)).to.deep.equal(['nfs01 logged: nginx: invalid port']);
  });

  it('quotes a line once if the step has printed it too', async () => {
    const log = '2035-01-01T00:00:21+00:00 a nginx[2]: invalid port\n';
    const { lines } = await start(serviceRuns(undefined, 20), logging(log, { status: 1, stdout: log }));
    expect(lines.slice(1)).to.deep.equal(['nfs01 logged: nginx: invalid port']);
  });

  it('shows the short answer of a daemon that rejects its file, without secrets', async () => {
    const refused = { status: 1, stderr: 'line 4: auth_pass hunter2 is too short\n' };
    const { lines } = await start(run(['nfs01'], 'Start keepalived', ['start']), logging('', refused));
    expect(lines.slice(0, 2)).to.deep.equal([
      'the step "Start keepalived" failed on nfs01',
      'line 4: auth_pass replaced-by-lab is too short',
    ]);
  });

  it('quotes the logs also if a server is reset during a command', async () => {
    const { lines } = await start(run(['nfs01'], 'Load it', ['load']), (node, command, options) =>
      command === 'sh -e -s'
        ? Promise.reject(new InfrastructureError('the connection was lost'))
        : logging(noFsid)(node, command, options),
    );
    expect(lines.slice(1, 3)).to.deep.equal([
      'the connection was lost',
      'nfs01 logged: exportfs(share): fsid: required parameter not set',
    ]);
  });

  /** nfs01 is reset so often, and loses its log each time. Then the service runs. */
  const resetting = (times: number): FakeShell => {
    let boots = 0;
    return (node, command, { onOutput }) => {
      if (command.includes('uptime')) return { stdout: node === 'nfs01' && ++boots <= times ? '0.0' : '999' };
      if (command.includes('tail -n') && node === 'nfs01') onOutput?.('stdout', Buffer.from(`\n${noFsid}`));
      if (command === 'sh -s' && boots <= times) throw new InfrastructureError('the connection was lost');
      return {};
    };
  };

  it('gives up on servers that keep being reset, and has what they logged before', async () => {
    const { lines } = await start(serviceRuns(), resetting(9));
    expect(lines.slice(0, 3)).to.deep.equal([
      'the servers keep being reset',
      'nfs01 was reset 3 times.',
      'nfs01 logged: exportfs(share): fsid: required parameter not set',
    ]);
  });

  it('waits for a server that is reset once', async () => {
    expect((await start(serviceRuns(), resetting(1))).lines).to.deep.equal([]);
  });

  it('sends no further command to a cluster that only takes its time', async () => {
    let looks = 0;
    const step = serviceRuns(() => Promise.resolve(undefined));
    const { commands } = await start(step, (_, command) =>
      command === 'sh -s' && ++looks < 2 ? status : {},
    );
    // The inspection of the healthy cluster follows the snapshot, which begins with sync.
    expect(commands.slice(0, 3)).to.deep.equal(['sh -s', 'sh -s', 'sync']);
  });
});
