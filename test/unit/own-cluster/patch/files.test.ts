import { execFileSync } from 'node:child_process';
import { statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { applyPatch, parsePatch } from 'diff';
import { withoutFreeText } from '../../../../lab/own-cluster/patch/comments.ts';
import { citableLines, settingLines } from '../../../../provisioners/twin/cited-lines.ts';
import { writePatch } from '../../../../lab/own-cluster/patch/write-patch.ts';
import { edited, filesOf, folderWith } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { awkwardFiles, inCrm } from './clusters.ts';
import { changedLines, filesIn, patched, setting, commandsOf } from './patched.ts';

describe("a patch and the user's files", function () {
  const tools = storedTools(this, 'patch-files');
  const heartbeat = filesOf('heartbeat-nfs');
  const haCf = heartbeat['ha.cf'] ?? '';

  for (const [name, { files, set, expected }] of Object.entries(awkwardFiles))
    it(`changes only the intended bytes of ${name}`, async () => {
      const patch = await patched(tools, files, setting(...set));
      expect(patch.unpatched).to.deep.equal([]);
      expect(filesIn(patch.folder, 'latin1')).to.deep.equal(
        filesIn(folderWith({ ...files, ...expected }), 'latin1'),
      );
      expect(filesIn(patch.path, 'latin1')).to.deep.equal(filesIn(folderWith(files), 'latin1'));
      expect(parsePatch(patch.diff)).to.have.length(Object.keys(expected).length);
      expect(patch.diff).not.to.match(/hunter2|replaced-by-lab|\ufffd/);
    });

  it('gives a diff that turns the file into the copy', async () => {
    const patch = await patched(tools, heartbeat, setting('deadtime=6', 'warntime=3'));
    expect(applyPatch(haCf, patch.diff)).to.equal(patch.files['ha.cf']);
  });

  it('lets only the owner read the copy', async () => {
    const { folder } = await patched(tools, heartbeat, setting('deadtime=6'));
    const modes = ['', 'drbd.d', 'ha.cf'].map((each) => statSync(join(folder, each)).mode & 0o777);
    expect(modes).to.deep.equal([0o700, 0o700, 0o600]);
  });

  it("refuses a folder that holds the user's files", async () => {
    const { path, cluster } = await patched(tools, heartbeat);
    const refusal = await writePatch(path, cluster, [], path).catch(String);
    expect(refusal).to.include('would replace');
    expect(filesIn(path)).to.deep.equal(heartbeat);
  });

  it('patches the files of an archive, but not those of an archive in a folder', async () => {
    const outer = folderWith({});
    execFileSync('tar', ['-cf', join(outer, 'north.tar'), '-C', folderWith(heartbeat), '.']);
    expect((await patched(tools, join(outer, 'north.tar'), setting('deadtime=6'))).diff).to.include(
      '--- a/ha.cf\n',
    );
    const inFolder = await patched(tools, outer, setting('deadtime=6'));
    expect(inFolder.diff).to.equal('');
    expect(inFolder.set).to.include('deadtime=6');
  });

  it('patches a single file', async () => {
    const patch = await patched(
      tools,
      join(folderWith(heartbeat), 'drbd.d/home.res'),
      setting('drbd.resync-rate=80M'),
    );
    expect(patch.files['home.res']).to.include('resync-rate 80M;');
  });

  it('patches the target of a link', async () => {
    const { 'ha.cf': text = '', ...others } = heartbeat;
    const path = folderWith({ ...others, 'ha.cf.north': text });
    symlinkSync('ha.cf.north', join(path, 'ha.cf'));
    const patch = await patched(tools, path, setting('deadtime=6'));
    expect(patch.unpatched).to.deep.equal([]);
    expect(patch.diff).to.include('--- a/ha.cf.north\n');
  });

  it('leaves a file in UTF-16 to the commands', async () => {
    const patch = await patched(
      tools,
      { ...heartbeat, 'ha.cf': Buffer.from(`\ufeff${haCf}`, 'utf16le') },
      setting('deadtime=6'),
    );
    expect(patch.unpatched[0]?.why).to.include('UTF-16');
    expect(patch.set).to.include('deadtime=6');
  });

  for (const password of ['hunter2', 'replaced-by-lab'])
    it(`leaves a line with the password ${password} to the commands`, async () => {
      const files = edited(inCrm, 'crm.txt', 'password=hunter2', `password=${password} pcmk_delay_base=9s`);
      const patch = await patched(tools, files, setting('power.pcmk_delay_base=5s'), setting('token=2000'));
      expect(patch.unpatched).to.deep.equal([
        {
          change: 'power.pcmk_delay_base=5s',
          why: 'The patch would have to show a line of crm.txt that holds a secret.',
        },
      ]);
      expect(patch.set).to.include('power.pcmk_delay_base=5s');
      expect(await commandsOf(patch)).to.include('crm resource param power set pcmk_delay_base 5s');
      expect(patch.diff + JSON.stringify(await patch.plan())).not.to.include(password);
    });

  const around = (before: string, rest: string, after: string) => ({
    ...heartbeat,
    'ha.cf': haCf.replace(/^deadtime (\d+).*\n/m, `${before}\ndeadtime $1${rest}\n${after}\n`),
  });

  it('shows no comment that it can do without, and still applies', async () => {
    const files = around('# the iLO opens with sesame', '', '# was 30s\n# or barley');
    const patch = await patched(tools, files, setting('deadtime=6'));
    expect(patch.diff)
      .to.contain('+deadtime 6\n # was 30s')
      .and.not.match(/sesame|barley/);
    const cwd = folderWith(files);
    execFileSync('git', ['apply'], { cwd, input: patch.diff });
    expect(filesIn(cwd)['ha.cf']).to.equal(files['ha.cf'].replace(/^deadtime \d+/m, 'deadtime 6'));
  });

  for (const [rest, after] of [
    [' # the password of the iLO is sesame', ''],
    ['', '# iLO: pw sesame'],
    ['', '# use admin / sesame'],
    ['', '# the iLO opens with sesame'],
  ] as const)
    it(`leaves a change to the commands if it needs the line with${rest} ${after}`, async () => {
      const patch = await patched(tools, around('', rest, after), setting('deadtime=6'));
      expect(patch.unpatched.map(({ why }) => why)).to.deep.equal([
        'The patch would have to show a line of ha.cf that has a comment or description, which may hold a password.',
      ]);
      expect(patch.set).to.include('deadtime=6');
      expect(patch.diff + JSON.stringify(await patch.plan())).not.to.include('sesame');
    });

  it('keeps comments and descriptions out of the lines that the record of a twin cites', async () => {
    const cited = async (files: Record<string, string>): Promise<string> => {
      const { configurations } = (await patched(tools, files)).cluster;
      return JSON.stringify([configurations.map(settingLines), citableLines(configurations)]);
    };
    expect(await cited(around('', ' # the iLO opens with sesame', '')))
      .to.include('"before":"deadtime "')
      .and.not.include('sesame');
    expect(withoutFreeText('primitive a Dummy description="a sesame" op stop')).to.equal(
      'primitive a Dummy … op stop',
    );
  });

  it('does not take the path of a password script for a secret', async () => {
    const patch = await patched(tools, filesOf('lost-locks'), setting('power-nfs1.pcmk_delay_base=4s'));
    expect(changedLines(patch.diff)).to.have.length(2);
  });

  it('lets the last of two values count', async () => {
    const patch = await patched(tools, heartbeat, setting('deadtime=6'), setting('deadtime=8'));
    expect(changedLines(patch.diff)[1]).to.equal('+deadtime 8 # seconds');
    expect((await commandsOf(patch)).join())
      .to.include('deadtime 8')
      .and.not.include('deadtime 6');
  });

  it('refuses a value that could break out of its line', async () => {
    expect(
      await patched(tools, inCrm, setting('property.stonith-timeout=1"; reboot')).catch(String),
    ).to.include('expected letters');
  });
});
