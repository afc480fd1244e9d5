import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { labOrProjectRequest } from '../../../../lab/cli/labs/request.ts';
import type { CliContext } from '../../../../lab/cli/program.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { failureOf } from '../../../fakes/failure.ts';

const shop =
  "targets: ['app:/mnt/shop']\nmaxStall: 5s\nprovider: libvirt\nsettings: { watch.seconds: 200 }\n";
const ofShop = { targets: ['app:/mnt/shop'], allow: undefined, limit: 5, watch: 200, provider: 'libvirt' };

function withFiles<T>(files: Record<string, string>, work: (top: string) => Promise<T>): Promise<T> {
  return inFolder((top) => {
    for (const [name, text] of Object.entries({ 'shop/Vagrantfile': '', 'shop/lab.yaml': shop, ...files })) {
      mkdirSync(dirname(join(top, name)), { recursive: true });
      writeFileSync(join(top, name), text);
    }
    return work(top);
  });
}

/** No Vagrantfile runs, because the provider is named. */
function requestFrom(folder: string, files: Record<string, string> = {}) {
  return withFiles(files, async (top) => {
    const context = { cwd: join(top, folder), env: {}, signal: new AbortController().signal } as CliContext;
    const asked = { stack: join(top, 'shop', 'Vagrantfile') };
    const { spec } = await labOrProjectRequest(context, { colour: false }, asked);
    return {
      targets: spec.stack.project?.targets,
      allow: spec.stack.project?.allow,
      limit: spec.maxStallSeconds,
      watch: spec.settings['watch.seconds'],
      provider: spec.provider.name,
    };
  });
}

describe('the lab.yaml of a Vagrant project', () => {
  const foreign = "targets: ['app:/mnt/other']\nallow: all\nmaxStall: 90\n";
  const places: [what: string, folder: string, files: Record<string, string>][] = [
    ['its folder', 'shop', {}],
    ['the folder above', '.', {}],
    ['a folder whose lab.yaml names it', '.', { 'lab.yaml': 'stack: shop/Vagrantfile\n' }],
    ['another project', 'other', { 'other/Vagrantfile': '', 'other/lab.yaml': foreign }],
    ['the folder of another stack', '.', { 'lab.yaml': `stack: heartbeat-sarge\n${foreign}` }],
  ];
  for (const [what, folder, files] of places)
    it(`counts in full from ${what}`, async () => {
      expect(await requestFrom(folder, files)).to.eql(ofShop);
    });

  it('may be in the working folder instead', async () => {
    expect(await requestFrom('.', { 'lab.yaml': shop, 'shop/lab.yaml': 'maxStall: 5\n' })).to.eql(ofShop);
  });

  it('must not be contradicted by the working folder', async () => {
    const { message } = await failureOf(requestFrom('.', { 'lab.yaml': 'maxStall: 90\n' }));
    expect(message)
      .to.include('maxStall')
      .and.include(`${join('shop', 'lab.yaml')}, line 2`);
  });

  it('gives its settings to a night in another folder', async () => {
    const args = ['nightly', '--stacks', 'shop/Vagrantfile', '--list'];
    const files = { 'shop/lab.yaml': shop.replace('200', '0') };
    const { code, stderr } = await withFiles(files, (top) => runLab(top, args));
    expect([code, stderr.includes('watch.seconds')], stderr).to.eql([64, true]);
  });
});
