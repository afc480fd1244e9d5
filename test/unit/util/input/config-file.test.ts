import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { readConfigFile } from '../../../../lab/util/input/config-file.ts';
import { readYaml } from '../../../../lab/util/input/yaml.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';

describe('a configuration file', () => {
  const text = 'stack: heartbeat-sarge\n# für später\nsettings:\n  deadtime: 5\n';
  const utf16be = (value: string) => Buffer.from(`\ufeff${value}`, 'utf16le').swap16();
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-config-test-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });
  const read = async (content: string | Buffer) => {
    writeFileSync(join(folder, 'x.yaml'), content);
    return await readConfigFile(join(folder, 'x.yaml'), 'x.yaml');
  };

  for (const [how, content] of Object.entries({
    'UTF-8': text,
    'UTF-8 with a byte-order mark': `\ufeff${text}`,
    'UTF-16, as PowerShell writes it': Buffer.from(`\ufeff${text}`, 'utf16le'),
    'UTF-16, big-endian': utf16be(text),
    'Windows line endings': text.replaceAll('\n', '\r\n'),
    'line endings of an old Mac': text.replaceAll('\n', '\r'),
  }))
    it(`is read in ${how}`, async () => {
      expect(await read(content)).to.equal(text);
    });

  for (const [how, content, message] of [
    [
      'in UTF-16 without a byte-order mark',
      Buffer.from(text, 'utf16le'),
      'x.yaml contains NUL bytes, so it is not a text in UTF-8',
    ],
    ['that is empty', ' \r\n', 'x.yaml is empty'],
    [
      'of more than 1 MiB',
      '#'.repeat(1024 * 1024 + 1),
      'x.yaml has 1048577 bytes; at most 1048576 are allowed',
    ],
  ] as const)
    it(`is refused ${how}`, async () => {
      const error = await failureOf(read(content));
      expect(error).to.be.instanceOf(UsageError);
      expect(error.message).to.equal(message);
    });

  const valueOfLatin1 = async (content: string) =>
    readYaml((await read(Buffer.from(content, 'latin1'))) ?? '', 'x.yaml').value;

  it('may have comments in Latin-1', async () => {
    expect(await valueOfLatin1(`${text}name: a # café\n`)).to.deep.equal({
      stack: 'heartbeat-sarge',
      settings: { deadtime: 5 },
      name: 'a',
    });
  });

  for (const line of ['name: café', 'name: "a # café"', 'café: 1', 'name: [a, café]'])
    it(`is refused with '${line}' in Latin-1`, async () => {
      const error = await failureOf(valueOfLatin1(`${text}${line}\n`));
      expect(error).to.be.instanceOf(UsageError);
      expect(error.message).to.equal('x.yaml, line 5: not encoded as UTF-8');
    });

  it('may be absent', async () => {
    expect(await readConfigFile(join(folder, 'gone.yaml'), 'gone.yaml')).to.equal(undefined);
  });
});
