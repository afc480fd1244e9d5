import { basename } from 'node:path';
import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { edited, filesOf, folderWith, smallCluster, type Files } from '../own-clusters/files.ts';
import { findingsOf } from '../own-clusters/typed.ts';
import { runOnTwin } from '../own-clusters/twin-run.ts';

const crm = (from: string | RegExp, to: string, files = smallCluster) => edited(files, 'crm.txt', from, to);
const [stall, loss] = ['stall-within-budget', 'no-acknowledged-write-lost'];

/** A cluster, and for each of its findings a check that has to fail. */
const cases: [Files, Record<string, string>][] = [
  [crm(/$/, 'location cli-ban app -inf: app2\n'), { 'no-takeover': stall }],
  [edited(smallCluster, 'app.res', /disk \{ fencing.*/, ''), { 'handler-never-called': loss }],
  [crm('app disks:Promoted', 'disks:Promoted app'), { 'storage-follows-service': stall }],
  [
    crm('server share address', 'address server share', filesOf('quorum-device')),
    { 'address-before-export': 'no-failed-operation' },
  ],
  [
    crm(/^primitive (?:close|open) .*\n| close| open/gm, '', filesOf('pacemaker-iscsi')),
    { 'address-before-lun': 'no-failed-operation' },
  ],
  [
    edited(filesOf('heartbeat-nfs'), 'exports', 'sync', 'async'),
    { 'async-export': loss, 'no-fencing': loss },
  ],
];

for (const [files, findings] of cases)
  describe('the command that a serious finding names', () => {
    let folder: string;
    before(() => (folder = folderWith(files)));
    after(() => lab('down', basename(folder).toLowerCase(), '--purge'));

    for (const [id, check] of Object.entries(findings))
      it(`shows the consequence of ${id}`, async () => {
        const found = (await findingsOf(folder)).find((each) => each.id === id);
        expect(found?.severity).to.equal('serious');
        const { checks } = await runOnTwin(found?.command?.split(' ')[2] ?? '', folder);
        expect(checks.find(({ name }) => name === check)?.verdict, JSON.stringify(checks)).to.equal('fail');
      });
  });
