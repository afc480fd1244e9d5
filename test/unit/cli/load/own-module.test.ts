import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { UsageError } from '../../../../lab/util/errors.ts';
import { importOwnModule } from '../../../../lab/cli/load/own-module.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFolder } from '../run-lab.ts';

const project = fileURLToPath(new URL('../../../..', import.meta.url));

/** Writes files into a folder outside the project, which has no package.json, and imports the first. */
function imported(files: Record<string, string>): Promise<Record<string, unknown>> {
  return inFolder(async (folder) => {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(folder, name)), { recursive: true });
      await writeFile(join(folder, name), text);
    }
    return importOwnModule(join(folder, Object.keys(files)[0] ?? ''));
  });
}

describe('a module of the user', function () {
  // The first import of the package loads all of it.
  this.timeout(60_000);

  it('gets the running code when it imports a file of lab', async () => {
    const path = join(project, 'lab/util/errors.ts');
    const module = await imported({ 'mine.ts': `export { UsageError } from ${JSON.stringify(path)};` });
    const running = (await import(pathToFileURL(path).href)) as typeof module;
    expect(module['UsageError']).to.be.a('function').and.equal(running['UsageError']);
  });

  it('gets it by the name of the package, too', async () => {
    const part = 'provisioners/parts/nfs/service.ts';
    const module = await imported({ 'mine.ts': `export { nfsService } from 'failover-lab/${part}';` });
    const running = (await import(pathToFileURL(join(project, part)).href)) as typeof module;
    expect(module['nfsService']).to.be.a('function').and.equal(running['nfsService']);
  });

  it('imports its own files and packages, and knows where they are', async () => {
    const module = await imported({
      'mine.ts': "import { here } from './parts/helper.ts';\nexport const found: string = here;",
      'parts/helper.ts': 'export const here = import.meta.url;',
    });
    expect(module['found']).to.match(/^file:.*\/parts\/helper\.ts$/);
  });

  it('may be a CommonJS file', async () => {
    const module = await imported({ 'mine.cjs': "exports.name = require('node:path').sep;" });
    expect(module).to.deep.include({ default: { name: '/' } });
  });

  it('may be a CommonJS file that requires lab', async () => {
    const module = await imported({
      'mine.js': "module.exports = { kind: typeof require('failover-lab').halt };",
      'package.json': '{ "type": "commonjs" }',
    });
    expect(module).to.deep.include({ default: { kind: 'object' } });
  });

  it('is refused with the line of what is wrong', async () => {
    for (const [text, problem] of [
      ['\nexport const = 3;', /mine\.ts, line 2: Expected identifier/],
      [
        "\nimport 'failover-lab/lab/faults/halt.ts';",
        /mine\.ts, line 2: failover-lab\/lab\/faults\/halt\.ts is not exported/,
      ],
      ["\n\nimport './nothing.ts';", /mine\.ts, line 3: Could not resolve ".\/nothing.ts"/],
      [
        "import {\n  hlat,\n} from 'failover-lab';\nexport { hlat };",
        /mine\.ts, line 2: there is no 'hlat' to import; did you mean flap or halt\?/,
      ],
      ["interface A {\n  x: 1;\n}\n\nthrow new RangeError('mine');", /mine\.ts, line 5: mine$/],
    ] as const) {
      const error = await failureOf(imported({ 'mine.ts': text }));
      expect(error).to.be.instanceOf(UsageError);
      expect(error.message).to.match(problem, error.message);
    }
  });

  it('is given by an absolute path with any characters', async () => {
    const module = await imported({ "it's 100% #mine.js": 'export const url = import.meta.url;' });
    expect(module['url']).to.match(/it's%20100%25%20%23mine\.js$/);
    expect(pathToFileURL("/it's 100% #mine.js").href).to.match(/it's%20100%25%20%23mine\.js$/);
  });
});
