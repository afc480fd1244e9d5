/** Formats a time for ids and folder names, so that they sort chronologically: `20261218T165804Z`. */
export function idTime(at: Date): string {
  return at.toISOString().replaceAll(/[-:]/g, '').replace(/\.\d+/, '');
}
