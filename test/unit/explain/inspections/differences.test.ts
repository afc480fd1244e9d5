import { expect } from 'chai';
import { differencesAt } from '../../../../lab/explain/evidence/inspections.ts';
import type { OutageInspection } from '../../../../lab/results/cluster/inspection.ts';
import {
  active,
  afterMove,
  baseUnits,
  dataMount,
  inspectedRun,
  rootMount,
  standby,
  type InspectedRun,
} from '../../../fixtures/inspected-run.ts';

function differences(now: OutageInspection, healthy: InspectedRun['healthy'] = {}): string[] {
  const found = differencesAt(now, inspectedRun({ healthy, outages: [now] }));
  return found.map(
    ({ machine = 'cluster', change, topic, line }) => `${machine} ${change} ${topic}: ${line}`,
  );
}

describe('what differs from the healthy cluster', () => {
  it('is nothing after a clean takeover, or while the service is stopped', () => {
    expect(
      [afterMove(), afterMove({ nfs02: standby(22) })].flatMap((each) => differences(each)),
    ).to.deep.equal([]);
  });

  it('includes new and missing lines of a machine and of Pacemaker', () => {
    expect(
      differences(
        afterMove({
          sv01: { route: [], file: ['/etc/fstab'] },
          pacemaker: { failure: ['start of fs on nfs01'] },
        }),
      ),
    ).to.deep.equal([
      'cluster added failure: start of fs on nfs01',
      'sv01 missing route: 192.168.33.0/24 dev eth0 proto kernel scope link src 192.168.33.11',
      'sv01 added file: /etc/fstab',
    ]);
  });

  it('includes the parts of the service that its new server lacks', () => {
    expect(differences(afterMove({ nfs02: { mount: [rootMount], unit: baseUnits } }))).to.deep.equal([
      `nfs02 missing mount: ${dataMount}`,
      'nfs02 missing unit: nfs-mountd.service',
    ]);
  });

  it('includes what one of two servers with the same address lacks', () => {
    expect(differences(afterMove({ nfs01: active(21), nfs02: { mount: [rootMount] } }))).to.deep.equal([
      `nfs02 missing mount: ${dataMount}`,
    ]);
  });

  it('leaves out the parts of another service', () => {
    const web = {
      address: ['192.168.33.22/24 on eth0', '192.168.33.30/24 on eth0'],
      mount: [rootMount, '/dev/drbd1 /www ext4 rw'],
    };
    const now = afterMove({ nfs01: active(21), nfs02: standby(22) });
    const run = inspectedRun({ healthy: { nfs02: web }, outages: [now] });
    const services = run.cluster.services.flatMap((each) => [
      each,
      { ...each, addresses: ['192.168.33.30'] },
    ]);
    expect(differencesAt(now, { ...run, cluster: { ...run.cluster, services } })).to.deep.equal([]);
  });

  it('leaves out a topic that got no answer in either inspection', () => {
    expect(differences(afterMove({ nfs02: { mount: undefined, link: undefined } }))).to.deep.equal([]);
    expect(differences(afterMove(), { nfs01: { mount: undefined, export: undefined } })).to.deep.equal([]);
  });

  it('leaves out a unit that no boot starts, unless it is the cluster manager', () => {
    expect(differences(afterMove({ nfs01: { unit: ['ssh.service'] } }))).to.deep.equal([
      'nfs01 missing unit: pacemaker.service',
    ]);
  });

  it('leaves out the name that Pacemaker gives the cluster', () => {
    const cib = ['group svc fs nfs vip', 'property cluster-name=shop', 'property maintenance-mode=true'];
    expect(differences(afterMove({ pacemaker: { cib } }))).to.deep.equal([
      'cluster added cib: property maintenance-mode=true',
    ]);
  });

  it('leaves out the attributes of a lost server', () => {
    const now = afterMove({ pacemaker: { cib: [] } });
    delete now.machines['nfs01'];
    const cib = ['node nfs01 pingd=1', 'node nfs02 pingd=1'];
    expect(differences(now, { pacemaker: { cib } })).to.deep.equal([
      'cluster missing cib: node nfs02 pingd=1',
    ]);
  });

  it('leaves out exports without an NFS server, and the port on which DRBD waits for its peer', () => {
    const nfs01 = {
      export: ['/srv/share *(rw)'],
      listening: ['0.0.0.0:22 sshd', '192.168.33.21:7789 kernel'],
    };
    expect(differences(afterMove({ nfs01 }))).to.deep.equal([]);
  });

  it('does not call the parts of the service new if their first server was never inspected', () => {
    const now = afterMove();
    const run = inspectedRun({ outages: [now] });
    delete run.inspections?.healthy?.machines['nfs01'];
    expect(differencesAt(now, run)).to.deep.equal([]);
  });
});
