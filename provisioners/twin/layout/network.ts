import type { Hint } from './network-hints.ts';

export interface Network {
  /** The first network, which the clients are on, is called `cluster`. */
  name: string;
  nic: string;
  prefix: number;
  /** The addresses of the servers, in the order of the servers. */
  addresses: string[];
  /** Additional addresses of each server on this card. */
  aliases: string[][];
  uses: Hint['use'][];
}
