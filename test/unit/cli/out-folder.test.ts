import { expect } from 'chai';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore } from '../../../lab/store/open-store.ts';
import { asLabError } from '../../../lab/util/files/file-errors.ts';
import { exampleRecord } from '../../fixtures/record.ts';
import { inFolder, runLab } from './run-lab.ts';

/** Every command that creates a folder that the user names; /proc refuses new ones with ENOENT. */
const commands = [
  'plan heartbeat-sarge --out /proc/x',
  'vagrantfile heartbeat-sarge --out /proc/x/y',
  'report merge lab-results --out /proc/x',
];

describe('a folder that cannot be created', () => {
  for (const command of commands)
    it(`ends 'lab ${command}' with a hint`, () =>
      inFolder(async (folder) => {
        await openStore(join(folder, 'lab-results')).keep(exampleRecord());
        const { code, stderr } = await runLab(folder, command.split(' '));
        expect(code, stderr).to.equal(69);
        expect(stderr).to.match(/^error: cannot .*\/proc\/x.*ENOENT.*\nhint: .*--out/m);
      }));
});

describe('a refusal of the file system that no command expects', () => {
  it('ends a tuning with a hint about --out', () =>
    inFolder(async (folder) => {
      const inOut = await runLab(folder, ['tune', 'heartbeat-sarge', '--out', '/proc/x']);
      expect(inOut.code, inOut.stderr).to.equal(69);
      expect(inOut.stderr).to.match(/\/proc\/x.*\nhint: .*--out/);
    }));

  it('names a file that is in the way of .lab', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, '.lab'), '');
      const { code, stderr } = await runLab(folder, ['tune', 'heartbeat-sarge']);
      expect(code, stderr).to.equal(69);
      expect(stderr).to.match(/\.lab.*\nhint: a file has the name of a folder/);
    }));

  it('is still a bug if a file is only missing, or if no file is concerned', () => {
    const failure = (fields: object): Error => Object.assign(new Error('refused'), fields);
    expect(asLabError(failure({ code: 'EROFS', syscall: 'open', path: '/a' }))?.exitCode).to.equal(69);
    expect(asLabError(failure({ code: 'ENOENT', syscall: 'open', path: '/a' }))).to.equal(undefined);
    expect(asLabError(failure({ code: 'EPERM', syscall: 'kill' }))).to.equal(undefined);
  });
});
