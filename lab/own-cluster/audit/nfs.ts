import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import {
  allMountsOf,
  ownerOf,
  exportsWithClientList,
  isBelow,
  isInPlainClone,
  movingWith,
  resourcesOf,
  starts,
} from '../resources.ts';
import { isOn, optionOf, sourcesOf, statementsOf, valueOf } from '../source.ts';
import { isOlderThan } from '../versions.ts';
import { earlyAddresses, type DataService } from './early-addresses.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { missingConstraintSeverity } from './placement.ts';
import { privateFolder } from './private-folder.ts';

export const clientList: Rule = (configuration) =>
  exportsWithClientList(configuration).map(({ id, params, at }) =>
    finding('client-list', 'serious', optionOf(params, 'clientspec')?.at ?? at, {
      message: `The clientspec of ${id} is a list, but the agent exportfs takes only one client or network.`,
      consequence: "Debian's agent then exports nothing, so these clients cannot mount the directory.",
      remedy: 'Use one exportfs resource for each client or network.',
    }),
  );

export const waitsForLease: Rule = (configuration) => {
  const args = resourcesOf(configuration, 'nfs').map(({ params }) => valueOf(params, 'nfsd_args') ?? '');
  const leaseSeconds = Number(
    /(?:-L|--lease-time)[ =]*(\d+)/.exec(args.join(' '))?.[1] ??
      valueOf(configuration.nfsConf, 'nfsd.lease-time') ??
      90, // The default of nfsd.
  );
  const waiting = resourcesOf(configuration, 'export').flatMap(({ id, params }) => {
    const option = optionOf(params, 'wait_for_leasetime_on_stop');
    return option !== undefined && isOn(option.value) ? [{ id, at: option.at }] : [];
  });
  const total =
    waiting.length > 1 ? `, up to ${waiting.length * leaseSeconds} s for all ${waiting.length}` : '';
  return waiting.map(({ id, at }) =>
    finding('waits-for-lease', 'warning', at, {
      message: `${id} waits for the NFSv4 lease when it stops.`,
      consequence: `A planned move takes ${leaseSeconds} s longer for each such export${total}. If the stop timeout is shorter than that, the stop fails.`,
      remedy:
        'Run nfsserver in the same group as the export, with nfs_shared_infodir on the data disk, and remove wait_for_leasetime_on_stop.',
      about: [id], // The report of a run cites this finding only if this resource was slow to stop.
      set: [`${id}.wait_for_leasetime_on_stop=false`], // The part of the remedy that --set can apply.
    }),
  );
};

export const stateStaysBehind: Rule = (configuration) => {
  const consequence = 'The other server does not know the clients, so they lose their locks at a failover.';
  const ganesha = resourcesOf(configuration).filter(({ type }) => /^nfs-ganesha|^ganesha-nfs/.test(type));
  const unshared = resourcesOf(configuration)
    .filter((each) => starts(each, 'nfs'))
    .filter((server) => isInPlainClone(server) || !isStateShared(configuration, server));
  const unclear = unshared.flatMap((server) => unclearState(configuration, server) ?? []);
  return [
    ...unclear,
    ...unshared
      .filter((server) => unclearState(configuration, server) === undefined)
      .map((server) =>
        finding('state-stays-behind', 'warning', server.at, {
          message: isInPlainClone(server)
            ? `${server.id} runs on several servers, and each keeps its own NFS state.`
            : `As configured, ${server.id} does not keep its NFS state on a disk that fails over with it.`,
          consequence,
          remedy:
            configuration.cib === undefined
              ? 'Link /var/lib/nfs to a folder on such a disk. If it already is such a link, include it in the files that you audit.'
              : 'Start ocf:heartbeat:nfsserver after the file system, with nfs_shared_infodir on it, in a folder that is neither exported nor used by another service.',
          set: settingsThatMoveState(configuration, server),
        }),
      ),
    ...(isStateShared(configuration) ? [] : ganesha).map(({ id, at }) =>
      finding('not-checked', 'warning', at, {
        message: `lab does not read ganesha.conf, so it cannot tell whether the recovery state of NFS-Ganesha (${id}) fails over.`,
        consequence: 'If it does not, clients lose their locks at a failover.',
        remedy:
          'Check that /var/lib/nfs/ganesha is on shared storage, or that the RecoveryBackend is shared. Then accept this line in lab.yaml.',
      }),
    ),
  ];
};

/** Finds a unit, a script or an entry of fstab that may put the NFS state elsewhere. */
function unclearState(configuration: Configuration, server: Resource): AuditFinding | undefined {
  const unit = movingWith(configuration, server).find(({ type }) => /^var-lib-nfs\.mount$/.test(type));
  const line = sourcesOf(configuration, 'fstab', 'verbatim', 'pcs')
    .flatMap((source) => statementsOf(source))
    .find(
      ({ text }) => /\b(?:ln|mount|bind)\b/.test(text) && /\s["']?\/var\/lib\/nfs\/?["']?(?:\s|$)/.test(text),
    );
  const at = (unit ?? line)?.at;
  if (at === undefined || isInPlainClone(server)) return undefined;
  return finding('not-checked', 'warning', at, {
    message: `This line mounts or links /var/lib/nfs, and lab cannot tell whether the NFS state of ${server.id} then fails over.`,
    consequence: 'If it does not, clients lose their locks at a failover.',
    remedy: 'Check that this folder is on the disk that fails over. Then accept this line in lab.yaml.',
  });
}

/**
 * Finds a missing server scope. The severity is only `note`, because the clients might use a version
 * before NFSv4.1, or a systemd drop-in that was not collected might set the scope.
 */
export const serverScope: Rule = (configuration) =>
  resourcesOf(configuration, 'nfs')
    .filter(
      (server) =>
        configuration.cib !== undefined &&
        !configuration.sources.some(
          ({ file, text }) =>
            file.includes('nfs-server.service.d/') && /^(?!\s*[#;]).*(?:unshare|--scope)/m.test(text),
        ) &&
        isStateShared(configuration, server) &&
        scopeOf(configuration, server) === undefined &&
        ['4.1', '4.2'].some((each) => isOn(valueOf(configuration.nfsConf, `nfsd.vers${each}`) ?? 'y')) &&
        isOn(valueOf(configuration.nfsConf, 'nfsd.vers4') ?? 'y'),
    )
    .map((server) => {
      const isIgnored = optionOf(effectiveParams(server), 'nfs_server_scope') !== undefined;
      return finding('server-scope', 'note', server.at, {
        message: isIgnored
          ? `${server.id} sets nfs_server_scope, which your release of resource-agents ignores, unless your distribution has added it.`
          : `${server.id} sets no server scope, so each server reports its own host name as the scope.`,
        consequence:
          'Clients with NFSv4.1 or later then lose their locks at a failover, although the NFS state moves.',
        remedy:
          'Give all servers the same scope, unless nfs-server.service does that already: with nfs_server_scope (resource-agents 4.10 or newer), ' +
          'or with scope in [nfsd] of nfs.conf, if rpc.nfsd(8) lists that option.',
        set: settingsOfScope(configuration, server),
        ...(isIgnored && { isNotReproducedByTwin: true }),
      });
    });

/** Only OCF agents receive parameters. Those of a systemd unit or an init script have no effect. */
const effectiveParams = (server?: Resource) => (server?.agent.startsWith('ocf:') ? server.params : []);

/** nfs_server_scope came with resource-agents 4.10. */
const takesScope = (configuration: Configuration, { agent }: Resource): boolean =>
  agent.startsWith('ocf:') && !isOlderThan(configuration, 'resource-agents', '4.10');

function scopeOf(configuration: Configuration, server: Resource): string | undefined {
  const ofAgent = takesScope(configuration, server) ? valueOf(server.params, 'nfs_server_scope') : undefined;
  return ofAgent ?? valueOf(configuration.nfsConf, 'nfsd.scope');
}

function settingsOfScope(configuration: Configuration, server: Resource): string[] {
  const isNeeded = takesScope(configuration, server) && scopeOf(configuration, server) === undefined;
  return isNeeded ? [`${server.id}.nfs_server_scope=nfs`] : [];
}

/**
 * Returns the settings that put an NFS server's state on its file system. Only for an uncloned OCF resource
 * without nfs_shared_infodir, and only if there is a safe place for that folder.
 */
function settingsThatMoveState(configuration: Configuration, server: Resource): string[] {
  const { id, agent, params } = server;
  if (
    isInPlainClone(server) ||
    !agent.startsWith('ocf:') ||
    server.ownScript !== undefined ||
    optionOf(params, 'nfs_shared_infodir')
  )
    return [];
  const { folder } = privateFolder(configuration, movingWith(configuration, server), 'nfsinfo');
  if (folder === undefined) return [];
  return [`${id}.nfs_shared_infodir=${folder}`, ...settingsOfScope(configuration, server)];
}

/**
 * Where each version of NFS remembers its clients: the option in nfs.conf, and the default folders of various
 * distributions.
 */
const lockState = [
  { version: 'vers3', option: 'statd.state-directory-path', folders: ['sm', 'statd/sm'] },
  { version: 'vers4', option: 'nfsdcld.storagedir', folders: ['nfsdcld', 'nfsdcltrack', 'v4recovery'] },
];

/**
 * Returns true if the state of every enabled NFS version fails over. Without `server` (an nfsserver
 * resource), checks NFS-Ganesha.
 */
function isStateShared(configuration: Configuration, server?: Resource): boolean {
  const { nfsConf, sources, haresources } = configuration;
  const fileSystems = allMountsOf(configuration);
  // In haresources, all lines of one node fail over together.
  const nodeOf = (resource: Resource): string | undefined =>
    haresources?.find(({ resources }) => resources.includes(resource))?.node;
  const movesWithNfsResource = (each: Resource): boolean =>
    server === undefined ||
    movingWith(configuration, server).includes(each) ||
    (nodeOf(each) !== undefined && nodeOf(each) === nodeOf(server));
  const mounts = fileSystems
    .filter((each) => isInPlainClone(each) || movesWithNfsResource(ownerOf(configuration, each)))
    .map(({ params }) => valueOf(params, 'directory'));
  // If the configuration has no Filesystem resource, assume that any folder outside /var/lib/nfs moves with
  // the service.
  const isOnFailoverStorage = (folder: string | undefined): boolean =>
    folder !== undefined &&
    (fileSystems.length === 0
      ? !isBelow(folder, '/var/lib/nfs')
      : mounts.some((mount) => isBelow(folder, mount)));
  const isMountedOrLinked = (folder: string): boolean =>
    isOnFailoverStorage(folder) ||
    resourcesOf(configuration).some(
      ({ type, params }) =>
        type === 'symlink' &&
        isBelow(folder, valueOf(params, 'link')) &&
        isOnFailoverStorage(valueOf(params, 'target')),
    );
  const targetOfVarLibNfs = sources.find(({ kind }) => kind === 'nfs-state')?.text;
  if ([valueOf(effectiveParams(server), 'nfs_shared_infodir'), targetOfVarLibNfs].some(isOnFailoverStorage))
    return true;
  if (server === undefined) return isMountedOrLinked('/var/lib/nfs/ganesha');
  return lockState
    .filter(({ version }) => isOn(valueOf(nfsConf, `nfsd.${version}`) ?? 'y'))
    .every(
      ({ option, folders }) =>
        isOnFailoverStorage(valueOf(nfsConf, option)) ||
        folders.some((name) => isMountedOrLinked(`/var/lib/nfs/${name}`)),
    );
}

const nfs: DataService = { server: 'nfs', share: 'export', port: 2049, portName: 'nfs' };

/**
 * Finds addresses that can start before an exportfs resource. /etc/exports is safe: it is loaded before nfsd
 * answers.
 */
export const addressBeforeExport: Rule = (configuration, toolResults) =>
  earlyAddresses(configuration, toolResults, nfs).map(({ address, lateShare, shares, hasSafeAddress }) => {
    const severity = hasSafeAddress ? 'note' : missingConstraintSeverity(configuration, toolResults);
    return finding('address-before-export', severity, (address.parents[0] ?? address).at, {
      message: `The address ${address.id} can start before the export ${lateShare.id}, and stop after it.`,
      consequence: hasSafeAddress
        ? 'If clients mount this address, they reach a server without the export, and get EACCES or ESTALE, even on a hard mount.'
        : 'Clients reach a server without the export, and get EACCES or ESTALE, even on a hard mount.',
      remedy:
        'Start the address last, or keep port 2049 closed until the export is active, as docs/guides/portblock.md describes.',
      // The report of a run cites this finding only if one of these exports was missing.
      about: shares.map(({ id }) => id),
      earlyAddress: address.id,
    });
  });
