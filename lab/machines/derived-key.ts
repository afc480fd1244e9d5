import { createHash, createPrivateKey, createPublicKey } from 'node:crypto';

const keyType = 'ssh-ed25519';
/** The fixed prefix of an ed25519 private key in PKCS #8 format (RFC 8410). */
const pkcs8Start = Buffer.from('302e020100300506032b657004220420', 'hex');
const publicBytes = 32;

/**
 * Derives an ed25519 key pair in OpenSSH format, so that a cluster built twice from one image gets the same
 * keys. With random keys, sshd would execute a different number of CPU instructions, which changes the timing
 * in virtual time.
 */
export function deriveKeyPair(secret: string, purpose: string): { privateKey: string; publicKey: string } {
  const seed = createHash('sha256').update(`${secret}\0${purpose}`).digest();
  const key = createPublicKey(
    createPrivateKey({ key: Buffer.concat([pkcs8Start, seed]), format: 'der', type: 'pkcs8' }),
  );
  const point = key.export({ format: 'der', type: 'spki' }).subarray(-publicBytes);
  const publicPart = Buffer.concat([sshString(keyType), sshString(point)]);
  // PROTOCOL.key of OpenSSH: no cipher, one key, and a number that is written twice to recognise a wrong
  // password.
  const check = createHash('sha256').update(seed).digest().subarray(0, 4);
  const keyPair = Buffer.concat([seed, point]);
  const secretPart = Buffer.concat([check, check, publicPart, sshString(keyPair), sshString(purpose)]);
  const padding = Buffer.from([1, 2, 3, 4, 5, 6, 7].slice(0, (8 - (secretPart.length % 8)) % 8));
  const file = Buffer.concat([
    Buffer.from('openssh-key-v1\0'),
    ...[sshString('none'), sshString('none'), sshString(''), Buffer.from([0, 0, 0, 1])],
    ...[sshString(publicPart), sshString(Buffer.concat([secretPart, padding]))],
  ]);
  const lines = file.toString('base64').match(/.{1,70}/g) ?? [];
  return {
    privateKey: [
      '-----BEGIN OPENSSH PRIVATE KEY-----',
      ...lines,
      '-----END OPENSSH PRIVATE KEY-----',
      '',
    ].join('\n'),
    publicKey: `${keyType} ${publicPart.toString('base64')} ${purpose}`,
  };
}

/** Encodes an SSH string: the length, followed by the bytes. */
function sshString(content: string | Buffer): Buffer {
  const bytes = Buffer.from(content);
  const size = Buffer.alloc(4);
  size.writeUInt32BE(bytes.length);
  return Buffer.concat([size, bytes]);
}
