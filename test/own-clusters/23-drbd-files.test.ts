import { expect } from 'chai';
import { below, folderWith, type Files } from './files.ts';
import { findingsOf, typed } from './typed.ts';

const resource = (n: number, options = 'protocol A;'): string => `resource r${n} {
  ${options} device /dev/drbd${n}; disk /dev/sdb${n}; meta-disk internal;
  on north { address 192.0.2.11:779${n}; }
  on south { address 192.0.2.12:779${n}; }
}`;

describe('the options of DRBD in an audit', () => {
  const files = { 'drbd.conf': 'include "global_common.conf"; include "a.res";', 'a.res': resource(1, '') };
  const cases: [Files, string][] = [
    [files, 'protocol unknown; fencing unknown'],
    [files, 'nor quorum, unless a missing file sets one.'],
    [{ ...files, 'a.res': resource(1) }, 'protocol A; fencing unknown'],
    [{ ...files, 'global_common.conf': 'common { }' }, 'protocol C; fencing dont-care'],
    [
      { 'a.res': files['a.res'], 'global_common.conf': 'common { protocol A; wrong; }' },
      'protocol C (assumed); fencing dont-care (assumed)',
    ],
  ];
  for (const [given, expected] of cases)
    it(`are reported as: ${expected}`, async () => {
      const { stdout } = await typed('audit', folderWith(given));
      expect(stdout.replace(/\s+/g, ' ')).to.include(expected);
    });
});

describe('DRBD files of the same name', () => {
  const [a, b] = ['etc/drbd.d/a/r.res', 'etc/drbd.d/b/r.res'] as const;
  const both = { [a]: resource(1), [b]: resource(2) };
  const including = (...patterns: string[]): Files => ({
    ...both,
    'etc/drbd.conf': patterns.map((each) => `include "drbd.d/${each}";\n`).join(''),
  });
  const audited = (file: string): string => `async-replication ${file}`;
  const cases: Record<string, [Files, ...string[]]> = {
    'are both read if both are included': [including('a/r.res', 'b/*.res'), audited(a), audited(b)],
    'are both read if a wildcard matches their folders': [including('*/r.res'), audited(a), audited(b)],
    'are compared with their own copies on the other server': [
      { ...below('north', including('*/r.res')), ...below('south', including('*/r.res')) },
      audited(`north/${a}`),
      audited(`north/${b}`),
    ],
    'are chosen by the include': [including('b/r.res'), audited(b), `not-checked ${a}`],
    'leave the audit incomplete without drbd.conf': [both, audited(a), `not-checked ${b}`],
    'may be a backup': [
      {
        'drbd.conf': 'include "drbd.d/*.res";',
        'r.res': resource(1),
        'backup/drbd.d/r.res': resource(1, ''),
      },
      audited('r.res'),
      'not-read backup/drbd.d/r.res',
    ],
  };
  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(name, async () => {
      const found = (await findingsOf(folderWith(files))).filter(
        ({ id, message }) => /async|differ|ignored/.test(id) || /read instead|included|drbdadm/.test(message),
      );
      expect(found.map(({ id, file }) => `${id} ${file}`)).to.have.members(expected);
    });
});
