import { expect } from 'chai';
import { foldersWrittenBy } from '../../../../provisioners/twin/services/script-folders.ts';
import { edited, filesOf } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from './planned-twin.ts';

function writtenBy(script: string): { folders: string[]; unknown: string[] } {
  const lines = script.split('\n').map((text, n) => ({ text, at: { file: 'up.sh', line: n + 1 } }));
  const { folders, unknown } = foldersWrittenBy(lines);
  return { folders: folders.map(({ text }) => text), unknown: unknown.map(({ text }) => text) };
}

describe("the folders that the user's scripts write to", function () {
  const tools = storedTools(this, 'twin-script-folders');

  const writing = [
    'LOG=/var/log/ha/up.log\nmount /srv >> $LOG 2>&1',
    'DIR=/var/log/ha\nLOG="${DIR}/up.log"\nexec &>"$LOG"',
    'mount /srv 2>/var/log/ha/errors',
    'log() { echo "$1" >>"$LOG"; }\nreadonly LOG=/var/log/ha/up.log',
    'LOG=${LOG:-/var/log/ha/up.log}\nmount /srv >$LOG',
    'mount /srv >/var/log/ha/$(date "+%F %T").log',
    'mount /srv | tee -a /var/log/ha/up.log',
    'flock -w 5 /var/log/ha/lock mount /srv',
    'StandardOutput=append:/var/log/ha/app.log',
  ];
  for (const script of writing)
    it(`include that of ${JSON.stringify(script)}`, () => {
      expect(writtenBy(script)).to.deep.equal({ folders: ['/var/log/ha'], unknown: [] });
    });

  const harmless = [
    'mount /srv >/dev/null 2>&1',
    'echo 1 >/proc/sys/net/ipv4/conf/$NIC/arp_ignore',
    'mount /srv >>/var/log/up.log',
    '# mount /srv >/var/log/ha/up.log',
    'cat </var/log/ha/state',
    'mkdir /run/up.lock || exit\necho $$ >/run/up.lock/pid',
    'OUT=$(mktemp)\nmount /srv >$OUT',
    'mount /srv >$(dirname $0)/up.log',
  ];
  for (const script of harmless)
    it(`include none for ${JSON.stringify(script)}`, () => {
      expect(writtenBy(script)).to.deep.equal({ folders: [], unknown: [] });
    });

  it('are named if the scripts do not show them', () => {
    const script = '. /etc/default/ha\nmount /srv >$LOGS/up.log\ndate >$LOG';
    expect(writtenBy(script)).to.deep.equal({ folders: [], unknown: ['$LOGS/up.log', '$LOG'] });
  });

  it("are created at every boot, or once if they are on the cluster's disk", async () => {
    const lines = 'date >>/run/ha/state\ndate >>/srv/web/log/moves\n';
    const { file, commands } = await plannedTwin(
      tools,
      edited(filesOf('keepalived'), 'start.sh', /$/, lines),
    );
    expect(file('web2', 'folders.sh')).to.equal('mkdir -p -m 777 /run/ha\n');
    expect(commands).to.match(/mount \S+ \/srv\/web\n[^]*mkdir -p -m 777 \/srv\/web\/log\n[^]*umount/);
  });
});
