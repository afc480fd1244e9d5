import { expect } from 'chai';
import { readKeepalived } from '../../../lab/own-cluster/formats/keepalived/read.ts';
import { placeText, valueOf, type Source } from '../../../lab/own-cluster/source.ts';

const plainCall = 'notify_master /etc/keepalived/start.sh';
const fstab: Source = { file: 'fstab', kind: 'fstab', text: '/dev/drbd1 /srv/b xfs noauto 0 0\n' };

function read(files: Record<string, string>, option = plainCall) {
  const conf: Source = {
    file: 'keepalived.conf',
    kind: 'keepalived',
    text: `vrrp_instance a {\n${option}\n}\n`,
  };
  const scripts = Object.entries(files).map(([file, text]): Source => ({ file, kind: 'verbatim', text }));
  return readKeepalived(conf, scripts, fstab);
}

/** Lists what the scripts start, followed by the places that lab reports as not checked. */
function summaryOf(files: Record<string, string>, option?: string): string {
  const { instances, unchecked } = read(files, option);
  const started = (instances[0]?.resources ?? []).map(({ id, params }) => {
    const details = [
      valueOf(params, 'device'),
      valueOf(params, 'fstype'),
      valueOf(params, 'force') && 'forced',
    ];
    return [id, ...details].filter(Boolean).join(' ');
  });
  return [...started, ...unchecked.map(({ at }) => `unchecked ${placeText(at)}`)].join(', ');
}

describe("keepalived's notify scripts", () => {
  for (const [text, expected] of [
    ['drbdadm primary r0 || drbdadm primary --force r0', 'r0 forced'],
    ['drbdadm -- --overwrite-data-of-peer primary r0/1', 'r0 forced'],
    ['if ! /sbin/drbdadm primary r1 r2 2>/dev/null; then exit 1; fi', 'r1, r2'],
    ['drbdadm primary r0 || die "drbdadm primary r0 failed"', 'r0'],
    ['drbdadm primary r0 || { echo "try drbdadm primary --force r0"; exit 1; }', 'r0'],
    ['logger "$(drbdadm primary r0 2>&1)"', 'r0'],
    ['take() {\n  drbdadm primary $1\n}\ntake r0', 'r0'],
    ['take() {\n  drbdadm primary r0\n}\nlogger master', ''],
    ['take() { drbdadm primary r0; }; logger master', ''],
    ['drbdadm primary r0\nexit 0\ndrbdadm primary --force r0', 'r0'],
    ['cat <<EOF\nsystemctl start nginx\nEOF', ''],
    ['echo "done; systemctl start nginx"', ''],
    ['ssh yew systemctl start nginx', ''],
    ['timeout 30 drbdadm primary r0', 'r0'],
    ['for s in smbd nginx.service; do systemctl -q restart $s; done', 'smbd, nginx'],
    ['systemctl enable smbd; systemctl --now enable nginx; systemctl stop tgt', 'nginx'],
    ['service smbd start; /etc/init.d/nginx restart; service tgt status', 'smbd, nginx'],
    ['D=/dev/drbd0; mount -o noatime -t ext4 "$D" /srv/a', '/srv/a /dev/drbd0 ext4'],
    ['mount -L data /srv/a', '/srv/a LABEL=data'],
    ['mount /srv/b/', '/srv/b /dev/drbd1 xfs'],
    ['mount | grep -q /srv/b; mount -o remount,rw /srv/b; mount --bind /srv/b /b', ''],
    ['mount -t tmpfs tmpfs /run/a; mount nas:/a /a; mount //nas/a /a', ''],
    ['drbdadm primary $(cat list)', 'all, unchecked start.sh:1'],
    ['for n in 1 2; do mount $DEVICE /srv/a; done', 'unchecked start.sh:1'],
    ['mount -a', 'unchecked start.sh:1'],
    ['systemctl start nginx $OTHER', 'nginx, unchecked start.sh:1'],
    ['retry "mount /dev/drbd0 /srv/a"', 'unchecked start.sh:1'],
    ['$SYSTEMCTL start nginx', 'unchecked start.sh:1'],
    ['if ready; then\nsleep 1', 'unchecked start.sh:2'],
    ['#!/usr/bin/python3\nrun(["mount", "/srv/b"])', 'unchecked start.sh:2'],
    ['#!/usr/bin/python3\nsend_mail("master")', ''],
  ] as const)
    it(`give ${expected || 'nothing'} for: ${text.replaceAll('\n', '; ')}`, () => {
      expect(summaryOf({ 'start.sh': text })).to.equal(expected);
    });

  const byState = (word: string) => ({
    'start.sh': `case ${word} in\nMASTER) systemctl start nginx ;;\nBACKUP) systemctl start rsync ;;\nesac`,
  });
  for (const [option, word, expected] of [
    ['notify /etc/keepalived/start.sh', '$3', 'nginx'],
    ['notify_master "/etc/keepalived/start.sh MASTER" root', '$1', 'nginx'],
    ['notify_master "/bin/sh /etc/keepalived/start.sh BACKUP"', '$1', 'rsync'],
    [plainCall, '$3', ''],
    ['notify_master "/usr/bin/flock /run/a /etc/keepalived/start.sh MASTER"', '$1', 'nginx, rsync'],
    [`notify_master "/bin/sh -c 'systemctl start smbd'"`, '$1', 'smbd'],
    ['notify_backup "/etc/keepalived/start.sh BACKUP"', '$1', ''],
  ] as const)
    it(`give ${expected || 'nothing'} if ${word} decides, and the option is: ${option}`, () => {
      expect(summaryOf(byState(word), option)).to.equal(expected);
    });

  for (const [text, helper, expected] of [
    ['take() {\n  drbdadm primary r0\n}\n. /etc/keepalived/more.sh', 'take', 'r0'],
    ['. "$(dirname "$0")/more.sh"\ndrbdadm primary $R', 'R=r0\nreturn', 'r0'],
    ['. ./more.sh\ntake r0', 'take() { drbdadm primary $1; }\nforce() { drbdadm primary --force $1; }', 'r0'],
    ['./more.sh r0\nsystemctl start nginx', 'drbdadm primary $1\nexit', 'r0, nginx'],
    ['./more.sh\nsystemctl start $S', 'S=nginx', 'unchecked start.sh:2'],
    ['./more.sh', '\nmount $A\n./start.sh', 'unchecked more.sh:2'],
  ] as const)
    it(`give ${expected} with a helper: ${text.replaceAll('\n', '; ')}`, () => {
      expect(summaryOf({ 'start.sh': text, 'more.sh': helper })).to.equal(expected);
    });

  it('include the files that only a backup needs', () => {
    const files = { 'start.sh': 'if [ $3 = BACKUP ]; then\ncat /etc/keepalived/list\nfi', list: 'r0' };
    const { scripts } = read(files, 'notify /etc/keepalived/start.sh');
    expect(scripts.map(({ text }) => text)).to.deep.equal([
      '/etc/keepalived/start.sh',
      '/etc/keepalived/list',
    ]);
  });
});
