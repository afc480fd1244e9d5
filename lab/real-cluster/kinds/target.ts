import type { OnClient, Usage } from '../clients/usage.ts';
import type { UrlParts } from './url.ts';

/** What one client measures. */
export interface Target extends Place {
  /** As the user wrote it, but for the hidden values of a URL. */
  text: string;
  /** The client's name in the record. */
  client: string;
  /** What ssh connects to; undefined for this machine. */
  destination: string | undefined;
  /** In a Vagrant project, the guard for hosts that turn up later. @throws UsageError */
  ensureInside?: OnClient['ensureAllowed'];
}

/** A folder or a service, with all that depends on its kind. */
export interface Place {
  /** True if lab writes there, and reads that back. */
  writesData: boolean;
  reach: Reach;
  /** The settings that suit it, unless the user gives others. */
  defaults?: Readonly<Record<string, string>>;
  /** Shows that a client can use it, and creates what the writer needs. @throws HostError */
  prepare(client: OnClient, signal: AbortSignal): Promise<Usage>;
}

/** Where its client goes. In a Vagrant project, a guard refuses what may lead outside. */
export type Reach =
  | { folder: string }
  | { hosts: readonly string[]; usesSocket?: boolean; overriddenBy?: readonly string[] | undefined }
  /** Why lab cannot tell. */
  | { doubt: string }
  /** Only the user's own client runs. lab connects to nothing. */
  | { isOwnClient: true };

/** A kind of target that is written as a URL. */
export interface UrlKind {
  schemes: readonly string[];
  /** Further schemes, which messages do not list. */
  aliases?: readonly string[];
  /** @throws UsageError */
  parse(parts: UrlParts): Place;
  /** What to do instead of writing a password into the URL. */
  passwordHint: string;
  /** The URLs to propose for machines that listen on a port. The user must fill in the capital letters. */
  proposals: Readonly<Record<number, (hosts: string[]) => string[]>>;
}
