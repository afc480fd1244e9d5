import { expect } from 'chai';
import { quotableScripts } from '../../../../provisioners/twin/machines/own-scripts.ts';
import { group } from '../../../../reports/document/blocks.ts';
import { terminalLines } from '../../../../reports/document/terminal.ts';
import { excerptsOf } from '../../../../reports/run/excerpts.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { causes } from '../../../fixtures/gallery/causes.ts';

const layout = { colour: false, width: 100 };
const scriptsOf = (files: Record<string, string>) =>
  quotableScripts(Object.entries(files).map(([file, text]) => ({ file, text, kind: 'verbatim' })));
const excerpts = (name: string, files: Record<string, string>, most = 8) =>
  terminalLines(group(excerptsOf(galleryRun(name), scriptsOf(files), most, 100)), layout);
const filler = (lines: number) => 'echo a line that has nothing to do with it\n'.repeat(lines);

describe("excerpts of the user's files", () => {
  it('has the scripts that the story names and those that they call, once each, and no others', () => {
    const start = '#!/bin/sh\nflock 9\n/usr/local/bin/warm\n';
    const files = {
      'stop.sh': 'umount /srv',
      'usr/local/bin/warm': 'sleep 1',
      'usr/local/sbin/night': 'true',
      'usr/local/sbin/nightly': 'flock 9',
      'bay1/start.sh': start,
      'bay2/start.sh': start,
    };
    expect(excerpts('script-waits-for-lock', files)).to.deep.equal([
      '  bay2/start.sh  2│ flock 9  3│ /usr/local/bin/warm',
      '  usr/local/sbin/nightly  1│ flock 9',
      '  usr/local/bin/warm  1│ sleep 1',
    ]);
  });

  it('has the definition and the unit of a resource that has failed', () => {
    expect(excerpts('stop-blocks-group', { 'orders.service': 'ExecStop=/bin/sleep 11' })).to.deep.equal([
      '  orders.service  1│ ExecStop=/bin/sleep 11',
      '  crm.txt',
      '    7│ primitive orders systemd:orders op monitor interval=20s op stop timeout=8s on-fail=block',
    ]);
  });

  it('leaves out a long script if nothing points to a part of it', () => {
    const files = { 'usr/local/sbin/nightly': `${filler(3)}dmsetup suspend\nsleep 25\n${filler(5000)}` };
    expect(excerpts('standby-volume-suspended', { 'usr/local/sbin/nightly': 'sleep 25' }, 1)).to.have.length(
      1,
    );
    expect(excerpts('standby-volume-suspended', files, 1)).to.deep.equal([]);
  });

  it('finds the line that has logged a quoted message', () => {
    const files = { Filesystem: `${filler(300)}log "Couldn't unmount $1"\n${filler(300)}` };
    expect(excerpts('busy-mount', files).join()).to.contain(`301│ log "Couldn't unmount $1"`);
  });

  it('has the script of a phase, if writes are lost in a quick takeover', () => {
    expect(
      excerpts('start-formats-disk', { 'start.sh': 'mkfs /dev/drbd0', 'check.sh': 'true' }),
    ).to.deep.equal(['  start.sh  1│ mkfs /dev/drbd0']);
  });

  it('leaves out comments, tokens and control characters', () => {
    const text = `[ $# = 0 ] # hunter2\nnotify x7Kq92mZp41Lw '#ops'\necho \u001b[2J`;
    expect(excerpts('script-waits-for-lock', { 'start.sh': text }).join())
      .to.contain(`1│ [ $# = 0 ]  2│ notify replaced-by-lab '#ops'`)
      .and.not.contain('\u001b');
  });

  it('is only part of a FAIL', () => {
    const record = galleryRun('script-waits-for-lock');
    const scripts = scriptsOf({ 'start.sh': 'flock 9' });
    expect(renderTerminal(record, layout, scripts)).to.contain('From your files\n  start.sh  1│ flock 9');
    expect(renderTerminal({ ...record, verdict: 'pass' }, layout, scripts)).not.to.contain('flock');
  });

  const names = Object.keys(causes).filter((each) => !each.startsWith('inspected-'));
  for (const name of names.slice(-40))
    it(`takes only the room that the story leaves on the screen: ${name}`, () => {
      const scripts = scriptsOf({ 'start.sh': filler(9), nightly: filler(10), orders: filler(11) });
      const heightOf = (report: string) => report.trimEnd().split('\n').length;
      const record = galleryRun(name);
      const room = Math.max(26, heightOf(renderTerminal(record, layout)));
      expect(heightOf(renderTerminal(record, layout, scripts))).to.be.at.most(room);
    });
});
