import { addresses } from './address.ts';
import { mysql } from './mysql.ts';
import { postgres } from './postgres.ts';
import { redis } from './redis.ts';
import type { UrlKind } from './target.ts';

export const urlKinds: readonly UrlKind[] = [postgres, mysql, redis, addresses];

export function kindOfScheme(scheme: string): UrlKind | undefined {
  return urlKinds.find(({ schemes, aliases = [] }) => [...schemes, ...aliases].includes(scheme));
}
