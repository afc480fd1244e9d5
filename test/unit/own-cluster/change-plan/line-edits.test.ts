// Runs the commands with the real sed and grep, and compares their result with that of the editors.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { countsCommand, lineEditsOf } from '../../../../lab/own-cluster/change-plan/line-edits.ts';
import { editCorosync } from '../../../../lab/own-cluster/formats/corosync/edit.ts';
import { editDrbd } from '../../../../lab/own-cluster/formats/drbd/edit.ts';
import { editHaCf, editHaresources } from '../../../../lab/own-cluster/formats/heartbeat/edit.ts';
import { editKeepalived } from '../../../../lab/own-cluster/formats/keepalived/edit.ts';
import { editedSource } from '../../../../lab/own-cluster/patch/edits/draft.ts';
import type { Editor } from '../../../../lab/own-cluster/patch/edits/edit-targets.ts';
import type { Source } from '../../../../lab/own-cluster/source.ts';
import { secretStandIn } from '../../../../lab/util/text/secrets.ts';
import { filesOf, folderWith } from '../../../own-clusters/files.ts';

const totem =
  (name: string, value: string): Editor =>
  (text) =>
    editCorosync(text, { kind: 'corosync', section: 'totem', name, value });
const drbd =
  (name: string, value: string): Editor =>
  (text) =>
    editDrbd(text, { kind: 'drbd', name, value }, { isNine: false, resourcesWithOption: [] });
const haCf =
  (name: string, value: string): Editor =>
  (text) =>
    editHaCf(text, { kind: 'ha.cf', name, value });
const vrrp =
  (name: string, value: string): Editor =>
  (text) =>
    editKeepalived(text, { kind: 'keepalived', name, value });
const addressLast: Editor = (text) =>
  editHaresources(text, { kind: 'haresources', id: 'IPaddr::192.0.2.100/24', after: 'nfs-kernel-server' });

const fencing = [
  drbd('fencing', 'resource-only'),
  drbd('fence-peer', '/usr/lib/drbd/crm-fence-peer.sh'),
  drbd('unfence-peer', '/usr/lib/drbd/crm-unfence-peer.sh'),
];
const resource = (name: string) =>
  `resource ${name} {\n  net {\n    protocol A;\n  }\n  on a { address 192.0.2.1:7788; }\n}\n`;
const keepalived = filesOf('keepalived')['keepalived.conf'] ?? '';

const cases: Record<string, [string, ...Editor[]]> = {
  'a value that is also in a comment': [
    'totem {\n  # token: 3000\n  token:   3000 # was token: 3000\n  token_retransmit: 3000\n}\n',
    totem('token', '2350'),
  ],
  'a value without a space': ['totem {\n  token:3000\n}\n', totem('token', '2350')],
  'a new option below a changed one': [
    'totem {\n\ttoken: 3000\n}\nquorum {\n}\n',
    totem('token', '2000'),
    totem('join', '60'),
  ],
  'sections in several resources': [resource('r0') + resource('r1'), drbd('protocol', 'C'), ...fencing],
  'a block in one line, with a secret': [
    `resource r0 {\n  net { protocol A; shared-secret "${secretStandIn}"; }\n}\n`,
    drbd('protocol', 'C'),
    drbd('after-sb-0pri', 'disconnect'),
  ],
  'a resource in one line': [
    'resource r0 { net { protocol C; } on a { address 192.0.2.1:7788; } }\n',
    ...fencing,
  ],
  'lines at the end, below a comment': [
    'deadtime 12\nnode a b\n# the end\n',
    haCf('deadtime', '6'),
    haCf('respawn', 'hacluster /usr/lib/heartbeat/dopd'),
  ],
  'an empty file': ['\n', haCf('deadtime', '6')],
  'a value that begins another': [
    'keepalive 1\ndeadtime 1.5\n',
    haCf('keepalive', '1.5'),
    haCf('deadtime', '15'),
  ],
  'resources in another order': [
    'a IPaddr::192.0.2.100/24 drbddisk::r0 Filesystem::/dev/drbd0::/srv nfs-kernel-server\n',
    addressLast,
  ],
  'resources in several lines': [
    'a IPaddr::192.0.2.100/24 \\\n  drbddisk::r0 \\\n  nfs-kernel-server\n',
    addressLast,
  ],
  'two instances': [
    (keepalived + keepalived.replace('vrrp_instance web', 'vrrp_instance db'))
      .replaceAll('    nopreempt\n', '')
      .replaceAll('state BACKUP', 'state MASTER'),
    vrrp('advert_int', '2'),
    vrrp('nopreempt', 'on'),
  ],
  'an instance in one line': [
    `vrrp_instance web { interface eth0\n  auth_pass ${secretStandIn}\n}\n`,
    vrrp('advert_int', '2'),
  ],
};

function editsFor(text: string, editors: readonly Editor[]) {
  const original: Source = { file: 'file', kind: 'verbatim', text };
  const edited = editors.reduce(
    (source, editor) => editedSource(source, editor(source.text) ?? []),
    original,
  );
  return {
    ...(lineEditsOf('file', original, edited) ?? expect.fail('nothing changes')),
    expected: edited.text,
  };
}

const withSecret = (text: string) => text.replaceAll(secretStandIn, 'hunter2');
const succeeds = (cwd: string, command: string) =>
  spawnSync('sh', ['-ec', command], { cwd, timeout: 20_000 }).status === 0;

describe('the command that edits a file in place', () => {
  for (const [name, [text, ...editors]] of Object.entries(cases))
    it(`does what the patch does, for ${name}`, () => {
      const { command, before, after, expected } = editsFor(text, editors);
      const cwd = folderWith({ file: withSecret(text) });
      expect(succeeds(cwd, countsCommand('file', before)), 'the condition').to.equal(true);
      expect(succeeds(cwd, countsCommand('file', after)), 'the check before').to.equal(false);
      expect(succeeds(cwd, command), command).to.equal(true);
      expect(readFileSync(join(cwd, 'file'), 'utf8').trim(), command).to.equal(withSecret(expected).trim());
      expect(succeeds(cwd, countsCommand('file', after)), 'the check after').to.equal(true);
      expect(JSON.stringify([command, before, after])).not.to.include(secretStandIn);
    });

  const changedSince = {
    'another value': 'totem {\n  token: 30000\n}\n',
    'the line as a comment': 'totem {\n  # token: 3000\n}\n',
    'the line twice': 'totem {\n  token: 3000\n  token: 5000\n}\n',
    'the new option already': 'totem {\n  token: 3000\n  join: 50\n}\n',
  };
  for (const [name, file] of Object.entries(changedSince))
    it(`is refused for a file that has ${name}`, () => {
      const { before } = editsFor('totem {\n  token: 3000\n}\n', [
        totem('token', '2000'),
        totem('join', '60'),
      ]);
      expect(succeeds(folderWith({ file }), countsCommand('file', before))).to.equal(false);
    });
});
