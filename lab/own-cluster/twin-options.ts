import { z } from 'zod';
import { strictShape } from '../util/input/strict-schema.ts';

const SystemName = z.enum(['debian-12', 'debian-13']);
export type SystemName = z.infer<typeof SystemName>;

/** The section `twin` in lab.yaml: settings that cannot be derived from the cluster's files. */
export const TwinOptions = strictShape({
  address: z
    .ipv4()
    .optional()
    .describe(
      'Service address that scenarios test; can be set even if the files have none. Default: the first address that moves with a disk, or else the first address in the files',
    ),
  export: z
    .string()
    .regex(/^\/[\w./-]*$/, 'expected an absolute path')
    .optional()
    .describe('Folder that NFS exports, if the files have no export'),
  system: z
    .union(
      [SystemName, z.record(z.string(), SystemName)],
      'expected debian-12 or debian-13, or one of them for each server, e.g. { nfs1: debian-12, nfs2: debian-13 }',
    )
    .optional()
    .describe(
      'debian-12, debian-13, or one for each server, e.g. { nfs1: debian-12, nfs2: debian-13 }. Default: the release of each server, if the files show both; debian-13 if they show Pacemaker 3 or need the resource agents of Debian 13, or else debian-12',
    ),
  clients: z
    .enum(['nfs', 'iscsi', 'smb', 'mariadb', 'postgresql', 'http', 'records', 'connect'])
    .optional()
    .describe(
      'What the clients do. Default: connect if port is set, or else the first of these that the service offers',
    ),
  port: z.int().min(1).max(65_535).optional().describe('TCP port for http and connect'),
  keep: z
    .array(z.string())
    .optional()
    .describe('Resources that get no stand-in, because your own packages provide them'),
  debs: z.string().optional().describe('Folder with .deb files for the image'),
  apt: strictShape({
    source: z
      .string()
      .regex(
        /^https?:\/\/[\w.:/~%+-]+(?: [\w./-]+)+$/,
        'expected "URL suite component..."; the URL must not contain a login',
      ),
    key: z.string().describe('File with the key of this source, in ASCII armour'),
    packages: z.array(z.string().regex(/^[a-z0-9][\w.+:=~-]*$/, 'expected name or name=version')).min(1),
  })
    .optional()
    .describe('An apt source, and the packages that the image takes from it'),
});
export type TwinOptions = z.infer<typeof TwinOptions>;
