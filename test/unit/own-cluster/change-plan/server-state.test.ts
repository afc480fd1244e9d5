import { expect } from 'chai';
import { differenceOf, stateOf } from '../../../../lab/own-cluster/change-plan/server-state.ts';

const cib = (members: string, properties = '') => `<configuration>
<crm_config><cluster_property_set id="set">${properties}</cluster_property_set></crm_config>
<resources><group id="g">${members}</group></resources>
</configuration>`;
const a =
  '<primitive id="a" type="Dummy"><operations><op id="one" name="monitor" interval="10s"/></operations></primitive>';
const b = '<primitive id="b" type="Dummy"/>';
const changesTo = (after: string, before = cib(a + b)) => differenceOf(stateOf(before), stateOf(after));

describe('the state of a server', () => {
  it('ignores counters, empty sets and the ids that tools make up', () => {
    const written = a.replace('"one"', '"a-monitor"').replace('<operations>', '<meta_attributes id="m"/>$&');
    const refresh = '<nvpair id="r" name="last-lrm-refresh" value="17"/>';
    expect(
      changesTo(`file /etc/corosync/corosync.conf: config_version: 9\n${cib(written + b, refresh)}`),
    ).to.deep.equal([]);
  });

  it('shows another value, another order of a group, and a line that is there twice', () => {
    expect(changesTo(cib(a.replace('10s', '20s') + b))).to.deep.equal([
      '+ cib a operations op interval=20s name=monitor',
      '- cib a operations op interval=10s name=monitor',
    ]);
    expect(changesTo(cib(b + a))).to.deep.equal(['+ cib g b a', '- cib g a b']);
    expect(changesTo('running x 1\nrunning x 1\n', 'running  x 1\n')).to.deep.equal(['+ running x 1']);
  });
});
