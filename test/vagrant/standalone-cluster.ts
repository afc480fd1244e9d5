import { expect } from 'chai';
import { execa } from 'execa';
import { statSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stackNamed } from '../../lab/cli/registry/stacks.ts';
import { debian12 } from '../../lab/machines/platforms/debian-12.ts';
import { kernelArguments } from '../../lab/providers/qemu/arguments.ts';
import { ensureImage } from '../../lab/providers/qemu/image.ts';
import { rubyString } from '../../lab/vagrantfile/ruby.ts';
import { addPackedBox } from '../../lab/providers/vagrant/source-box.ts';
import { resolveSettings } from '../../lab/stack/settings.ts';
import { guestProgram, perlCommand } from '../../lab/util/programs/guest-program.ts';
import { silent } from '../../lab/util/progress.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { lab, workFolder } from './lab.ts';
import { mainWorkload } from '../../lab/stack/lookups.ts';

export type Cluster = Awaited<ReturnType<typeof standaloneCluster>>;

/**
 * Writes Vagrantfile.faster, which loads the Vagrantfile and boots the packed box as the provider qemu does. Emulated,
 * GRUB's way takes minutes.
 */
async function writeFasterBoot(cwd: string): Promise<void> {
  const { kernel, initrd } = await ensureImage(debian12, silent, AbortSignal.timeout(60_000));
  // The root of a box is a partition. The archive is not compressed, and keeps its length.
  const changed = (await readFile(initrd, 'latin1')).replace('rw,noatime /dev/vda', 'noatime   /dev/vda1');
  await writeFile(join(cwd, 'initrd'), changed, 'latin1');
  const text = `load File.join(__dir__, "Vagrantfile")
Vagrant.configure("2") do |config|
  config.vm.provider "libvirt" do |libvirt|
    libvirt.kernel = ${rubyString(kernel)}
    libvirt.initrd = File.join(__dir__, "initrd")
    libvirt.cmd_line = "${kernelArguments.join(' ')} norandmaps transparent_hugepage=never"
  end
end
`;
  await writeFile(join(cwd, 'Vagrantfile.faster'), text);
}

/** Writes the folder of a standalone cluster for libvirt. */
export async function standaloneCluster(
  stack: string,
  flags: readonly string[] = [],
  box: 'packed' | 'default' = 'packed',
) {
  const cwd = join(workFolder(), `standalone ${stack}, ${box}`);
  const packed =
    box === 'packed'
      ? await addPackedBox(debian12, 'libvirt', silent, AbortSignal.timeout(20 * 60_000))
      : undefined;
  const write = async (...more: string[]): Promise<void> => {
    const { status, stderr } = await lab(
      ...['vagrantfile', stack, '--standalone', '--provider', 'libvirt', '--out', cwd, '--force'],
      ...(packed === undefined ? [] : ['--box', packed.name]),
      ...[...flags, ...more],
    );
    expect(status, stderr).to.equal(0);
  };
  await write();
  if (packed !== undefined) await writeFasterBoot(cwd);
  const faster = packed === undefined ? {} : { VAGRANT_VAGRANTFILE: 'Vagrantfile.faster' };
  const logins = new Map<string, string>();
  const run = async (command: string, env: NodeJS.ProcessEnv = {}): Promise<string> => {
    const { stdout } = await execa('vagrant', command.split(' '), {
      cwd,
      env: { VAGRANT_DEFAULT_PROVIDER: 'libvirt', ...faster, ...env },
      stdin: 'ignore',
      stdout: process.env['LAB_TEST_VERBOSE'] === undefined ? 'pipe' : ['pipe', 'inherit'],
      timeout: 60 * 60_000,
    });
    return stdout;
  };
  const vagrant: typeof run = (command, env) => {
    logins.clear();
    return run(command, env);
  };
  /** Runs a script as root. `vagrant ssh` would take seconds each time. */
  const on = async (node: string, script: string): Promise<string> => {
    const login = logins.get(node) ?? (await run(`ssh-config ${node}`));
    logins.set(node, login);
    await writeFile(join(cwd, `${node}.ssh`), login);
    const { stdout } = await execa('ssh', ['-F', `${node}.ssh`, node, 'sudo sh -e'], {
      cwd,
      input: script,
      timeout: 600_000,
    });
    return stdout.trim();
  };
  const until = async (node: string, condition: string): Promise<void> => {
    await waitFor(
      `${condition} on ${node}`,
      () =>
        on(node, condition).then(
          () => ({ done: true, value: true }),
          (error: unknown) => ({ done: false, state: String(error) }),
        ),
      { timeoutMs: 420_000, everyMs: 5000 },
    );
  };
  /** Names of the machines that are marked as complete, with the time of the mark. */
  const complete = async (): Promise<Record<string, number>> => {
    const machines = join(cwd, '.vagrant', 'machines');
    const marks = (await readdir(machines, { recursive: true })).filter((path) => path.endsWith('/ready'));
    return Object.fromEntries(
      marks.map((path) => [path.split('/')[0] ?? '', statSync(join(machines, path)).mtimeMs]),
    );
  };
  return { stack, folder: cwd, complete, write, vagrant, on, until };
}

/**
 * Lets a client write numbered files during `event` and until it succeeds again, then reads back those that
 * were acknowledged.
 * @returns how many writes failed, and the longest time between two acknowledged ones
 */
export async function writingThrough(
  { stack: name, on, until }: Cluster,
  { client = 'sv01', address = '192.168.33.20' },
  event: () => Promise<unknown>,
): Promise<{ failures: number; stallSeconds: number }> {
  const stack = stackNamed(name);
  const { kind, directory } = mainWorkload(stack, resolveSettings(stack, {}));
  const file = `${directory}/test-${Date.now()}-$n`;
  const http = perlCommand(
    guestProgram(new URL('../../provisioners/parts/web/http-request.pl', import.meta.url)),
  );
  const [put, get] =
    kind === 'http-put'
      ? [`${http} PUT ${address} 80 ${file} $n`, `${http} GET ${address} 80 ${file} | base64 -d`]
      : [`echo $n | dd of=${file} conv=fsync`, `cat ${file}`];
  const loop = `n=0; while sleep 2; do n=$((n + 1)); if ${put}; then echo $n $(date +%s) >>/run/acked; else echo $n >>/run/failed; fi; done`;
  await on(
    client,
    `: >/run/acked; : >/run/failed; printf %s ${shellQuote(loop)} >/run/writer; systemd-run -u writer sh /run/writer`,
  );
  await until(client, 'test -s /run/acked');
  await event();
  const count = Number(await on(client, 'wc -l </run/acked'));
  await until(client, `[ $(wc -l </run/acked) -gt ${count + 1} ]`);
  await on(client, 'systemctl stop writer; echo 3 >/proc/sys/vm/drop_caches');
  // Apache acknowledges a file before it is on the disk, so only the files after the power cut must be there.
  const first = kind === 'http-put' ? count + 1 : 1;
  const lost = await on(
    client,
    `tail -n +${first} /run/acked | while read n _; do [ "$(${get})" = $n ] || echo $n; done`,
  );
  expect(lost, 'lost writes').to.equal('');
  const times = (await on(client, 'cut -d " " -f 2 /run/acked')).split('\n').map(Number);
  const outcome = {
    failures: Number(await on(client, 'wc -l </run/failed')),
    stallSeconds: Math.max(...times.map((time, i) => time - (times[i - 1] ?? time))),
  };
  process.stdout.write(
    `      ${times.length} writes, ${outcome.failures} failed; longest gap ${outcome.stallSeconds} s\n`,
  );
  return outcome;
}

/** Conditions for `until`. */
export const isActive = 'grep ro:Primary/ /proc/drbd && grep ^/dev/drbd0 /proc/mounts';
export const isInSync = 'grep ds:UpToDate/UpToDate /proc/drbd';
