// Targets that hold a login. No message repeats them.
import { UsageError } from '../../util/errors.ts';
import { isListed, libpqParameters } from '../../util/text/harmless-words.ts';
import { mysqlPasswordFile } from './mysql.ts';
import { postgresPasswordFile } from './postgres.ts';
import { hasPassword, parametersOf, type UrlParts } from './url.ts';

/** @throws UsageError for a URL with a password or a token */
export function ensureNoPassword(text: string): void {
  if (!hasPassword(text)) return;
  const problem = 'a URL has a password or a token, which reports and process lists would show';
  if (/postgres(?:ql)?:\/\//i.test(text))
    throw new UsageError(
      problem,
      `put it into ${postgresPasswordFile} on the client, as host:port:database:user:password, with mode 600`,
    );
  if (/(?:mysql|mariadb):\/\//i.test(text))
    throw new UsageError(
      problem,
      `put it into ${mysqlPasswordFile} on the client, as password=... below [client], with mode 600`,
    );
  throw new UsageError(problem, 'name a page that needs no login, or use --client with curl and ~/.netrc');
}

/**
 * Refuses what would otherwise be taken for a relative path or a host, such as `host=db password=x`,
 * `app:x@db/shop` or `www/health?key=x`.
 * @throws UsageError
 */
export function ensureNoConnectionString(text: string): void {
  const isPathOrUrl = /^(?:[\w.@-]+:)?(?:\.{0,2}[\\/]|[a-z]+:\/\/)/i.test(text);
  if (isPathOrUrl || !/[=?]|:.*@/s.test(text)) return;
  throw new UsageError(
    'a target is neither a path nor a URL; it is not repeated here, because it may have a password',
    `write a URL such as postgres://user@host/database or https://host/health, and put a password into ${postgresPasswordFile} or ${mysqlPasswordFile}; begin a folder with ./`,
  );
}

/** psql gets the URL as an argument, and quotes the parameters that it refuses. @throws UsageError */
export function ensureLibpqParameters({ query }: UrlParts): void {
  const isWellFormed = /^(?:\?(?:\w+=(?:[^&=%]|%(?!00)[\da-f]{2})*(?:&|$))*)?$/i.test(query);
  if (isWellFormed && parametersOf(query).every(([name]) => isListed(name, `${libpqParameters} options`)))
    return;
  throw new UsageError(
    'the postgres:// URL has a parameter that is malformed, or that lab does not know',
    'write name=value, with %3D for = in a value; put other parameters into ~/.pg_service.conf, and name it with service=',
  );
}
