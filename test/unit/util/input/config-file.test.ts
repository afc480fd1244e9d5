import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { readConfigFile } from '../../../../lab/util/input/config-file.ts';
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
    ['in another encoding', Buffer.from(`a: 1\r\n${text}`, 'latin1'), 'x.yaml, line 3: not encoded as UTF-8'],
    [
      'in UTF-16 without a byte-order mark',
      Buffer.from(text, 'utf16le'),
      'x.yaml, line 1: not encoded as UTF-8',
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

  it('may be absent', async () => {
    expect(await readConfigFile(join(folder, 'gone.yaml'), 'gone.yaml')).to.equal(undefined);
  });
});
