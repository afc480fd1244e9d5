export interface SshEndpoint {
  host: string;
  port: number;
  user: string;
  /** OpenSSH private key. */
  privateKey: string;
  /** The node's only acceptable host key, as in a .pub file: `ssh-ed25519 AAAA...`; or who learns the key of a new machine. */
  hostKey: string | { learn: (hostKey: string) => void };
  algorithms?: { kex?: readonly string[]; serverHostKey?: readonly string[]; cipher?: readonly string[] };
}

/** @param shown the key's blob, which begins with the name of its type (RFC 4253, 6.6) */
export function acceptsHostKey(hostKey: SshEndpoint['hostKey'], shown: Buffer): boolean {
  const blob = shown.toString('base64');
  if (typeof hostKey === 'string') return (hostKey.split(/\s+/)[1] ?? '') === blob;
  hostKey.learn(`${shown.toString('latin1', 4, 4 + shown.readUInt32BE(0))} ${blob}`);
  return true;
}
