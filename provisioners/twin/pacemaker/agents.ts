import type { Resource } from '../../../lab/own-cluster/cluster.ts';
import { kindOf, isPromotable, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import type { Element } from '../../../lab/own-cluster/tools/element.ts';
import { isSbdDevice } from '../../../lab/own-cluster/fencing.ts';
import { setAgent } from '../../parts/pacemaker/pacemaker-cib.ts';
import type { Layout } from '../layout.ts';
import { runsUnchanged, unitOf } from '../own-scripts.ts';
import { dataFolderOf, postgresPrograms } from '../services/database-servers.ts';
import { sbdDisks } from '../shared-disks.ts';
import { kdumpSeconds, powerSwitchParams } from './fence-devices.ts';
import { removePairs, setPairs } from './pairs.ts';

/** Parameters that the twin removes, because they refer to paths or accounts on the user's system. */
const siteSpecificParams: Partial<Record<ResourceKind, RegExp>> = {
  apache: /^(?:configfile|httpd|envfiles|statusurl|test\w+|client|port)$/,
  nginx: /^(?:configfile|httpd|status10\w+|test\w+|port)$/,
  mariadb: /^(?:binary|client_binary|config|log|pid|socket|user|group|test_\w+)$/,
  postgresql: /^(?:pgctl|psql|pglibs|config|logfile|socketdir|pgdba|pgdb|monitor_\w+)$/,
  nfs: /^nfs_init_script$/,
  drbd: /^(?:drbdconf|require_drbd_module_version\w*)$/,
  target: /^(?:allowed_initiators|incoming_\w+)$/,
  lun: /^allowed_initiators$/,
};

const standardAgents: Partial<Record<ResourceKind, string>> = {
  drbd: 'ocf:linbit:drbd',
  ping: 'ocf:pacemaker:ping',
  mariadb: 'ocf:heartbeat:mysql',
};

/** Adapts a primitive's agent and parameters so that it can run in the twin, and reports the differences as stand-ins. */
export function adaptAgent(layout: Layout, resource: Resource, primitive: Element): void {
  const { id, agent, type, at, params } = resource;
  const kind = kindOf(resource);
  const isCloudAddress = kind === 'address' && !type.startsWith('IPaddr');
  const report = (text: string): void => {
    layout.addCaveat(at, `${id}: ${text}`);
  };
  const replace = (other: string): void => {
    if (agent.replace(/\.service$/, '') === other) return;
    setAgent(primitive, other);
    report(`${other} runs instead of ${agent}.`);
  };
  const unit = unitOf(layout, resource);
  if (runsUnchanged(layout, resource) || type === 'fence_watchdog') return;
  if (isSbdDevice(resource)) {
    const isDebian12 = layout.system.release === 12;
    removePairs(primitive, (name) => !/^pcmk_/.test(name));
    replace(isDebian12 ? 'stonith:external/sbd' : 'stonith:fence_sbd');
    const paths = sbdDisks(layout).map(({ path }) => path);
    // The power_timeout of fence_sbd must be longer than SBD's msgwait.
    setPairs(
      primitive,
      isDebian12 ? { sbd_device: paths.join(';') } : { devices: paths.join(','), power_timeout: '3600' },
    );
  } else if (kind === 'fence') {
    removePairs(primitive, (name) => !/^(?:delay|pcmk_delay_\w+|pcmk_(?:reboot|off)_\w+)$/.test(name));
    removePairs(primitive, (name) => name === 'provides', 'meta_attributes');
    setPairs(setAgent(primitive, 'stonith:fence_lab'), powerSwitchParams(layout, resource));
    report(
      kdumpSeconds(resource) === undefined
        ? `the lab's power switch replaces ${type}, with your delays. It needs no network, and switches at once unless you set fence.actSeconds.`
        : 'twins write no crash dumps, so this device fails after its timeout.',
    );
  } else if (isCloudAddress && resource === layout.address) {
    removePairs(primitive, () => true);
    setPairs(setAgent(primitive, 'ocf:heartbeat:IPaddr2'), { ip: layout.networks.service });
    report(
      type === 'azure-lb'
        ? `the address ${layout.networks.service} replaces the load balancer. On your cluster, its health probes make stalls longer.`
        : 'IPaddr2 replaces the cloud agent. On your cluster, cloud API calls make stalls longer.',
    );
  } else if (kind === 'other' && unit !== undefined) {
    removePairs(primitive, () => true);
    setAgent(primitive, `systemd:${unit}`);
  } else if (kind === 'other' || isCloudAddress) {
    removePairs(primitive, () => true);
    setAgent(primitive, `ocf:pacemaker:${isPromotable(resource) ? 'Stateful' : 'Dummy'}`);
    report(`an agent that does nothing replaces ${agent}.`);
  } else if (unit !== undefined && !agent.startsWith('ocf:')) replace(`systemd:${unit}`);
  else {
    replace(standardAgents[kind] ?? `ocf:heartbeat:${type}`);
    const removed = removePairs(primitive, (name) => siteSpecificParams[kind]?.test(name) === true);
    if (removed.length > 0) report(`the twin does not use your ${removed.join(', ')}.`);
    if (kind === 'mariadb') setPairs(primitive, { datadir: dataFolderOf(layout, resource) });
    const options = valueOf(params, 'additional_parameters') ?? '';
    const kept = options.replace(/--(?:bind[-_]address=(?:localhost|127\S+)|skip[-_]networking\S*)/g, '');
    if (kept !== options) {
      setPairs(primitive, { additional_parameters: kept });
      report("your database accepts no remote connections; the twin's does, so that its clients can write.");
    }
    if (kind === 'postgresql')
      setPairs(primitive, {
        pgdata: dataFolderOf(layout, resource),
        pgctl: `${postgresPrograms(layout)}/pg_ctl`,
        psql: `${postgresPrograms(layout)}/psql`,
      });
    const implementation = valueOf(params, 'implementation');
    if (type.startsWith('iSCSI') && implementation !== 'tgt' && implementation !== 'lio-t') {
      setPairs(primitive, { implementation: 'lio-t' });
      report('the twin uses LIO as its iSCSI target.');
    }
  }
}
