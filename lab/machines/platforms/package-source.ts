import { resolve } from 'node:path';
import { z } from 'zod';
import { strictShape } from '../../util/input/strict-schema.ts';
import { unlessThrows } from '../../util/errors.ts';

/**
 * An HTTP(S) URL with an optional login, port and path. Characters that would need quoting in apt's files are
 * not allowed.
 */
const address = String.raw`https?://([\w.~%!$&*+=:-]+@)?[A-Za-z0-9.-]+(:\d+)?(/[\w.~%+=:/-]*)?`;

function matching(pattern: string, rule: string) {
  return z
    .string()
    .regex(new RegExp(`^(${pattern})$`), rule)
    .refine((text) => !text.includes('/') || (URL.canParse(text) && hasPlainLogin(text)), rule);
}

/** Rejects a login with spaces or control characters, because apt's files cannot represent them. */
function hasPlainLogin(url: string): boolean {
  const { username, password } = new URL(url);
  const login = unlessThrows(() => decodeURIComponent(username + password));
  return login !== undefined && !/[\s\p{Cc}]/u.test(login);
}

/**
 * Where the packages of the system image come from. Omitted values are taken from this host's apt settings.
 */
export const PackageSource = strictShape({
  mirror: matching(address, 'expected an address such as http://mirror.example.com/debian')
    .optional()
    .describe("Mirror of Debian's main archive, for the packages of the system image"),
  proxy: matching(`none|${address}`, 'expected none or an address such as http://proxy.example.com:3128')
    .optional()
    .describe('HTTP proxy for these packages; none connects directly'),
  cloudImage: z
    .string()
    .regex(/^[^\p{Cc}]{1,2000}$/u, 'expected an address or a path')
    .optional()
    .describe(
      'For the base box of Vagrant: a mirror of https://cloud.debian.org/images/cloud, or a .qcow2 file',
    ),
});
export type PackageSource = z.infer<typeof PackageSource>;

/**
 * Returns the environment variables that pass these settings to a Vagrantfile. A path is relative to `cwd`.
 */
export function sourceVariables(
  { mirror, proxy, cloudImage }: PackageSource,
  cwd: string,
): Record<string, string> {
  const isPath = cloudImage !== undefined && !/^\w+:\/\//.test(cloudImage);
  const proxies = ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY'];
  return {
    ...(mirror === undefined ? {} : { LAB_MIRROR: mirror }),
    ...(cloudImage === undefined ? {} : { LAB_CLOUD_IMAGE: isPath ? resolve(cwd, cloudImage) : cloudImage }),
    ...(proxy === undefined
      ? {}
      : Object.fromEntries(proxies.map((name) => [name, proxy === 'none' ? '' : proxy]))),
  };
}
