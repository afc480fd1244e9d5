import { expect } from 'chai';
import { join } from 'node:path';
import { openStore } from '../../../lab/store/open-store.ts';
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
