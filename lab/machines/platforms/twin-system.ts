import { debian12 } from './debian-12.ts';
import { debian13 } from './debian-13.ts';
import { debianImage } from './debian-image.ts';
import type { Platform } from './platform.ts';

/** Packages that twins (copies of a user's cluster) leave out. Only the built-in stacks use them. */
const omitted = ['user-mode-linux', 'busybox-static', 'opensmtpd', 'bsd-mailx'];

const added = [
  ...['crmsh', 'pcs', 'python3-packaging'],
  ...['corosync-qdevice', 'corosync-qnetd', 'sbd', 'keepalived'],
  ...['postgresql', 'nginx', 'samba', 'targetcli-fb', 'socat'],
  // For the resource agents that monitor web servers.
  'wget',
];

const disabledUnits = [
  ...['pcsd', 'pcsd-ruby', 'corosync-qdevice', 'corosync-qnetd', 'sbd', 'keepalived'],
  ...['postgresql', 'nginx'],
  ...['smbd', 'nmbd', 'samba-ad-dc'],
  ...['rtslib-fb-targetctl', 'targetclid', 'targetclid.socket'],
];

export type TwinSystem = Platform & { image: NonNullable<Platform['image']> };

/**
 * Twins have separate images, so that their extra packages do not slow down the image build for the built-in
 * stacks.
 */
function twinSystemOf(release: number, parent: Platform, extraPackages: readonly string[]): TwinSystem {
  const image = debianImage(parent.image?.suite ?? '');
  return {
    name: `debian-${release}-twin`,
    title: `Debian ${release} twin`,
    init: 'systemd',
    haltNowCommand: parent.haltNowCommand,
    parent,
    image: {
      ...image,
      packages: [...image.packages.filter((name) => !omitted.includes(name)), ...added, ...extraPackages],
      disabledUnits,
    },
  };
}

/** The default guest system for twins. */
export const twinSystem = twinSystemOf(12, debian12, ['sosreport']);

/** The system with Pacemaker 3. It is used on request, or if the user's files need it. */
export const newerTwinSystem = twinSystemOf(13, debian13, ['fence-agents-sbd']);
