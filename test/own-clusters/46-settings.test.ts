import { readdirSync } from 'node:fs';
import { addingEachOnce, expectSameTwin } from '../unit/provisioners/twin/both-ways.ts';
import { filesOf, published, tools } from './files.ts';

describe('--set and the patch of a tuning', () => {
  for (const name of published)
    it(`make the same twin from each kind of option of ${name}`, async () => {
      await expectSameTwin(await tools(), filesOf(name), addingEachOnce());
    });

  for (const name of [...published, ...readdirSync(new URL('../fixtures/clusters', import.meta.url))])
    it(`make the same twin from every option of every resource of ${name} [long]`, async () => {
      await expectSameTwin(await tools(), filesOf(name));
    });
});
