import { closest, distance } from 'fastest-levenshtein';
import { kindOf } from '../resources.ts';
import type { Option } from '../source.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { words } from '../../util/text/words.ts';
import { metaAttributes } from '../model/cib.ts';

/**
 * Option names that no tool can list, and the rule that finds misspelt ones. Sources: Pacemaker Explained 1.1
 * to 3.0, corosync.conf(5), votequorum(5), corosync-qdevice(8), ha.cf(5).
 */

const operationAttributes = words(`
  id name interval timeout role on-fail enabled record-pending start-delay interval-origin requires description depth OCF_CHECK_LEVEL`);

const fenceParameters = [
  ...words(
    'pcmk_host_map pcmk_host_list pcmk_host_check pcmk_host_argument pcmk_delay_max pcmk_delay_base pcmk_action_limit',
  ),
  ...words('reboot off on list monitor status').flatMap((action) =>
    words('action timeout retries').map((what) => `pcmk_${action}_${what}`),
  ),
];

/** Properties in addition to those that the daemons of Pacemaker 2.1 list. */
const otherProperties = words(`
  last-lrm-refresh expected-quorum-votes default-resource-stickiness default-action-timeout is-managed-default node-pending-timeout
  crmd-integration-timeout crmd-finalization-timeout crmd-transition-delay fencing-enabled fencing-action fencing-timeout
  fencing-watchdog-timeout fencing-max-attempts fencing-reaction`);

const corosyncKeys = words(`
  totem logging quorum nodelist node interface member device net heuristics logger_subsys system resources nozzle amf service aisexec
  compatibility version cluster_name cluster_uuid config_version transport ip_version secauth crypto_cipher crypto_hash crypto_model
  keyfile key threads netmtu token token_coefficient token_retransmit token_retransmits_before_loss_const token_warning hold join
  send_join consensus merge downcheck fail_recv_const seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size
  max_messages miss_count_const vsftype clear_node_high_bit rrp_mode link_mode ringnumber linknumber bindnetaddr broadcast mcastaddr
  mcastport ttl memberaddr knet_transport knet_link_priority knet_ping_interval knet_ping_timeout knet_ping_precision knet_pong_count
  knet_mtu knet_pmtud_interval knet_compression_model knet_compression_level knet_compression_threshold ip_dscp
  provider expected_votes two_node wait_for_all last_man_standing last_man_standing_window auto_tie_breaker auto_tie_breaker_node
  allow_downscale votes model timeout sync_timeout host port algorithm tie_breaker tls mode interval name nodeid quorum_votes
  ring0_addr ring1_addr ring2_addr ring3_addr ring4_addr ring5_addr ring6_addr ring7_addr timestamp fileline function_name to_stderr
  to_logfile to_syslog logfile logfile_priority syslog_facility syslog_priority debug subsys tags ver user group`);

const haCfDirectives = words(`
  apiauth auto_failback autojoin baud bcast cluster compression compression_threshold conn_logd_time coredumps crm deadping deadtime
  debug debugfile env hbgenmethod hopfudge initdead keepalive log_badpack logfacility logfile max_rexmit_delay mcast mcast6 memreserve
  msgfmt nice_failback node pacemaker ping ping6 ping_group hbaping realtime respawn failfast rtprio serial stonith stonith_host
  traditional_compression ucast ucast6 udp udpport use_logd uuidfrom warntime watchdog`);

/**
 * Finds misspelt options. A name that resembles no known one is accepted: it may be user-defined or from
 * another version.
 */
export const unknownOption: Rule = ({ cib, corosync, haCf = [] }) => {
  const resources = cib?.resources ?? [];
  const corosyncNames = [
    ...(corosync?.options ?? []),
    ...(corosync?.sections ?? []).map(({ path, at }) => ({ name: path, at })),
  ].map(({ name, at }) => ({ name: name.replace(/.*\./, ''), at }));
  return [
    ...misspelt(haCf, haCfDirectives, 'heartbeat').map((each): AuditFinding => ({
      ...each,
      severity: 'serious',
      consequence: 'heartbeat does not start.',
    })),
    ...misspelt(corosyncNames, corosyncKeys, 'Corosync'),
    ...(corosync?.invalidLines ?? []).map(({ text, at }) =>
      finding('unknown-option', 'warning', at, {
        message: `'${text}' is not an option, because it has no colon.`,
        consequence: 'Corosync 1 and 2 skip the line; Corosync 3 does not start.',
        remedy: `Did you mean '${text.replace(/^[\w-]+\s*=?\s*/, (name) => `${closest(name, corosyncKeys)}: `)}'?`,
      }),
    ),
    ...misspelt(cib?.properties ?? [], [...(cib?.knownProperties ?? []), ...otherProperties], 'Pacemaker'),
    ...misspelt(
      [
        ...(cib?.defaults ?? []),
        ...resources.flatMap((each) => [each, ...each.parents]).flatMap(({ meta }) => meta),
      ],
      metaAttributes,
      'Pacemaker',
    ),
    ...misspelt(
      [...(cib?.operationDefaults ?? []), ...resources.flatMap(({ operations }) => operations.flat())],
      operationAttributes,
      'Pacemaker',
    ),
    ...resources.flatMap((each) =>
      misspelt(
        each.params,
        kindOf(each) === 'fence' ? fenceParameters : (cib?.knownParams[each.agent] ?? []),
        each.type,
      ),
    ),
  ];
};

function misspelt(
  options: readonly Pick<Option, 'name' | 'at'>[],
  known: readonly string[],
  program: string,
): AuditFinding[] {
  return options.flatMap(({ name, at }) => {
    if (known.length === 0 || known.includes(name) || hasPlaceholder(name)) return [];
    const suggestion = closest(name.toLowerCase(), known);
    const maxTypos = name.length < 5 ? 1 : 2;
    if (distance(name.toLowerCase(), suggestion) > maxTypos) return [];
    return finding('unknown-option', 'warning', at, {
      message: `${program} has no option ${name}; did you mean ${suggestion}?`,
      consequence: 'It is ignored, as if you had not set it.',
      remedy: `Write ${suggestion}.`,
    });
  });
}
