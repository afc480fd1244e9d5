import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { stacks } from '../../../../lab/cli/registry/stacks.ts';
import { loadUserFiles, nightRequest } from '../../../../lab/cli/nights/night-request.ts';
import type { CliContext } from '../../../../lab/cli/program.ts';
import type { NightCell } from '../../../../lab/results/nights/night.ts';
import { inFolder, runLab } from '../run-lab.ts';

const list = ['nightly', '--provider', 'qemu', '--list', '--scenarios', 'hard-halt'];
const labYaml = 'stack: heartbeat-sarge\nsettings: { deadtime: 20, keepalive: 2 }\n';
const own = { deadtime: 20, keepalive: 2 };

const run = (files: Record<string, string>, ...words: string[]) =>
  inFolder((folder) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return runLab(folder, [...list, ...words]);
  });

async function planned(files: Record<string, string>, ...words: string[]) {
  const { stdout, stderr } = await run(files, '--json', ...words);
  expect(stderr).to.equal('');
  const { cells, stacks: said } = JSON.parse(stdout) as { cells: NightCell[]; stacks: string };
  return { cells: Object.fromEntries(cells.map(({ key, settings }) => [key, settings])), said };
}

describe('the stack of lab.yaml in a night', () => {
  const line = 'stack: heartbeat-sarge (from lab.yaml, with its 2 settings)';

  it('is the only one, with its settings, also in a shard and beside a nightly.yaml without stacks', async () => {
    const expected = { cells: { 'heartbeat-sarge/hard-halt': own }, said: line };
    expect(await planned({ 'lab.yaml': labYaml })).to.deep.equal(expected);
    expect(await planned({ 'lab.yaml': labYaml }, '--shard', '1/2')).to.deep.equal(expected);
    const nightly = 'settings: { token: 5000 }\nexclude: [pacemaker-nfs/reboot]';
    expect(await planned({ 'lab.yaml': labYaml, 'nightly.yaml': nightly })).to.deep.equal(expected);
  });

  it('is named in the list, and beside a job list', async () => {
    expect((await run({ 'lab.yaml': labYaml })).stdout).to.contain(line);
    const { stdout, stderr } = await run({ 'lab.yaml': labYaml }, '--format', 'github');
    expect(stderr).to.equal(`${line}\n`);
    expect(stdout).to.contain('1/1 heartbeat-sarge');
  });

  it("keeps its settings if the night names it too, below the night's own", async () => {
    const nightly =
      'stacks: [pacemaker-nfs, { stack: heartbeat-sarge, label: slow, settings: { deadtime: 30 } }]';
    expect(await planned({ 'lab.yaml': labYaml, 'nightly.yaml': nightly })).to.deep.equal({
      cells: { 'pacemaker-nfs/hard-halt': {}, 'heartbeat-sarge+slow/hard-halt': { ...own, deadtime: 30 } },
      said: 'stacks: pacemaker-nfs, heartbeat-sarge+slow (from nightly.yaml); heartbeat-sarge has the 2 settings of lab.yaml',
    });
  });

  it('is not even read if the night names others, which is said', async () => {
    expect(await planned({ 'lab.yaml': 'stack: ./gone' }, '--stacks', 'heartbeat-etch-apache')).to.deep.equal(
      {
        cells: { 'heartbeat-etch-apache/hard-halt': {} },
        said: 'stack: heartbeat-etch-apache (from --stacks); the stack of lab.yaml is not tested',
      },
    );
  });

  it('may be a file, which --stacks can name by its path or its name', async () => {
    const stack = `import { heartbeatSarge, variantOf } from 'failover-lab';
      export const stack = variantOf(heartbeatSarge, { name: 'mine', title: 'Mine', settings: {} });`;
    const files = { 'lab.yaml': labYaml.replace('heartbeat-sarge', './mine.mjs'), 'mine.mjs': stack };
    for (const words of [[], ['--stacks', './mine.mjs'], ['--stacks', 'mine']])
      expect((await planned(files, ...words)).cells).to.deep.equal({ 'mine/hard-halt': own });
  });

  it('has its mistakes reported with their line', async () => {
    for (const mistake of [
      'edition: period',
      'settings: { deadtme: 3 }',
      'settings: { deadtime: 1, keepalive: 5 }',
    ]) {
      const { code, stderr } = await run({ 'lab.yaml': `stack: heartbeat-sarge\n${mistake}` });
      expect([code, stderr.slice(0, 25)], stderr).to.deep.equal([64, 'error: lab.yaml, line 2: ']);
    }
  });

  it('has its limit for stalls, unless other stacks run', () =>
    inFolder(async (cwd) => {
      writeFileSync(join(cwd, 'lab.yaml'), `${labYaml}maxStall: 25`);
      const limitWith = async (options: { stacks?: string; maxStall?: string }) => {
        const asked = await nightRequest({ cwd }, { ...options, colour: false });
        return (await loadUserFiles(asked, { cwd } as CliContext)).request.maxStallSeconds;
      };
      expect(await limitWith({})).to.equal(25);
      expect(await limitWith({ maxStall: '9' })).to.equal(9);
      expect(await limitWith({ stacks: 'heartbeat-sarge,pacemaker-nfs' })).to.equal(undefined);
    }));

  it('leaves all stacks with their defaults if the file names none', async () => {
    const { cells, said } = await planned({ 'lab.yaml': 'settings: { deadtime: 20 }' });
    expect(Object.values(cells)).to.deep.equal(stacks.map(() => ({})));
    expect(said).to.contain('lab.yaml names no stack, so its settings are not used');
  });
});
