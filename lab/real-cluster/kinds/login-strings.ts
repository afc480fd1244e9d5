// Targets that hold a login. No message repeats them.
import { UsageError } from '../../util/errors.ts';
import { addresses } from './address.ts';
import { mysqlPasswordFile } from './mysql.ts';
import { postgresPasswordFile } from './postgres.ts';
import { kindOfScheme } from './url-kinds.ts';
import { hasPassword } from './url.ts';

/** @throws UsageError for a URL with a password or a token */
export function ensureNoPassword(text: string): void {
  if (!hasPassword(text)) return;
  const [, scheme = ''] = /([a-z+]+):\/\//i.exec(text) ?? [];
  throw new UsageError(
    'a URL has a password or a token, which reports and process lists would show',
    (kindOfScheme(scheme.toLowerCase()) ?? addresses).passwordHint,
  );
}

/**
 * Refuses what would otherwise be taken for a relative path or a host, such as `host=db password=x`,
 * `app:x@db/shop` or `www/health?key=x`.
 * @throws UsageError
 */
export function ensureNoConnectionString(text: string): void {
  const isPathOrUrl = /^(?:[\w.@-]+:)?(?:\.{0,2}[\\/]|[a-z+]+:\/\/)/i.test(text);
  if (isPathOrUrl || !/[=?]|:.*@/s.test(text)) return;
  throw new UsageError(
    'a target is neither a path nor a URL; it is not repeated here, because it may have a password',
    `write a URL such as postgres://user@host/database or https://host/health, and put a password into ${postgresPasswordFile} or ${mysqlPasswordFile}; begin a folder with ./`,
  );
}
