// The scripts of a change plan, on a running Pacemaker that differs from the files for which they were written.
import { expect } from 'chai';
import { startCluster, withLiveCluster, type LiveCluster } from './live-pacemaker.ts';

const pairs = (tag: string, id: string, values: Record<string, string>): string => {
  const all = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}">${all.join('\n')}</${tag}>`;
};

const primitive = (id: string, type: string, params: Record<string, string>): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">
    ${pairs('instance_attributes', `${id}-params`, params)}
    <operations><op id="${id}-monitor" name="monitor" interval="2s" timeout="60s"/></operations>
  </primitive>`;

const noDelay = { startdelay: '0', stopdelay: '0', mondelay: '0' };
const properties = { 'stonith-enabled': 'false', 'dc-deadtime': '2s', 'maintenance-mode': 'false' };

const files = {
  'cib.xml': `<cib validate-with="pacemaker-3.0"><configuration>
  <crm_config>${pairs('cluster_property_set', 'cib-bootstrap-options', properties)}</crm_config>
  <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
  <resources><group id="service">
    ${primitive('app', 'Delay', noDelay)}
    ${primitive('address', 'IPaddr2', { ip: '192.0.2.50', cidr_netmask: '24', arp_count: '1' })}
  </group></resources>
  <constraints><rsc_location id="prefer-a" rsc="service" node="a" score="50"/></constraints>
  <rsc_defaults>${pairs('meta_attributes', 'build-resource-defaults', { 'resource-stickiness': '100' })}</rsc_defaults>
</configuration></cib>\n`,
  'corosync.conf': `totem {
    version: 2
    cluster_name: pair
    config_version: 7
    token: 10000
    interface {
        linknumber: 0
        knet_link_priority: 5
    }
}
nodelist {
    node {
        name: a
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
    node {
        name: b
        nodeid: 2
        ring0_addr: 192.0.2.2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
`,
};

/** Stage 1 reloads Corosync and sets the stickiness. Stage 2 restarts the service. */
const set = ['token=12000', 'rsc_defaults.resource-stickiness=200', 'app.startdelay=1'];

const maintenance = 'crm_attribute --type crm_config --name maintenance-mode';
const agent = '/usr/lib/ocf/resource.d/heartbeat/Delay';
const setDelay = (seconds: number) =>
  `crm_resource --resource app --set-parameter startdelay --parameter-value ${seconds}`;

function helpersOf({ on, run }: LiveCluster) {
  return {
    expectRun: async (call: string, status: number, pattern = /./) => {
      const result = await run(call);
      if (process.env['LAB_TEST_VERBOSE'] !== undefined)
        process.stdout.write(`$ sh ${call}\n${result.output}\n`);
      expect(result.status, result.output).to.equal(status);
      expect(result.output).to.match(pattern);
    },
    /** It changes whenever Pacemaker starts or stops a resource. */
    actions: () => on('b', `cibadmin --query --scope status | grep -E 'operation="(start|stop)"' | sort`),
    configuration: () => on('b', 'cibadmin --query --scope configuration'),
    mode: () => on('b', `${maintenance} --query --quiet`),
  };
}

describe('a change plan on a running Pacemaker', () => {
  it('changes nothing that the cluster would not survive, or that is not its own', async () => {
    await withLiveCluster(files, set, async (cluster) => {
      const { on } = cluster;
      const { expectRun, actions, configuration, mode } = helpersOf(cluster);
      const original = await configuration();
      const before = await actions();

      await on('b', "sed -i 's/priority: 5/priority: 6/' /etc/corosync/corosync.conf");
      await expectRun(
        'apply.sh 1',
        1,
        /NOT MET on b: Corosync runs as its file says\n.*knet_link_priority differs/,
      );
      await on('b', "sed -i 's/priority: 6/priority: 5/' /etc/corosync/corosync.conf");
      await expectRun('apply.sh 1', 0);
      expect(await configuration()).to.equal(original.replace('"100"', '"200"'));

      // The agent cannot work with the new value.
      await on('a', `sed -i '1a [ "$OCF_RESKEY_startdelay" != 1 ] || exit 5' ${agent}`);
      await expectRun('apply.sh 2', 2, /app belongs here, and its monitor answers 5/);
      await on('a', `sed -i 2d ${agent}`);
      expect(await actions()).to.equal(before);

      const report = primitive('report', 'Delay', noDelay);
      const order = '<rsc_order id="report-last" first="service" then="report"/>';
      await on(
        'a',
        `cibadmin -C -o resources -X '${report}'; cibadmin -C -o constraints -X '${order}'; crm_resource --wait`,
      );
      const withReport = await actions();
      await expectRun('apply.sh 2', 2, /Pacemaker would also do this: Restart report/);
      expect([await actions(), await mode()]).to.deep.equal([withReport, 'false']);
      await on('a', `cibadmin -D -X '${order}'; crm_resource --wait`);

      await expectRun('apply.sh 2', 0, /This restarts app, address/);
      await on('a', `${setDelay(2)}; crm_resource --wait`);
      await expectRun('undo.sh 2', 1, /NOT MET on a: Nobody else has changed that part/);
      await on('a', `${setDelay(1)}; crm_resource --wait; ${maintenance} --update true`);
      await expectRun('undo.sh 2', 0, /WARNING/);
      await expectRun('apply.sh 2', 1, /NOT MET on a: The cluster is healthy/);
      expect(await mode()).to.equal('true');
    });
  });

  it('continues only in its own maintenance mode, and is undone on an unhealthy cluster [long]', async () => {
    await withLiveCluster(files, set, async (cluster) => {
      const { on, until } = cluster;
      const { expectRun, configuration, mode } = helpersOf(cluster);
      const original = await configuration();
      await expectRun('apply.sh 1', 0);

      // The connection breaks in maintenance mode.
      await on(
        'a',
        "mkdir -p /usr/local/bin; printf '#!/bin/sh\\npkill -f lab-status\\n' >/usr/local/bin/crm_simulate",
      );
      await on('a', 'chmod +x /usr/local/bin/crm_simulate');
      await expectRun('apply.sh 2', 3, /nothing fails over/);
      await on('a', `rm /usr/local/bin/crm_simulate; ${maintenance} --update true`);
      await expectRun('apply.sh 2', 1, /NOT MET on a: The cluster is healthy[^]*stage 2 is half done/);
      expect(await mode()).to.equal('true');
      await on('a', `${maintenance} --update TruE`);
      await expectRun('apply.sh 2', 0);

      // The first server leaves, and the service cannot start on the other.
      await on('b', `sed -i '1a [ $1 != start ] || exit 1' ${agent}`);
      await on('a', 'pkill -x pacemakerd');
      await until('a', '! pgrep -x pacemakerd && pkill -x corosync');
      await until('b', 'crm_mon -1 | grep -i "failed resource" && crm_resource --wait');
      await expectRun('undo.sh 2', 0, /WARNING/);
      await expectRun('undo.sh 1', 0, /WARNING/);
      expect((await configuration()).replace(/ *<nvpair .*last-lrm-refresh.*\n/, '')).to.equal(original);
      await on('a', startCluster);
      await until('a', 'ip -o address show to 192.0.2.50 | grep .');
      expect(await on('a', 'corosync-cmapctl -g totem.config_version')).to.match(/= 9$/);
    });
  });
});
