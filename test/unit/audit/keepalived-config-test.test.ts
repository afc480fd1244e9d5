import { expect } from 'chai';
import { keepsFromStarting } from '../../../lab/own-cluster/audit/finding.ts';
import { UsageError } from '../../../lab/util/errors.ts';
import type { Files } from '../../own-clusters/files.ts';
import { keepalivedAudit } from './keepalived-audit.ts';
import { block, check, conf, front, onRelease, pair, servers, tracks, unicast } from './keepalived-files.ts';

const withOptions = (...more: string[]): Files => pair((priority) => conf(front(priority, ...more)));
const changed = (from: string | RegExp, to: string): Files =>
  pair((priority) => conf(check(0), front(priority, tracks('web'))).replace(from, to));
const withBlocks = (...blocks: string[]): Files => pair((priority) => conf(front(priority), ...blocks));
const withoutInterface = pair((priority) =>
  conf(front(priority, unicast(`10.0.0.${priority}`, `10.0.0.${210 - priority}`))).replace(
    'interface eth0',
    '',
  ),
);
const signed = withOptions(
  block('auth_hmac', 'key 1 file:/etc/keepalived/key', 'active_key 1'),
  'advert_int 1',
);
const noAddress = 'No client can reach the address on this server.';
const noCheck = 'It ignores the check. When the service fails, nothing takes over.';

/** keepalived objects to each of these in the sandbox, but not on a server that has what they name. */
const correct: Record<string, Files> = {
  'interfaces that this host lacks': withOptions(
    'interface bond0.20',
    'use_vmac',
    block('track_interface', 'ens224'),
    block('virtual_ipaddress_excluded', '2001:db8::50/64 dev ens256'),
    block('virtual_routes', '0.0.0.0/0 via 192.0.2.1 dev ens256 table uplink'),
  ),
  'users and programs that this host lacks': pair((priority) =>
    conf(
      block('global_defs', 'enable_script_security', 'script_user watcher watchers'),
      block('vrrp_script web', 'script "/usr/bin/ncat -z localhost 80"', 'user proxy'),
      front(priority, tracks('web'), 'notify_master "/usr/bin/logger master" syslog adm'),
    ),
  ),
  'options of users on one line': pair((priority) =>
    conf('global_defs { script_user watcher }', check(0), front(priority, tracks('web'))),
  ),
  'a tracked process': pair((priority) =>
    conf(
      block('vrrp_track_process proxy', 'process haproxy'),
      front(priority, block('track_process', 'proxy')),
    ),
  ),
  'a network namespace': pair((priority) => conf('net_namespace front', front(priority))),
  'iptables, which this build lacks': withBlocks(block('global_defs', 'vrrp_iptables', 'vrrp_ipsets')),
  'a virtual server with an option of release 1.2': withBlocks(
    block(
      'virtual_server 192.0.2.50 80',
      'lb_kind DR',
      'nat_mask 255.255.255.0',
      block('real_server 192.0.2.61 80', block('MISC_CHECK', 'misc_path /usr/bin/probe', 'user probe')),
    ),
  ),
  'options of later releases': withBlocks(
    block('global_defs', 'use_symlink_paths', 'vrrp_delay_after_boot 5'),
  ),
  'a block of a later release': signed,
  'that block on a release that has it': onRelease('2.4.1', signed),
  'an instance without addresses': changed(/virtual_ipaddress \{[^}]*\}/, ''),
  'no_virtual_ipaddress with version 3': changed(
    /virtual_ipaddress \{[^}]*\}/,
    'version 3\nno_virtual_ipaddress',
  ),
  'unicast without an interface on 2.2.8': onRelease('2.2.8', withoutInterface),
  'braces without a space': changed(/ \{/g, '{'),
  'a long password, and an interval of zero for ARP': pair((priority) =>
    conf(
      block('global_defs', 'vrrp_garp_interval 0'),
      front(
        priority,
        'state SLAVE',
        block('authentication', 'auth_type PASS', 'auth_pass longer-than-eight'),
      ),
    ),
  ),
  'a no-break space in a comment': changed('interface eth0', 'interface eth0 # the\u00a0front'),
};

const faulty: Record<string, [Files, ...string[]]> = {
  'a router id above 255': [
    changed('_id 7', '_id 300'),
    "serious rejected ash/keepalived.conf:7: keepalived reports: (FRONT): VRID '300' not valid - must be between 1 & 255. It does not start.",
  ],
  'a semicolon after the router id of one server': [
    servers(conf(front(110)), conf(front(100)).replace('_id 7', '_id 7;')),
    "serious rejected yew/keepalived.conf:3: keepalived reports: (FRONT): VRID '7;' not valid - must be between 1 & 255. It does not start.",
  ],
  'a missing interface': [
    changed('interface eth0', ''),
    'serious rejected ash/keepalived.conf:5: keepalived reports: (FRONT) Unknown interface. It does not start.',
  ],
  'a misspelt interface': [
    changed('interface eth0', 'interfce eth0'),
    "serious rejected ash/keepalived.conf:6: keepalived reports: Unknown keyword 'interfce'. It does not start.",
  ],
  'the loopback as the interface': [
    changed('eth0', 'lo'),
    'serious rejected ash/keepalived.conf:6: keepalived reports: (FRONT) cannot use a loopback interface (lo) for vrrp - ignoring. It does not start.',
  ],
  'unicast without an interface on 2.2.7': [
    onRelease('2.2.7', withoutInterface),
    'serious rejected ash/keepalived.conf:1: FRONT has no interface. keepalived 2.2.5 to 2.2.7, and releases before 2.1, need one even with unicast. It does not start.',
  ],
  'an option without a value': [
    withOptions('advert_int'),
    'serious rejected ash/keepalived.conf:8: keepalived reports: Configuration line starting `advert_int` is missing a parameter after keyword `advert_int` at word position 2. It does not start.',
  ],
  'a quote that does not end': [
    changed('nginx"', 'nginx'),
    `serious rejected ash/keepalived.conf:2: keepalived reports: Unterminated quote 'script "/usr/bin/pgrep nginx'. It does not start.`,
  ],
  'no-break spaces as indentation': [
    changed(/^(?=interface|virtual_r|priority)/gm, '\u00a0\u00a0'),
    "serious rejected ash/keepalived.conf:6: keepalived reports: Unknown keyword '<U+00A0>interface'. It does not start.",
  ],
  'no-break spaces everywhere, in files that are named after roles': [
    {
      'keepalived-master.conf': conf(front(110)).replaceAll(' ', '\u00a0'),
      'keepalived-backup.conf': conf(front(100)),
    },
    `serious rejected keepalived-master.conf:1: keepalived reports: Unknown keyword 'vrrp_instance<U+00A0>FRONT<U+00A0>'. ${noAddress}`,
  ],
  'an invisible character before the address': [
    changed('192.0', '\u200b192.0'),
    `serious rejected ash/keepalived.conf:10: keepalived reports: VRRP parsed invalid IP <U+200B>192.0.2.50/24. skipping IP. ${noAddress}`,
  ],
  'an address that is none': [
    changed('2.50/', '2.500/'),
    `serious rejected ash/keepalived.conf:10: keepalived reports: VRRP parsed invalid IP 192.0.2.500/24. skipping IP. ${noAddress}`,
  ],
  'addresses of both families in one list': [
    changed('/24', '/24\n2001:db8::50/64'),
    `serious rejected ash/keepalived.conf:11: keepalived reports: (FRONT): address family must match VRRP instance [2001:db8::50/64] - ignoring. ${noAddress}`,
  ],
  'a misspelt list of checks': [
    changed('track_script', 'track_scripts'),
    `serious rejected ash/keepalived.conf:12: keepalived reports: Unknown keyword 'track_scripts'. ${noCheck}`,
  ],
  'a misspelt block that ends the instance before its addresses': [
    changed('virtual_ipaddress', `${block('authentification', 'auth_type PASS')}\nvirtual_ipaddress`),
    `serious rejected ash/keepalived.conf:9: keepalived reports: Unknown keyword 'authentification'. ${noAddress}`,
  ],
  'a check that is defined inside the instance': [
    withOptions(check(0), tracks('web')),
    `serious rejected ash/keepalived.conf:8: keepalived reports: Unknown keyword 'vrrp_script'. ${noCheck}`,
  ],
  'two instances with one name': [
    withBlocks(front(100, 'virtual_router_id 8').replace('2.50', '2.51')),
    `serious rejected ash/keepalived.conf:9: keepalived reports: vrrp instance FRONT already defined. ${noAddress}`,
  ],
  'a mistake in a rule, which does not cost the address': [
    withOptions(block('virtual_rules', 'to 198.51.100./24 table 2')),
    'warning unknown-option ash/keepalived.conf:9: keepalived reports: VRRP parsed invalid IP 198.51.100./24. skipping IP. It ignores this setting.',
  ],
  'a misspelt setting': [
    withOptions('no_preempt'),
    "warning unknown-option ash/keepalived.conf:8: keepalived reports: Unknown keyword 'no_preempt'. It ignores this setting.",
  ],
  'a host name as the only peer of one server, which then uses multicast': [
    servers(
      conf(front(110, block('unicast_peer', '10.0.0.2'))),
      conf(front(100, block('unicast_peer', 'ash'))),
    ),
    'serious servers-differ yew/keepalived.conf:8: FRONT uses multicast to 224.0.0.18 on yew, but unicast on ash. Even without a failure, ash and yew both hold 192.0.2.50.',
    'warning unknown-option yew/keepalived.conf:9: keepalived reports: Configuration error: VRRP instance[FRONT] malformed unicast peer address[ash]. Skipping. It ignores this setting.',
  ],
  'a block that the release of the servers lacks': [
    onRelease('2.2.8', signed),
    'warning unknown-option ash/keepalived.conf:8: auth_hmac needs keepalived 2.4.0, but this server has 2.2.8. It ignores this setting, and after an unknown block also the rest of the instance.',
  ],
  'an objection that an old release may not share': [
    onRelease('1.2.13', changed('/24', '/24\n2001:db8::50/64')),
    'warning not-checked ash/keepalived.conf:11: keepalived reports: (FRONT): address family must match VRRP instance [2001:db8::50/64] - ignoring.',
  ],
  'a mistake in an included file': [
    {
      'keepalived.conf': 'include conf.d/*.conf\n',
      'conf.d/front.conf': conf(front(100)).replace('_id 7', '_id 0'),
    },
    "serious rejected conf.d/front.conf:3: keepalived reports: (FRONT): VRID '0' not valid - must be between 1 & 255. It does not start.",
  ],
};

describe("keepalived's own test of its file", function () {
  const { clusterOf, findingsOf, verdictsOf } = keepalivedAudit(this, 'keepalived-config-test');

  for (const [name, files] of Object.entries(correct))
    it(`has no finding for ${name}`, async () => {
      const findings = (await findingsOf(files)).filter(({ id }) => id !== 'not-read');
      const isAboutContent = (message: string) => !message.startsWith('No resource that serves');
      expect(findings.map(({ message }) => message).filter(isAboutContent)).to.deep.equal([]);
    });

  for (const [name, [files, ...expected]] of Object.entries(faulty))
    it(`finds ${name}`, async () => {
      const verdicts = await verdictsOf(files);
      expect(verdicts.filter((each) => !each.includes('No resource that serves'))).to.deep.equal(expected);
    });

  const firstFindingFor = async (name: string) => (await findingsOf(faulty[name]?.[0] ?? {}))[0];

  it('names a no-break space, and the option that was probably meant', async () => {
    expect((await firstFindingFor('no-break spaces as indentation'))?.remedy).to.contain(
      'no-break space (U+00A0)',
    );
    expect((await firstFindingFor('a misspelt interface'))?.remedy).to.equal('Did you mean interface?');
  });

  it('knows that a refused file starts nothing', async () => {
    const found = await findingsOf(faulty['a router id above 255']?.[0] ?? {});
    expect(found.filter(keepsFromStarting)).to.have.length(1);
  });

  it('only notes an unknown option that cannot affect a failover', async () => {
    const found = await findingsOf(withBlocks(block('global_defs', 'smtp_connection_timeout 30')));
    expect(found.map(({ severity, id }) => `${severity} ${id}`)).to.deep.equal(['note unknown-option']);
  });

  it('only notes vrrp_strict in an instance, where keepalived ignores it', async () => {
    const found = await findingsOf(withOptions('vrrp_strict'));
    expect(found.map(({ severity, id }) => `${severity} ${id}`)).to.deep.equal(['note unknown-option']);
  });

  it('masks a password that follows a no-break space', async () => {
    const cluster = await clusterOf(withOptions(block('authentication', '\u00a0auth_pass\u00a0do-not-keep')));
    expect(JSON.stringify(cluster)).to.not.contain('do-not-keep');
  });

  const many = (count: number, textOf: (n: number) => string): string[] =>
    Array.from({ length: count }, (_, n) => textOf(n));
  const tooLarge = {
    '2,500 VRRP instances; the limit is 255': many(2500, (n) => front(100).replace('FRONT', `I${n}`)),
    '256 checks; the limit is 255': [...many(256, (n) => check(0, `c${n}`)), front(100)],
    '1,001 virtual addresses; the limit is 1,000': [
      front(100, block('virtual_ipaddress_excluded', ...many(1000, (n) => `2001:db8::${n}`))),
    ],
    '100,008 lines; the limit is 100,000': [...many(100_000, () => '# nothing'), front(100)],
  };
  for (const [excess, blocks] of Object.entries(tooLarge))
    it(`refuses ${excess}`, async () => {
      const error = await clusterOf({ 'keepalived.conf': `${blocks.join('\n')}\n` }).catch(
        (caught: unknown) => caught,
      );
      expect(error)
        .to.be.instanceOf(UsageError)
        .with.property('message')
        .that.contains(`keepalived.conf has ${excess}`);
    });
});
