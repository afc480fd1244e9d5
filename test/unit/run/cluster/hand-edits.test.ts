import { chmodSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { readConfiguration, stepsOf, textOf } from '../../../../lab/run/cluster/hand-edits/configuration.ts';
import { stopAtEditsFirst } from '../../../../lab/run/cluster/hand-edits/guard.ts';
import { beginVisit, readAgain } from '../../../../lab/run/cluster/hand-edits/visits.ts';
import { descriptionOf } from '../../../../lab/run/cluster/description.ts';
import {
  editsDirectory,
  labDirectory,
  markDirty,
  pausedRun,
  withLock,
  writeLabJson,
} from '../../../../lab/run/cluster/lab-folder.ts';
import { bringUp } from '../../../../lab/run/cluster/up.ts';
import { saveHealthyInspection } from '../../../../lab/run/inspection/inspect-lab.ts';
import { providerCapabilities } from '../../../../lab/provider.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { InfrastructureError, UsageError } from '../../../../lab/util/errors.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { pacemakerNfs } from '../../../../provisioners/pacemaker-nfs.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, heardProgress } from '../../../fakes/stack.ts';
import { inFolder } from '../../cli/run-lab.ts';
import { localMachine } from '../inspection/local-machine.ts';

const { signal } = new AbortController();
const haCf = '/etc/ha.d/ha.cf';
const cib = 'the CIB';

describe('edits on the nodes of a cluster', function () {
  this.timeout(20_000);
  const cleanups: (() => void)[] = [];
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });

  /** A running cluster whose server nfs01 has the files of the plan. */
  async function cluster(stack: Stack = heartbeatSarge, set: object = {}) {
    const settings = resolveSettings(stack, set);
    const files = new Map<string, string>();
    for (const step of stepsOf(stack, settings))
      if (step.kind === 'file' && step.nodes.includes('nfs01')) files.set(step.path, step.content);
    const cibs = new Map([[cib, files.get('/root/lab-cib.xml') ?? '']]);
    const power = { isOn: true };
    const fake = fakeLab((_node, command) => {
      if (!power.isOn) throw new InfrastructureError('it is off');
      if (command.includes('cibadmin')) return { stdout: cibs.get(cib) ?? '' };
      const lines = [...files].map(([path, text]) => `${path}\t644\t${Buffer.from(text).toString('hex')}\n`);
      return { stdout: lines.join('') };
    });
    const health: Stack['health'] = () => Promise.resolve([]);
    const lab = () => Promise.resolve(fake.lab);
    const { asked, remove, ...made } = fakeSpec(
      fake.lab,
      { ...stack, health },
      { attach: lab, restore: lab, capabilities: providerCapabilities.qemu },
    );
    cleanups.push(remove);
    const spec = { ...made.spec, settings };
    const directory = labDirectory(spec.home, spec.name);
    mkdirSync(directory);
    await writeLabJson(directory, descriptionOf(spec, 'healthy'));
    const inspected = { lab: fakeLab().lab, clusterTopics: [], serviceAddresses: [], clientAddresses: [] };
    await saveHealthyInspection(directory, inspected, signal);
    const enter = () => beginVisit(spec, fake.machine('nfs01'), signal);
    const edit = (path: string, from: string | RegExp, to: string): void => {
      const place = path === cib ? cibs : files;
      const text = place.get(path) ?? '';
      expect(text.replace(from, to)).not.to.equal(text);
      place.set(path, text.replace(from, to));
    };
    const start = (options: Parameters<typeof bringUp>[3] = { pristine: true }) =>
      bringUp(spec, heardProgress(), signal, options);
    const stop = async (options?: Parameters<typeof start>[0]): Promise<UsageError> => {
      const error = await failureOf(start(options));
      expect(error).to.be.instanceOf(UsageError);
      expect(asked).to.not.include.members(['restore']).and.not.include.members(['destroy']);
      return error as UsageError;
    };
    const saved = (file: string): string[] => {
      const folder = editsDirectory(spec.home, spec.name);
      return readdirSync(folder).map((each) => readFileSync(join(folder, each, file), 'utf8'));
    };
    const leave = () => readAgain(directory, fake.machine('nfs01'), signal);
    return { spec, directory, asked, files, power, enter, leave, edit, start, stop, saved };
  }

  const optionsIn = ({ hint = '' }: UsageError): string[] => hint.match(/(?<=--set )[^\s,;]+|--stack/g) ?? [];

  it('are not looked for if nobody has entered a node', async () => {
    const { start, asked } = await cluster();
    await start();
    expect(asked).to.deep.equal(['restore']);
  });

  it('stop nothing if the user has only looked, or has taken them back, even if the node is off now', async () => {
    const { enter, leave, edit, power, start } = await cluster();
    await enter();
    edit(haCf, 'deadtime 10', 'deadtime 20');
    await leave();
    edit(haCf, 'deadtime 20', 'deadtime 10');
    await leave();
    power.isOn = false;
    expect((await start()).how).to.equal('restored');
  });

  it('are saved, and stop one restore, also while the shell is still open', async () => {
    const { enter, edit, files, start, stop, saved } = await cluster();
    await enter();
    edit(haCf, 'deadtime 10', 'deadtime 6');
    expect((await stop()).message).to.include(`nfs01:${haCf}`);
    expect(saved(`nfs01${haCf}`)).to.deep.equal([files.get(haCf)]);
    edit(haCf, 'deadtime 6', 'deadtime 7');
    await stop();
    expect((await start()).how).to.equal('restored');
    expect((await start()).how).to.equal('restored');
  });

  it('stop a rebuild and parallel runs, but not a start that keeps the running cluster', async () => {
    const { spec, enter, leave, edit, files, power, start, stop } = await cluster();
    await enter();
    files.delete('/etc/exports');
    expect((await start({})).how).to.equal('attached');
    expect(await failureOf(stopAtEditsFirst(spec, signal))).to.be.instanceOf(UsageError);
    edit(haCf, 'deadtime 10', 'deadtime 6');
    await leave();
    power.isOn = false;
    expect((await stop({ fresh: true })).message).to.include(`nfs01:/etc/exports (deleted), nfs01:${haCf}`);
  });

  for (const [stack, path, from, to, options, set] of [
    [heartbeatSarge, haCf, 'deadtime 10', 'deadtime  20 # longer', ['deadtime=20', 'warntime=5']],
    [heartbeatSarge, haCf, 'deadtime 10', 'deadtime 5', ['deadtime=5']],
    [
      heartbeatSarge,
      haCf,
      'keepalive 2',
      'keepalive 500ms',
      ['keepalive=0.5', 'drbd.size=32'],
      { 'drbd.size': 32 },
    ],
    [heartbeatSarge, haCf, 'auto_failback on', 'auto_failback off', ['autoFailback=false']],
    [heartbeatSarge, '/etc/drbd.d/r0.res', 'protocol C', 'protocol A', ['drbd.protocol=A']],
    [heartbeatSarge, haCf, 'deadtime 10', 'deadtime 20\nudpport 695', ['--stack']],
    [heartbeatSarge, haCf, 'deadtime 10', 'deadtime 1', ['--stack']],
    [pacemakerNfs, '/etc/corosync/corosync.conf', 'token: 3000', 'token: 5000', ['token=5000']],
    [pacemakerNfs, cib, /(?<=name="priority-fencing-delay" value=")3s/, '9s', ['fencing.delay=9']],
    [pacemakerNfs, cib, /(?<=name="no-quorum-policy" value=")stop/, 'ignore', ['--stack']],
  ] as const)
    it(`are measured with ${options.join(' ')} after ${JSON.stringify(to)} in ${path}`, async () => {
      const { enter, edit, stop } = await cluster(stack, set);
      await enter();
      edit(path, from, to);
      expect(optionsIn(await stop())).to.deep.equal(options);
    });

  it('do not include what Pacemaker and DRBD write into the CIB', async () => {
    const { enter, edit, start } = await cluster(pacemakerNfs);
    await enter();
    edit(cib, 'epoch="1"', 'epoch="7"');
    edit(cib, '</cluster_property_set>', '<nvpair id="a" name="last-lrm-refresh" value="1"/>$&');
    edit(cib, '</constraints>', '<rsc_location id="drbd-fence-by-handler-nfs" rsc="drbd-master"/>$&');
    edit(cib, '</configuration>', '$&<status><nvpair id="b" name="pingd" value="0"/></status>');
    expect((await start()).how).to.equal('restored');
  });

  it('are not looked for during a run, whether it is paused or not', async () => {
    const { directory, enter, asked, start } = await cluster();
    expect(await withLock(directory, 'running hard-halt', enter)).to.include('running hard-halt');
    await markDirty(directory, pausedRun);
    expect(await enter()).to.include('paused');
    await start();
    expect(asked).to.deep.equal(['restore']);
  });

  it('are read with every byte and the mode, without the leftovers of editors', () =>
    inFolder(async (folder) => {
      for (const name of ['a b', 'a b~', '.a.swp']) writeFileSync(join(folder, name), 'x\0\r\n');
      chmodSync(join(folder, 'a b'), 0o640);
      const paths = [`${folder}/`, `${folder}/missing`];
      const found = (await readConfiguration(localMachine('n'), { paths, hasCib: false }, signal)) ?? {};
      expect(Object.entries(found).map(([name, file]) => [name, file.mode, textOf(file)])).to.deep.equal([
        [`n${folder}/a b`, '640', 'x\0\r\n'],
      ]);
    }));
});
