// One NFS cluster on a shared disk, in each language of Pacemaker. Its address starts before its export.
import type { FileChange } from '../../../../lab/own-cluster/patch/change.ts';
import { filesOf, type Files } from '../../../own-clusters/files.ts';

const corosync = { 'corosync.conf': filesOf('shared-disk')['corosync.conf'] ?? '' };

export const inCrm: Files = {
  ...corosync,
  'crm.txt': `node 1: nfs1
node 2: nfs2
primitive power stonith:fence_ipmilan \\
	params ip=203.0.113.11 username=fence password=hunter2 pcmk_host_list="nfs1 nfs2" \\
	op monitor interval=60s
# The monitor had interval=5s.
primitive files Filesystem \\
	params device="/dev/sdb" directory="/srv/nfs" fstype=xfs \\
	op monitor interval=20s timeout="40s"
primitive nfsd nfsserver \\
	op monitor interval=20s
primitive address IPaddr2 \\
	params ip=192.0.2.100 cidr_netmask=24 \\
	op monitor interval=20s
primitive share exportfs \\
	params directory="/srv/nfs/share" fsid=1 clientspec="192.0.2.0/24" options="rw,sync" \\
	op monitor interval=20s
group service files nfsd address share
property cib-bootstrap-options: \\
	stonith-timeout=60s \\
	priority-fencing-delay=10s
`,
};

export const inPcs: Files = {
  ...corosync,
  'setup.sh': `#!/bin/sh
pcs cluster cib new.xml
pcs -f new.xml stonith create power fence_ipmilan ip=203.0.113.11 username=fence password=hunter2 pcmk_host_list="nfs1 nfs2"
pcs -f new.xml property set stonith-timeout=60s priority-fencing-delay=10s # not stonith-timeout=5s
pcs -f new.xml resource create files Filesystem device=/dev/sdb directory=/srv/nfs fstype=xfs \\
  op monitor interval=20s timeout=40s --group service
pcs -f new.xml resource create nfsd nfsserver --group service
pcs -f new.xml resource create address IPaddr2 ip=192.0.2.100 cidr_netmask=24 --group service
pcs -f new.xml resource create share exportfs directory=/srv/nfs/share fsid=1 clientspec=192.0.2.0/24 options=rw,sync --group service
pcs cluster cib-push new.xml --config
pcs status
`,
};

function primitive(id: string, type: string, params: Record<string, string>, timeout = ''): string {
  const pairs = Object.entries(params).map(
    ([name, value]) => `\n            <nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  const set = `\n          <instance_attributes id="${id}-params">${pairs.join('')}\n          </instance_attributes>`;
  const agent = id === 'power' ? 'class="stonith"' : 'class="ocf" provider="heartbeat"';
  return `<primitive id="${id}" ${agent} type="${type}">${pairs.length > 0 ? set : ''}
          <operations>
            <op id="${id}-monitor" name="monitor" interval="20s"${timeout}/>
          </operations>
        </primitive>`;
}

export const inXml: Files = {
  ...corosync,
  'cib.xml': `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <!-- <nvpair id="old" name="stonith-timeout" value="5s"/> -->
        <nvpair value='60s' id="timeout" name="stonith-timeout"/>
        <nvpair id="delay" name="priority-fencing-delay" value="10s"/>
      </cluster_property_set>
    </crm_config>
    <nodes><node id="1" uname="nfs1"/><node id="2" uname="nfs2"/></nodes>
    <resources>
        ${primitive('power', 'fence_ipmilan', { ip: '203.0.113.11', password: 'hunter2', pcmk_host_list: 'nfs1 nfs2' })}
      <group id="service">
        ${primitive('files', 'Filesystem', { device: '/dev/sdb', directory: '/srv/nfs', fstype: 'xfs' }, ' timeout="40s"')}
        ${primitive('nfsd', 'nfsserver', {})}
        ${primitive('address', 'IPaddr2', { ip: '192.0.2.100', cidr_netmask: '24' })}
        ${primitive('share', 'exportfs', { directory: '/srv/nfs/share', fsid: '1', clientspec: '192.0.2.0/24', options: 'rw,sync' })}
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
`,
};

export const inPcsConfig: Files = {
  ...corosync,
  'pcs-config.txt': `Cluster Name: nfs
Corosync Nodes:
 nfs1 nfs2
Pacemaker Nodes:
 nfs1 nfs2

Resources:
 Group: service
  Resource: files (class=ocf provider=heartbeat type=Filesystem)
   Attributes: device=/dev/sdb directory=/srv/nfs fstype=xfs
   Operations: monitor interval=20s timeout=40s (files-monitor)
  Resource: nfsd (class=ocf provider=heartbeat type=nfsserver)
   Operations: monitor interval=20s (nfsd-monitor)
  Resource: address (class=ocf provider=heartbeat type=IPaddr2)
   Attributes: ip=192.0.2.100 cidr_netmask=24
   Operations: monitor interval=20s (address-monitor)
  Resource: share (class=ocf provider=heartbeat type=exportfs)
   Attributes: directory=/srv/nfs/share fsid=1 clientspec=192.0.2.0/24 options=rw,sync
   Operations: monitor interval=20s (share-monitor)

Stonith Devices:
 Resource: power (class=stonith type=fence_ipmilan)
  Attributes: ip=203.0.113.11 pcmk_host_list="nfs1 nfs2"
  Operations: monitor interval=60s (power-monitor)

Cluster Properties:
 priority-fencing-delay: 10s
 stonith-timeout: 60s
`,
};

export const languages = { crmsh: inCrm, pcs: inPcs, XML: inXml };

export const recipes: FileChange[] = [
  { change: 'address last', recipe: { kind: 'address-last', address: 'address' } },
  { change: 'portblock', recipe: { kind: 'portblock', address: 'address', port: 2049 } },
];

/** Settings of each kind: those that the files have, and those that they lack. */
export const pacemakerSettings = [
  'token=2000',
  'consensus=2600',
  'wait_for_all=1',
  'property.stonith-timeout=90s',
  'property.cluster-recheck-interval=60s',
  'rsc_defaults.resource-stickiness=200',
  'op_defaults.timeout=30',
  'power.pcmk_delay_base=nfs1:7s',
  'files.monitor.timeout=50s',
  'files.monitor.interval=15s',
  'files.monitor.on-fail=fence',
  'files.stop.timeout=70s',
  'files.migration-threshold=3',
  'service.failure-timeout=600',
];

/** Returns the cluster with constraints instead of its group. The address is not ordered after the export. */
export function withoutGroup(files: Files): Files {
  const pairs = [
    ['files', 'nfsd'],
    ['nfsd', 'share'],
    ['nfsd', 'address'],
  ];
  const each = (lines: (leader: string, follower: string) => string): string =>
    pairs.map(([leader = '', follower = '']) => lines(leader, follower)).join('\n');
  const inCrmsh = each((a, b) => `order ${a}-${b} Mandatory: ${a} ${b}\ncolocation ${b}-${a} inf: ${b} ${a}`);
  const ofPcs = each(
    (a, b) => `pcs constraint order ${a} then ${b}\npcs constraint colocation add ${b} with ${a}`,
  );
  const asXml = each(
    (a, b) =>
      `<rsc_order id="${a}-${b}" first="${a}" then="${b}"/>\n<rsc_colocation id="${b}-${a}" score="INFINITY" rsc="${b}" with-rsc="${a}"/>`,
  );
  const changed = (text: string): string =>
    text
      .replace(/^group .*/m, inCrmsh)
      .replaceAll(/ --group service|<\/?group\b.*/g, '')
      .replace('pcs status', ofPcs)
      .replace('<constraints/>', `<constraints>\n${asXml}\n</constraints>`);
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [file, changed(text)]));
}

const heartbeat = filesOf('heartbeat-nfs');
const haCf = heartbeat['ha.cf'] ?? '';
const tunedHaCf = haCf.replace('deadtime 12', 'deadtime 6').replace('initdead 30\n', '$&warntime 3\n');
const timers = ['deadtime=6', 'warntime=3'];

interface AwkwardFiles {
  files: Record<string, string | Buffer>;
  set: string[];
  /** The files that change. */
  expected: Record<string, string | Buffer>;
}

/** Returns a case in which ha.cf has another form. */
function haCfAs(form: (text: string) => Record<string, string | Buffer>): AwkwardFiles {
  const others = Object.fromEntries(Object.entries(heartbeat).filter(([file]) => file !== 'ha.cf'));
  return { files: { ...others, ...form(haCf) }, set: timers, expected: form(tunedHaCf) };
}

const nodesFirst = (text: string): string =>
  text.replace(/^([^]*initdead 30\n(?:warntime 3\n)?)([^]*)$/, '$2$1');

/** Files for which a diff is easy to get wrong. */
export const awkwardFiles: Record<string, AwkwardFiles> = {
  'a file with CRLF': haCfAs((text) => ({ 'ha.cf': text.replaceAll('\n', '\r\n') })),
  'a file with a byte-order mark': haCfAs((text) => ({
    'ha.cf': `\ufeff${text.replace(/^([^]*?)(deadtime.*\n)/, '$2$1')}`,
  })),
  'a file without a final newline': haCfAs((text) => ({ 'ha.cf': nodesFirst(text).trimEnd() })),
  'a file with a comment in Latin-1': haCfAs((text) => ({
    'ha.cf': Buffer.from(text.replace('deadtime', '# f\xfcr alle\n$&'), 'latin1'),
  })),
  'a file with passwords near the change': haCfAs((text) => ({
    'ha.cf': text
      .replace('deadtime', 'stonith_host north external/ipmi south 203.0.113.2 admin hunter2 lan\n$&')
      .replace('ping', 'stonith_host south external/ipmi north 203.0.113.1 admin hunter2 lan\n$&'),
  })),
  'a folder for each server, with a space in its name': haCfAs((text) => ({
    'server north/ha.cf': text,
    'server south/ha.cf': text.replace('192.0.2.12', '192.0.2.11'),
  })),
  'a here-document': haCfAs((text) => ({
    'setup.sh': `#!/bin/sh\necho deadtime 12\ncat >/etc/ha.d/ha.cf <<END\n${text}END\ncat >/etc/motd <<END\ndeadtime 12\nEND\n`,
  })),
};

/** Returns the files of a system without the bugs of Debian, so that a plan has no corrections. */
export const onRocky = (files: Files): Files => ({
  ...files,
  'etc/os-release': 'PRETTY_NAME="Rocky Linux 9.4"\n',
});
