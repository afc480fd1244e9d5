import { expect } from 'chai';
import { isCandidate } from '../../../lab/own-cluster/input/file-kinds.ts';
import { secretStandIn, withoutSecrets } from '../../../lab/util/text/secrets.ts';

/** From the metadata of resource-agents, fence-agents and cluster-glue in Debian 12 and 13. */
const ofAgents =
  `access_key admin_password api_key apikey check_passwd community db_passwd erlang_cookie hexadecimal_kg ilo_password
  incoming_password key monitor_password monpassword passwd password replication_passwd secret secret_key snmp_priv_passwd test_pass
  test_passwd token`.split(/\s+/);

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
    ...ofAgents.flatMap((name) => [`params ${name}=hush`, `<nvpair name="${name}" value="hush"/>`]),
    'params password=a,b=hush',
    'options="username=svc,password=it\'shush,vers=3"',
    'options="username=svc%hush"',
    '<nvpair name="options" value="user=a,pass=a&amp;hush"/>',
    '<nvpair name="run_opts" value="-e DB_PASSWORD=&quot;a hush&quot;"/>',
    'java_opts="-Djavax.net.ssl.keyStorePassword=hush"',
    'passwd="$6$salt$hush"',
    'extraopt="ldap secret = hush"',
    'nsupdate_opts="-y hmac-sha256:name:hush"',
    'url=amqp://a:p@ss/hush@mq/x',
    'git clone http://hush@192.0.2.1/a',
    'status=http://192.0.2.1/a?user=b&api_key=hush',
    '<recipient id="a" value="hush"/>',
    'alert chat /bin/chat \\\n to { "http://192.0.2.1/hush" } \\\n to hush',
    'pcs alert recipient add chat value=hush',
    '  Recipient: chat (value=hush)',
    'attributes url=https://chat.example.com/hooks/hush',
    '# curl http://192.0.2.1/bot123456789:AAAAAAAAAAAAhush0/send',
    'curl -u admin:hush 192.0.2.1',
    'curl -H "Authorization: Bearer hush" -H \'X-Api-Key: hush\' -d \'{"token": "hush"}\'',
    'mysqladmin -uroot -phush ping',
    'ipmitool -H a \\\n -P "a hush" power off',
    'backup --password hush',
    'echo hacluster:hush | chpasswd',
    'echo "a hush" | passwd --stdin hacluster',
    'auth_pass "a hush"',
    '-----BEGIN RSA PRIVATE KEY-----\nhush\nhush\n-----END RSA PRIVATE KEY-----',
    'Filesystem(a): ERROR: mount -o user=a,password=hush //nas/a /mnt failed',
  ])
    it(`are replaced in ${JSON.stringify(text)}, and no line moves`, () => {
      const clean = withoutSecrets(text);
      expect(clean).to.include(secretStandIn).and.not.include('hush');
      expect(withoutSecrets(clean)).to.equal(clean);
      expect(clean.split('\n')).to.have.length(text.split('\n').length);
    });

  it('leave the rest of a list, of a command and of XML', () => {
    const text =
      'options="password=X,vers=3"\nPASS=X; run\n<a value="b=c?pwd=X&amp;d=e"/>\nmysql -pX | sort -p1';
    expect(withoutSecrets(text)).to.equal(text.replaceAll('X', secretStandIn));
  });

  for (const text of [
    'password=$PASSWORD passwd="${OTHER}" secret=$(cat /root/a)',
    'statusurl=http://localhost:80/server-status hypervisor=qemu+ssh://root@a/system',
    ': ${OCF_RESKEY_password=${password_default}}; PASS=""',
    'mysqladmin -P3306 ping',
    '# See https://example.com/manual',
    'Failed password for root; token_retransmit=5 operation_key="a_start_0"',
  ])
    it(`are not in ${text}`, () => {
      expect(withoutSecrets(text)).to.equal(text);
    });

  it('do not include the token of Corosync, or the path of its key', () => {
    const text = 'token: 1000\nkeyfile: /etc/key\npcs cluster setup a b totem token=1000';
    expect(withoutSecrets(text)).to.equal(text);
  });
});

describe('a file with a key', () => {
  it('is not opened, even if it is a template', () => {
    const files = ['tls.key', 'tls.key.j2', 'authkeys.erb', 'notify.sh.j2'];
    expect(files.filter((name) => isCandidate(`etc/keepalived/${name}`))).to.deep.equal(['notify.sh.j2']);
  });
});
