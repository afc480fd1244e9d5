import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { placeText } from '../../../lab/own-cluster/source.ts';

async function uncheckedIn(file: string, bytes: Buffer) {
  const folder = mkdtempSync(join(tmpdir(), 'lab-encoding-test-'));
  try {
    writeFileSync(join(folder, file), bytes);
    const { unchecked } = await collect(folder);
    return unchecked.map(({ at, text }) => `${placeText(at)} ${text}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe("a cluster's file with a character beyond ASCII", () => {
  for (const [file, text] of [
    ['ha.cf', "# Jürgen's cluster\nnode a b # für später\n"],
    ['keepalived.conf', '! für später\nvrrp_instance a { ! café\n}\n'],
    ['drbd.conf', 'resource r0 {\n  protocol C;# für später\n}\n'],
    ['cib.xml', '<cib><!-- für\n später --><configuration/></cib>\n'],
  ] as const)
    it(`is read completely if that is in a Latin-1 comment of ${file}`, async () => {
      expect(await uncheckedIn(file, Buffer.from(text, 'latin1'))).to.deep.equal([]);
    });

  for (const [file, text] of [
    ['haresources', '# für später\na Filesystem::/dev/drbd0::/srv/büro\n'],
    ['keepalived.conf', 'vrrp_instance a {\n  notify "/bin/echo # büro"\n}\n'],
    ['keepalived.conf', 'vrrp_instance a {\n  auth_pass gehëim\n}\n'],
    ['crm.txt', 'primitive ip IPaddr2\nlocation l ip rule 100: #uname eq büro\n'],
    [
      'cib.xml',
      '<cib><!-- für\n später --><configuration><nodes><node uname="büro"/></nodes></configuration></cib>',
    ],
  ] as const) {
    it(`names the line of a Latin-1 value in ${file}: ${text.split('\n')[1] ?? ''}`, async () => {
      expect(await uncheckedIn(file, Buffer.from(text, 'latin1'))).to.deep.equal([
        `${file}:2 A character outside a comment is not encoded as UTF-8`,
      ]);
    });

    it(`takes that value in UTF-8 and UTF-16: ${text.split('\n')[1] ?? ''}`, async () => {
      expect(await uncheckedIn(file, Buffer.from(text))).to.deep.equal([]);
      expect(await uncheckedIn(file, Buffer.from(`\ufeff${text}`, 'utf16le'))).to.deep.equal([]);
    });
  }
});

describe("a cluster's file with an invisible character", () => {
  const placesIn = async (file: string, text: string) =>
    (await uncheckedIn(file, Buffer.from(text))).map((each) => each.split(' ')[0]);

  for (const [file, text] of [
    ['data.res', 'resource r0 {\n\u00a0\u00a0protocol C;\n}\n'],
    ['corosync.conf', 'totem {\n\u2003token: 3000\n}\n'],
    ['ha.cf', 'node a b\nbcast\u200b eth0\n'],
    ['setup.sh', '#!/bin/sh\npcs resource create a\u00a0Dummy\n'],
  ] as const)
    it(`is not checked if that is in a line of ${file}`, async () => {
      expect(await placesIn(file, text)).to.deep.equal([`${file}:2`]);
    });

  it('is read completely if that is in a comment, or marks the order of bytes', async () => {
    expect(await placesIn('ha.cf', '\ufeffnode a b # two\u00a0nodes\r\n')).to.deep.equal([]);
  });

  for (const blank of [' ', '\n'])
    it(`is refused with a long run of ${JSON.stringify(blank)}`, async () => {
      const result = await placesIn('corosync.conf', `totem {\n}${blank.repeat(10_001)}# end\n`).catch(
        String,
      );
      expect(result).to.contain('more than 10,000 blanks');
    });
});
