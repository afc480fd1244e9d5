import { HostError, InfrastructureError } from '../../util/errors.ts';
import { runProgram } from '../../util/run-program.ts';

/** The default of vagrant-libvirt, unless the user sets LIBVIRT_DEFAULT_URI. */
const uri = (): string => process.env['LIBVIRT_DEFAULT_URI'] ?? 'qemu:///system';

/**
 * Runs one virsh command and returns its output.
 * @throws HostError when virsh is not installed or its daemon does not answer; InfrastructureError with virsh's reason when it fails
 */
export async function virsh(args: readonly string[], timeoutMs = 60_000): Promise<string> {
  const end = await runProgram('virsh', ['-q', '-c', uri(), ...args], { timeoutMs, env: { LC_ALL: 'C' } });
  if (end.succeeded) return end.stdout;
  const reason = end.stderr.replaceAll(/^error: /gm, '').trim();
  if (/failed to connect to the hypervisor|Failed to connect socket/i.test(reason))
    throw new HostError(
      `libvirt does not answer at ${uri()}: ${reason.split('\n').join('; ')}`,
      'sudo systemctl start libvirtd; your user must be in the group libvirt',
    );
  const command = `virsh ${args.join(' ')}`;
  throw new InfrastructureError(
    reason === '' || end.timedOut ? `${command} ${end.how}` : `${command}: ${reason}`,
  );
}
