import { HostError } from '../../util/errors.ts';
import type { ChannelEnd } from './channel.ts';

/** The exit status of ssh for a failure of its own. */
const sshFailed = 255;
const notFound = 127;

/** Returns the error for a machine on which a program did not start. */
export function startFailure(
  destination: string | undefined,
  words: readonly string[],
  { status, complaint }: ChannelEnd,
): HostError {
  const where = destination ?? 'this machine';
  const program = words.at(-1) ?? '';
  const reason = complaint === '' ? 'it did not answer' : complaint;
  if (complaint === 'ssh: not found')
    return new HostError('ssh is not installed', "install it, e.g. with 'apt-get install openssh-client'");
  if (status === notFound || complaint === `${program}: not found`)
    return new HostError(`${where} cannot run ${words.join(' ')}: ${reason}`, `install ${program} there`);
  if (destination === undefined) return new HostError(`${program} failed on this machine: ${reason}`);
  const probe = words[0] === 'sudo' ? 'sudo -n true' : 'true';
  return new HostError(
    `${status === sshFailed || status === null ? 'cannot reach' : `cannot run ${program} on`} ${destination}: ${reason}`,
    `check that 'ssh -o BatchMode=yes ${destination} ${probe}' works; lab cannot answer prompts, so use a key or an agent`,
  );
}
