// The fencing process of a Vagrant cluster. It outlives the `lab` command, and gets the folder of the cluster
// as its argument.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { openTerminal } from '../../machines/ssh.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import { libvirtHypervisor } from '../libvirt/hypervisor.ts';
import { FenceConfig, fencingFiles } from '../vagrant/fencing/files.ts';
import { fenceTerminalCommand, serveFencing } from '../vagrant/fencing/server.ts';
import { virtualboxHypervisor } from '../virtualbox/hypervisor.ts';
import { installedTools } from '../virtualbox/tools.ts';

const files = fencingFiles(process.argv[2] ?? '');
const config = FenceConfig.parse(JSON.parse(readFileSync(files.config, 'utf8')));
const lock = await holdLock(files.lock, 'fencing');
const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${line}\n`);
const configRemoved = new Promise<void>((resolve) => {
  setInterval(() => {
    if (!existsSync(files.config)) resolve();
  }, 250);
});
// Discard old events: their timestamps come from the monotonic clock, which restarts when the host reboots.
writeFileSync(files.events, '');
await Promise.race([
  configRemoved,
  serveFencing({
    config,
    hypervisor:
      config.provider === 'libvirt' ? libvirtHypervisor() : virtualboxHypervisor(installedTools(process.env)),
    login: ({ node, ssh }) => openTerminal(node, ssh, fenceTerminalCommand),
    record: (event) => {
      appendFileSync(files.events, `${JSON.stringify(event)}\n`);
    },
    log,
  }),
]);
log('the fencing process exits');
await lock.release();
process.exit(0);
