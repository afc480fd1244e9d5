/**
 * Adds a full stop to a message and capitalises its first word, unless that word is a name such as ha.cf or
 * drbdadm.
 */
export function asSentence(text: string): string {
  return text
    .replace(
      /^(?!drbd|crm|pcs|lab\b|heartbeat|haresources|keepalived|exports)[a-z]+(?= )/,
      (word) => word.charAt(0).toUpperCase() + word.slice(1),
    )
    .replace(/\.?$/, '.');
}
