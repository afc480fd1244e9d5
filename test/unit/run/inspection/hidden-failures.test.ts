import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import type { Topic } from '../../../../lab/results/cluster/inspection.ts';
import { ask, questionsFor } from '../../../../lab/run/inspection/inspect-machines.ts';
import type { InspectedMachine } from '../../../../lab/run/inspection/replies.ts';

const { signal } = new AbortController();

interface Setup {
  /** By their paths below /proc, /sys and /lib. */
  files?: Record<string, string>;
  /** The machine has no other programs, apart from a few basic ones. */
  programs?: Record<string, string>;
}

/** Returns a machine whose kernel is a folder. */
function machineWith({ files = {}, programs = {} }: Setup): InspectedMachine {
  const root = mkdtempSync(join(tmpdir(), 'machine-'));
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  for (const [path, text] of Object.entries(files)) put(path, text);
  for (const [name, script] of Object.entries({ id: 'echo 0', uname: 'echo 6.1', ...programs }))
    put(`bin/${name}`, `#!/bin/sh\n${script}\n`);
  for (const name of ['perl', 'grep', 'tr', 'cat'])
    symlinkSync(
      spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim(),
      join(root, 'bin', name),
    );
  return {
    name: 'ash',
    exec: (command) => {
      const moved = command.replaceAll(/\/(?:proc|sys|lib|usr\/sbin|sbin)\b/g, `${root}$&`);
      return Promise.resolve(
        spawnSync('/bin/sh', ['-c', moved], { encoding: 'utf8', env: { PATH: join(root, 'bin') } }),
      );
    },
  };
}

/** Returns the lines of the answer, or the reason why there is none. */
async function replyTo(topic: Topic, setup: Setup): Promise<string[] | string | undefined> {
  const machine = machineWith(setup);
  const questions = questionsFor({ machine, isServer: true, peers: ['192.0.2.70'], filesSince: undefined });
  const { answers, reasons } = await ask(machine, { [topic]: questions[topic] }, signal, 25);
  return answers[topic] ?? reasons[topic];
}

const nft =
  "printf 'table inet f {\\nchain in {\\ntype filter hook input priority 0; policy drop;\\n}\\n}\\n'";
const failing = (message: string): string => `echo '${message}' >&2; exit 1`;
const builtIn = (list: string) => ({ '/sys/module/other/x': '', '/lib/modules/6.1/modules.builtin': list });
const loaded = { '/sys/module/nf_tables/refcnt': '1' };
const legacy = { ...builtIn(''), '/proc/net/ip_tables_names': 'filter\n' };
const legacyRules = "printf '*filter\\n:INPUT DROP [1:2]\\n-A INPUT -p vrrp -j DROP\\nCOMMIT\\n'";
const ss = "echo 'LISTEN 0 511 0.0.0.0:80 0.0.0.0:*'";

const cases: [title: string, Topic, Setup, reply: string[] | RegExp][] = [
  [
    'nf_tables is listed as built in',
    'firewall',
    { files: builtIn('kernel/net/netfilter/nf_tables.ko\n'), programs: { nft } },
    ['input: policy drop'],
  ],
  [
    'only its symbols show nf_tables',
    'firewall',
    { files: { '/proc/kallsyms': '0 T nft_do_chain\n' }, programs: { nft } },
    ['input: policy drop'],
  ],
  ['nft would load its module', 'firewall', { files: builtIn(''), programs: { nft } }, []],
  [
    'the kernel shows nothing',
    'firewall',
    { programs: { nft } },
    /^the kernel does not show whether it has nf_tables$/,
  ],
  [
    'nft is missing',
    'firewall',
    { files: loaded, programs: { 'iptables-save': 'true' } },
    /^nft: .*not found$/,
  ],
  [
    'nft is refused',
    'firewall',
    { files: loaded, programs: { nft: failing('Operation not permitted'), 'iptables-save': 'true' } },
    /^Operation not permitted$/,
  ],
  [
    'legacy iptables is built in',
    'firewall',
    { files: legacy, programs: { 'iptables-legacy-save': legacyRules } },
    ['-P INPUT DROP', '-A INPUT -p vrrp -j DROP'],
  ],
  [
    'legacy ip6tables is in use',
    'firewall',
    {
      files: { ...builtIn(''), '/proc/net/ip6_tables_names': 'filter\n' },
      programs: { ip6tables: 'echo v1.4.21', 'ip6tables-save': legacyRules },
    },
    ['ip6 -P INPUT DROP', 'ip6 -A INPUT -p vrrp -j DROP'],
  ],
  [
    'iptables cannot see the legacy tables',
    'firewall',
    { files: legacy, programs: { iptables: "echo 'v1.8.8 (nf_tables)'", 'iptables-save': 'true' } },
    /iptables-legacy-save is not installed$/,
  ],
  ['ip is missing', 'path', {}, /^ip: .*not found$/],
  [
    'the kernel has no route',
    'path',
    { programs: { ip: failing('RTNETLINK answers: Network is unreachable') } },
    ['192.0.2.70 has no route'],
  ],
  [
    'the kernel has a route',
    'path',
    { programs: { ip: 'echo "$4 dev eth0 src 192.0.2.1"' } },
    ['192.0.2.70 dev eth0'],
  ],
  ['the healthy clock is not known', 'file', {}, /^the clock of the healthy machine could not be read$/],
  ['there is no NFS server', 'export', {}, []],
  [
    'an NFS server lacks exportfs',
    'export',
    { files: { '/proc/fs/nfsd/threads': '8' } },
    /^exportfs: .*not found$/,
  ],
  ['lab is not root', 'export', { programs: { id: 'echo 1000', exportfs: 'true' } }, /^exportfs needs root$/],
  ['lab is not root', 'listening', { programs: { id: 'echo 1000', ss } }, ['0.0.0.0:80 (program not known)']],
  [
    'other processes are hidden',
    'process',
    { programs: { ps: 'true', sleep: 'true' } },
    /hides the processes/,
  ],
  [
    'dm-mod is built in',
    'disk',
    { files: builtIn('kernel/drivers/md/dm-mod.ko\n'), programs: { dmsetup: 'echo data:Suspended' } },
    ['data is suspended'],
  ],
  ['the kernel shows nothing', 'drbd', {}, /^the kernel does not show whether it has drbd$/],
];

describe('a question whose command could hide a failure', function () {
  this.timeout(60_000);

  for (const [title, topic, setup, expected] of cases)
    it(`${expected instanceof RegExp ? 'has a reason' : 'has an answer'} for ${topic} if ${title}`, async () => {
      const reply = await replyTo(topic, setup);
      if (expected instanceof RegExp) expect(reply).to.be.a('string').and.match(expected);
      else expect(reply).to.deep.equal(expected);
    });
});
