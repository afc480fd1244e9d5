import { expect } from 'chai';
import { isCandidate } from '../../../lab/own-cluster/input/file-kinds.ts';
import { secretStandIn, withoutSecrets } from '../../../lab/util/text/secrets.ts';
import { shownCommand } from '../../../lab/util/text/shown-command.ts';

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
    'auth_pass $hush',
    'params passwd=$hush password="${hush}" secret=$(hush) token=`hush`',
    '//nas/a /mnt cifs username=svc,password=$hush,vers=3 0 0',
    'auth_hmac {\n key 1 hex:hush\n key 2 "a hush"\n @one key 3 hush\n # key 4 hush\n}',
    'auth_hmac { key 1 hush }',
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
    'statusurl=http://localhost:80/server-status hypervisor=qemu+ssh://root@a/system',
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

/** In these texts, § marks the place of a secret. */
const inOptions = [
  'curl -sku admin:§ http://192.0.2.9/',
  'curl -uadmin:§ --proxy-user=a:§ 192.0.2.9',
  'curl -H X-Api-Key:§ -H "X-Auth: §" -H \'Cookie: §\' --oauth2-bearer § a',
  'wget --http-password=§ --password § --header="Authorization: Basic §" a',
  'smbclient //files/share -U svc%§ -c ls',
  'net ads join -Uadmin%§',
  'iscsiadm -m node -o update -n node.session.auth.password -v §',
  'iscsiadm --name=node.session.auth.password_in --value=§ -m node',
  'iscsiadm -v § -n discovery.sendtargets.auth.password',
  'crm_resource -r fence --set-parameter passwd --parameter-value §',
  'crm resource param fence set passwd §',
  'racadm -r 192.0.2.9 -p § serveraction powercycle',
  'racadm set iDRAC.Users.2.Password §',
  'racadm config -g cfgUserAdmin -o cfgUserAdminPassword -i 2 §',
  'ipmitool -I lanplus -p 623 -U admin -vP § power off',
  'ipmitool user set password 2 §',
  'ipmipower -h a -p § --off',
  'fence_ipmilan -P -p § -a a',
  'sshpass -p § ssh -p 2222 peer mkdir -p a',
  'sshpass -p§ ssh peer',
  'mysql -uapp -Bp§ -P3306 orders',
  '"$MYSQL" -p§ orders',
  'MYSQL_OPTS="-p§"',
  'snmpget -v2c -c § a; snmpset -A § -X§ a',
  'ldapsearch -xw § -b a',
  'redis-cli -a § ping; redis-cli config set masterauth §',
  'sqlplus -s system/§@orders',
  'rabbitmqctl add_user app §',
  'own-tool -u admin -h 192.0.2.9 -p § off',
  'own-tool -p § -u admin',
  'own-tool --user admin:§ -storepass §',
  'own-tool app:§@tcp(db)/orders',
  'echo § | sudo -S true; chpasswd <<< §',
  "printf '%s\\n' § | kinit admin",
  'run(["ipmitool", "-P", "§", "--password", "§"])',
  'script "/usr/bin/mysqladmin -p§" # "quoted"',
  'params cmdline_options="--password §" user=app',
  '<nvpair name="cmdline_options" value="--password §"/><nvpair name="user" value="app"/>',
  '<nvpair name="monitor" value="curl -su &quot;a:§&quot; b; ipmitool -P &apos;§&apos;"/>',
  ': "${API_TOKEN:=§}" ${DB_PASSWORD:-§}',
];

/** Here the secret is in quotes, so it may contain spaces and the signs of a shell. */
const inQuotes = [
  'curl -su "admin:§" a',
  "smbclient -U 'svc%§' //a/b",
  'own-tool "--password=§" --secret \'§\' a',
  'Environment="DB_PASSWORD=§"',
  'ipmitool -P "§" power off',
  "mysql -p'§' orders",
  'script "/bin/check --password \\"§\\""',
  'psql -c "ALTER ROLE app WITH PASSWORD \'§\'"',
];

describe('secrets in the options of commands', () => {
  for (const [texts, secrets] of [
    [inOptions, ['hush', '$hush', 'Hu5h!+=#']],
    [inQuotes, ['a hush', 'a; hush | $b']],
  ] as const)
    for (const text of texts)
      it(`are replaced in ${text}, and nothing else is`, () => {
        for (const secret of [...secrets, secretStandIn])
          expect(withoutSecrets(text.split('§').join(secret))).to.equal(text.replaceAll('§', secretStandIn));
      });

  it("are hidden in a user's own command too, where the policy is never the weaker one", () => {
    const commands = [...inOptions, ...inQuotes].map((text) => text.replaceAll('§', 'hush'));
    const shown = commands.flatMap((each) => [shownCommand([each]), shownCommand(['ssh', 'nfs1', each])]);
    expect(shown.filter((each) => each.includes('hush'))).to.deep.equal([]);
    expect(withoutSecrets('./fence.sh hush')).to.include('hush');
    expect(shownCommand(['./fence.sh hush'])).to.equal('./fence.sh …');
  });

  it('are replaced with all their quoted parts', () => {
    expect(withoutSecrets("ipmitool -P 'it'\\''s a hush' -k $'a hush' on")).to.equal(
      `ipmitool -P '${secretStandIn}' -k ${secretStandIn} on`,
    );
  });

  for (const text of [
    'sudo -u postgres mkdir -p data',
    'ssh -l root -p 2222 peer',
    'start-stop-daemon -u app -p /run/app.pid',
    'docker run -u 1000:1000 -p 80:80 a; chpst -u app:app b',
    'date -u +%H:%M; date -u "+%F %T"',
    'mysql -p orders',
    'pg_dump --no-password orders',
    'crm_attribute -n standby -v on',
    'key 1 file:/etc/keepalived/keys/a\nactive_key 1',
    '<nvpair value="--password " name="options"/><nvpair name="a" value="mysql -p"/><b c="d"/>',
    'pcs cluster setup a b totem token=3000; : ${TOKEN:=3000}',
  ])
    it(`are not in ${text}`, () => {
      expect(withoutSecrets(text)).to.equal(text);
    });

  it('are searched in a time that grows with the length of the text, not with its square', () => {
    const starts = [
      'pass=<',
      'pass={{',
      'user=',
      '<nvpair ',
      'shared-secret',
      '-u "a:',
      '${pass:-',
      ' ',
      '-u a ',
    ];
    const more = [
      '-----BEGIN PRIVATE KEY-----',
      'curl -u ',
      'echo ',
      ';',
      '"--pass=',
      'key 1 ',
      '\n',
      '://a:',
    ];
    const cpuTime = (text: string): number => {
      const before = process.cpuUsage();
      withoutSecrets(text);
      return process.cpuUsage(before).user;
    };
    for (const start of [...starts, ...more]) {
      const textOf = (length: number): string => start.repeat(length / start.length);
      // Sixteen times the text would take 256 times as long. The constant covers the clock's resolution.
      expect(cpuTime(textOf(320_000)), start).to.be.below(64 * (cpuTime(textOf(20_000)) + 10_000));
    }
  }).timeout(300_000);
});

describe('a file with a key', () => {
  it('is not opened, even if it is a template', () => {
    const files = ['tls.key', 'tls.key.j2', 'authkeys.erb', 'notify.sh.j2'];
    expect(files.filter((name) => isCandidate(`etc/keepalived/${name}`))).to.deep.equal(['notify.sh.j2']);
  });
});
