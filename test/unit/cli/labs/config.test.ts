import { expect } from 'chai';
import { parse } from 'yaml';
import { z } from 'zod';
import { labJsonSchema, parseConfig, readConfig } from '../../../../lab/cli/labs/config.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { inFolder } from '../run-lab.ts';

describe('lab.yaml', () => {
  it('may be absent or empty', () =>
    inFolder(async (folder) => {
      expect((await readConfig(folder)).stack).to.equal(undefined);
      expect(parseConfig('').settings).to.equal(undefined);
      expect(parseConfig('# nothing yet\n').stack).to.equal(undefined);
    }));

  it('gives the line of a key, also of a nested one', () => {
    const config = parseConfig('# my cluster\nstack: a\nsettings:\n  x: 1\n  nfs:\n    version: 3\n');
    expect(config.lineOf(['stack'])).to.equal('lab.yaml, line 2');
    expect(config.lineOf(['settings', 'nfs', 'version'])).to.equal('lab.yaml, line 6');
  });

  const accepted = [
    'stack: heartbeat-sarge\nprovider: qemu\nedition: period\n',
    'settings:\n  deadtime: 6\n  nfs: { version: 4.1 }\n',
    "boxes:\n  debian-12: { name: debian/bookworm64, version: '12.1', url: 'https://boxes.example/a.box' }\n",
    'image: { mirror: http://mirror.example/debian, proxy: none }\n',
    'virtualTime: { mips: 500, flushMs: 0 }\n',
    'virtualTime: { flushMs: 12.5 }\n',
    'maxStall: 30\n',
    'maxStall: 30 s\n',
  ];
  const refused = [
    'image: { mirror: /srv/debian }\n',
    'image: { miror: http://mirror.example/debian }\n',
    'boxes:\n  debian-12: { version: a }\n',
    'boxes:\n  debian-12: { name: a, version: 12.1 }\n',
    'boxes:\n  debian-12: { name: a, checksum: { type: crc, value: 0 } }\n',
    'boxes: []\n',
    'virtualTime: { mips: 300 }\n',
    'virtualTime: { mips: fast }\n',
    'virtualTime: { flushMs: -1 }\n',
    'virtualTime: { flushMs: 1001 }\n',
    'virtualTime: { flush: 1 }\n',
    'maxStall: 0\n',
    'healthy: {}\n',
    'edition: old\n',
    'stack: 5\n',
    'stack:\n',
    'settings: 5\n',
    'setings: {}\n',
    '- stack: a\n',
  ];
  for (const text of [...accepted, ...refused])
    it(`is judged by its JSON schema as by lab: ${JSON.stringify(text)}`, () => {
      const isAccepted = accepted.includes(text);
      expect(z.fromJSONSchema(labJsonSchema()).safeParse(parse(text)).success).to.equal(isAccepted);
      if (isAccepted) parseConfig(text);
      else expect(() => parseConfig(text)).to.throw(UsageError);
    });

  for (const { text, says } of [
    { text: 'stack: a\nprovidr: qemu\n', says: /^lab\.yaml, line 2: unknown key providr$/ },
    { text: 'maxStall: 2d\n', says: /^lab\.yaml, line 1: maxStall: expected a duration/ },
    { text: 'stack: [a]\n', says: /^lab\.yaml, line 1: stack: / },
    { text: '\n\nedition: old\n', says: /^lab\.yaml, line 3: edition: / },
    { text: 'stack: a\nsettings: 5\n', says: /^lab\.yaml, line 2: settings: / },
    {
      text: 'virtualTime:\n  mips: 300\n',
      says: /^lab\.yaml, line 2: virtualTime\.mips: expected 1000, 500, 250 or 125$/,
    },
    {
      text: 'virtualTime: { flushMs: 2000 }\n',
      says: /^lab\.yaml, line 1: virtualTime\.flushMs: expected 0 to 1000$/,
    },
    { text: 'stack: a\nstack: b\n', says: /^lab\.yaml, line 2: .*unique/ },
    { text: 'stack: "a\n', says: /^lab\.yaml, line \d+: / },
    { text: '- a\n', says: /^lab\.yaml/ },
  ])
    it(`refuses ${JSON.stringify(text)} with its line`, () => {
      expect(() => parseConfig(text)).to.throw(UsageError, says);
    });
});
