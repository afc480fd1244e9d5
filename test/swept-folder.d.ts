export function sweptFolder(prefix: string): { folder: string; remove: () => Promise<void> };
