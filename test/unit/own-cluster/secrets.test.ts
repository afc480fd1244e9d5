import { expect } from 'chai';
import { secretStandIn, withoutSecrets } from '../../../lab/util/secrets.ts';

describe('secrets in the files of a cluster', () => {
  for (const text of [
    'net { shared-secret\n"a; hush"; }',
    'net { shared-secret hush; }',
    '<nvpair id="a" value="a>hush" name="passwd"/>',
    'params login=admin password="a hush" \\\n delay=5',
    "pcs stonith create a fence_apc snmp_priv_passwd='a hush'",
    'pcs host auth a b -u hacluster -p hush',
    '#stonith_host * baytech 192.0.2.1 admin hush\nnode a',
    'totem {\n key: hush\n}',
  ])
    it(`are replaced in ${JSON.stringify(text)}, and no line moves`, () => {
      const clean = withoutSecrets(text);
      expect(clean).to.include(secretStandIn).and.not.include('hush');
      expect(clean.split('\n')).to.have.length(text.split('\n').length);
    });

  it('do not include the token of Corosync, or the path of its key', () => {
    const text = 'token: 1000\nkeyfile: /etc/key\npcs cluster setup a b totem token=1000';
    expect(withoutSecrets(text)).to.equal(text);
  });
});
