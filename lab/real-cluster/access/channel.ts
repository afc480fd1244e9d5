import { InterruptedError, ignoring } from '../../util/errors.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { pause } from '../../util/time/wait.ts';
import { findBypass, isLoginRefused, routeTo } from './bypass-master.ts';
import { sshArguments, type Access } from './ssh-arguments.ts';
import { startProgram, type Channel, type ChannelEnd, type OnLine } from './start-program.ts';

export type { Access, Channel, ChannelEnd };

/** A login through a master connection that works takes a fraction of this time. */
const masterAnswersWithinMs = 3000;

/**
 * Starts a program through the user's own ssh, or on this machine if there is no destination. `words` pass
 * through the user's login shell, so they must be plain words. Everything else is sent on standard input.
 */
export function openChannel(
  access: Access,
  destination: string | undefined,
  words: readonly [string, ...string[]],
  onLine: OnLine,
): Channel {
  if (destination === undefined) return startProgram(access, words, onLine);
  const [, user, host] = /^(.+)@(.+)$/.exec(destination) ?? [];
  return access.becomesUser === true && host !== undefined
    ? openSsh(access, host, ['sudo', '-n', '-H', '-u', user, ...words].join(' '), onLine)
    : openSsh(access, destination, words.join(' '), onLine);
}

/** If the machine says nothing, but can be reached past the user's master connection, this starts again there. */
function openSsh(access: Access, destination: string, command: string, onLine: OnLine): Channel {
  const route = routeTo(access, destination);
  const end = Promise.withResolvers<ChannelEnd>();
  const silence = new AbortController();
  const input = { text: '', isClosed: false };

  const start = (): Channel => {
    const { bypass } = route;
    const args = sshArguments(access, bypass, destination, command);
    const channel = startProgram(access, ['ssh', ...args], (line, hostMs) => {
      if (!silence.signal.aborted) silence.abort();
      onLine(line, hostMs);
    });
    void channel.ended.then((ended) => {
      if (channel !== current) return;
      if (bypass.length > 0 && isLoginRefused(ended.complaint)) route.bypass = [];
      silence.abort();
      end.resolve(ended);
    });
    return channel;
  };
  let current = start();

  const bypassIfSilent = async (): Promise<void> => {
    await pause(masterAnswersWithinMs, silence.signal, hostClock);
    const bypass = await findBypass(access, destination, silence.signal);
    if (bypass === undefined || silence.signal.aborted) return;
    route.bypass = bypass;
    current.drop();
    current = start();
    current.write(input.text);
    if (input.isClosed) current.close();
  };
  const bypassing = bypassIfSilent().catch(ignoring(InterruptedError));
  return {
    write: (text) => {
      if (!silence.signal.aborted) input.text += text;
      current.write(text);
    },
    close: () => {
      input.isClosed = true;
      current.close();
    },
    drop: () => {
      silence.abort();
      current.drop();
    },
    ended: bypassing.then(() => end.promise),
  };
}
