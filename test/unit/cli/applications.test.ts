import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { buildSettingsOf, platformOf } from '../../../lab/stack/application-settings.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { concealedCommand } from '../../../lab/util/files/private-commands.ts';
import { inFolder, runLab } from './run-lab.ts';

const halt = ['scenario', 'hard-halt', '--provider', 'qemu', '--stack'];

describe("the settings of one's own client and of a load", () => {
  for (const [words, said] of [
    [['heartbeat-sarge', '--load', 'heavy'], 'must be files or stream'],
    [['heartbeat-sarge', '--set', 'client.verify=true'], 'client.verify needs client.command'],
    [['heartbeat-sarge', '--client', ':', '--set', 'client.packages=a;b'], 'names of Debian packages'],
    [['heartbeat-sarge', '--client', ':', '--set', 'client.files=gone.sh'], 'client.files: cannot read'],
    [['heartbeat-etch-apache', '--load', 'files'], 'the clients have no mount'],
  ] as const)
    it(`are refused before a machine starts: ${words.join(' ')}`, () =>
      inFolder(async (cwd) => {
        const { code, stderr } = await runLab(cwd, [...halt, ...words]);
        expect([code, stderr.includes(said)], stderr).to.deep.equal([64, true]);
      }));

  it('read no files that a lab.yaml of everybody names', () =>
    inFolder(async (cwd) => {
      writeFileSync(join(cwd, 'lab.yaml'), 'settings: { client: { command: cat key, files: [key] } }');
      chmodSync(join(cwd, 'lab.yaml'), 0o666);
      expect((await runLab(cwd, [...halt, 'heartbeat-sarge'])).stderr).to.include(
        'can be changed by every user',
      );
    }));

  it('change the cluster only by the packages that its image lacks', () => {
    const given = { client: { command: 'sqlite3', packages: ['sqlite3', 'perl'] }, load: 'files' };
    const [usual, settings] = [{}, given].map((each) => resolveSettings(heartbeatSarge, each));
    expect(buildSettingsOf(settings ?? {})).to.deep.equal({ ...usual, 'client.packages': 'sqlite3,perl' });
    const packagesOf = (values = {}) => platformOf(heartbeatSarge, values).image?.packages ?? [];
    expect(packagesOf(settings)).to.deep.equal([...packagesOf(usual), 'sqlite3']);
  });

  it('are axes of a sweep, and a night leaves out the stacks that can have no load', () =>
    inFolder(async (cwd) => {
      const common = ['--provider', 'qemu', '--time', 'virtual', '--json', '--client', 'echo a,b'];
      const sweep = ['sweep', 'hard-halt', 'heartbeat-sarge', '--set', 'load=files,stream', '--dry-run'];
      expect(JSON.parse((await runLab(cwd, [...sweep, ...common])).stdout)).to.have.deep.property(
        'combinations',
        [{ load: 'files' }, { load: 'stream' }],
      );
      const night = ['nightly', '--list', '--scenarios', 'hard-halt', '--load', 'files'];
      const stacks = ['--stacks', 'heartbeat-sarge,heartbeat-etch-apache'];
      const { cells } = JSON.parse((await runLab(cwd, [...night, ...stacks, ...common])).stdout) as {
        cells: { key: string; settings: unknown }[];
      };
      expect(cells.map(({ key, settings }) => [key, settings])).to.deep.equal([
        ['heartbeat-sarge/hard-halt', { 'client.command': concealedCommand('echo a,b'), load: 'files' }],
      ]);
    }));
});
