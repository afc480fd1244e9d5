/** Gives a message its full stop, and its capital unless it begins with a name such as ha.cf or drbdadm. */
export function asSentence(text: string): string {
  return text
    .replace(
      /^(?!drbd|crm|pcs|lab\b|heartbeat|haresources|keepalived|exports)[a-z]+(?= )/,
      (word) => word.charAt(0).toUpperCase() + word.slice(1),
    )
    .replace(/\.?$/, '.');
}
