import { isIPv4 } from 'node:net';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Target } from '../kinds/target.ts';
import { preparationMs, type ClientMachine } from './client-machine.ts';
import type { Client } from './client.ts';
import type { OnClient } from './usage.ts';

/** Shows that a client can use its target. @throws HostError if it cannot */
export async function prepareClient(target: Target, site: OnClient, signal: AbortSignal): Promise<Client> {
  const { keeper, machine } = site;
  const usage = await target.prepare(site, signal);
  const { address = '', table } = usage;
  // Clients often reach a database through a proxy of their own, whose address every server has.
  const isOwnProxy = table !== undefined && address.startsWith('127.');
  const serviceAddress = isIPv4(address) && !isOwnProxy ? address : undefined;
  const ownAddress =
    serviceAddress === undefined ? undefined : await sourceAddress(serviceAddress, machine, signal);
  return { ...usage, name: target.client, target, keeper, machine, serviceAddress, ownAddress };
}

async function sourceAddress(
  to: string,
  machine: ClientMachine,
  signal: AbortSignal,
): Promise<string | undefined> {
  const command = `PATH="$PATH:/usr/sbin:/sbin" ip -o route get ${shellQuote(to)}`;
  const { stdout } = await machine.exec(command, { timeoutMs: preparationMs, signal, allowFailure: true });
  return / src (\d+(?:\.\d+){3})/.exec(stdout)?.[1];
}
