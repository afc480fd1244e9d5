import type { Entry } from './entry.ts';

export const keepalivedFindings = {
  'forced-promotion': {
    finds: 'a keepalived script promotes DRBD by force',
    reason: 'The replica is promoted even with old or half-copied data.',
    remedy: 'Remove --force, and let the script retry for a while if DRBD refuses.',
    examples: [
      {
        given: 'This script is notify_master.',
        file: 'start.sh',
        wrong: ['set -e', 'drbdadm primary --force web'],
        right: [
          'set -e',
          'tries=0',
          'until drbdadm primary web; do',
          '    tries=$((tries + 1))',
          '    [ $tries -lt 30 ]',
          '    sleep 1',
          'done',
        ],
      },
    ],
    scenario: 'stale-standby',
    source: 'drbdadm(8), primary --force',
  },
  'stop-keeps-disk': {
    finds: 'keepalived can stop without demoting DRBD',
    reason:
      'When keepalived stops, the other server gets the address, but not the disk. notify_stop is not ' +
      'enough, because keepalived kills it after 1 s.',
    remedy: 'Demote DRBD in a script, and set that as shutdown_script in global_defs.',
    exceptions: 'You may always demote DRBD yourself before you stop keepalived.',
    examples: [
      {
        given: 'stop.sh stops the service, unmounts the file system, and demotes DRBD.',
        file: 'keepalived.conf',
        wrong: ['global_defs {', '}'],
        right: [
          'global_defs {',
          '    shutdown_script /etc/keepalived/stop.sh',
          '    shutdown_script_timeout 60',
          '}',
        ],
      },
    ],
    scenario: 'planned-switchover',
    source: 'keepalived.conf(5), shutdown_script; keepalived, vrrp_daemon.c',
  },
  'never-demoted': {
    finds: 'keepalived moves the address away from a running server, but no script demotes DRBD there',
    reason:
      'A running master steps down when a check or an interface fails, or when a server with a higher ' +
      'priority returns. The address moves, but DRBD stays primary on the old master. The service stays ' +
      'down until someone demotes it.',
    remedy:
      "Stop the service, unmount, and run 'drbdadm secondary' in a script. Set it as notify_backup and " +
      'notify_fault. If a check stops keepalived, also set it as shutdown_script in global_defs.',
    exceptions: 'A command that lab cannot follow may demote DRBD. The finding is then a warning.',
    examples: [
      {
        given: 'stop.sh stops the service, unmounts the file system, and demotes DRBD.',
        file: 'keepalived.conf',
        wrong: ['notify_master /etc/keepalived/start.sh'],
        right: [
          'notify_master /etc/keepalived/start.sh',
          'notify_backup /etc/keepalived/stop.sh',
          'notify_fault /etc/keepalived/stop.sh',
        ],
      },
    ],
    source: 'keepalived.conf(5), notify_backup and notify_fault',
  },
  'drops-clients': {
    finds: 'keepalived drops the packets to its own address, because of vrrp_strict or no_accept',
    reason:
      'keepalived adds a firewall rule that drops all packets to the address, so no client can connect.',
    remedy: 'Remove vrrp_strict or no_accept, whichever the finding names.',
    exceptions:
      'Accept the finding if the address is only the gateway of other hosts; forwarded packets still pass.',
    examples: [
      {
        file: 'keepalived.conf',
        wrong: ['global_defs {', '    router_id web', '    vrrp_strict', '}'],
        right: ['global_defs {', '    router_id web', '}'],
      },
    ],
    source: 'keepalived.conf(5), no_accept; keepalived, vrrp.c',
  },
  'script-not-run': {
    finds:
      'keepalived ignores a script or cannot start it, or runs a command without the shell that it needs',
    reason:
      'keepalived runs a notify command without a shell, and takes a word after an unquoted command for ' +
      'the name of a user. The service then may not move with the address. With enable_script_security ' +
      'and no script_user, keepalived ignores scripts unless the user keepalived_script exists; the usual ' +
      'packages do not create it. It cannot start a script with DOS line endings.',
    remedy:
      'Put a command and its arguments in double quotes, and move several commands into a script. With ' +
      'enable_script_security, set script_user in global_defs. Give scripts Unix line endings.',
    exceptions: "script_user is not needed if 'id keepalived_script' finds that user on each server.",
    examples: [
      {
        file: 'keepalived.conf',
        wrong: ['notify_master /etc/keepalived/state.sh master'],
        right: ['notify_master "/etc/keepalived/state.sh master"'],
      },
    ],
    source: 'keepalived.conf(5), script_user; keepalived, notify.c',
  },
  'wrong-unicast-address': {
    finds: 'keepalived sends from the address of a peer, or a server sends only to itself',
    reason: 'Either an instance cannot send adverts, or a server misses them and holds the address too.',
    remedy:
      "In each server's file, set unicast_src_ip to that server's address, and list the others in unicast_peer.",
    examples: [
      {
        given:
          'web1 has the address 192.0.2.11, and web2 has 192.0.2.12. The wrong file is a copy of that of web1.',
        file: 'web2/keepalived.conf',
        wrong: ['unicast_src_ip 192.0.2.11', 'unicast_peer {', '    192.0.2.12', '}'],
        right: ['unicast_src_ip 192.0.2.12', 'unicast_peer {', '    192.0.2.11', '}'],
      },
    ],
    source: 'keepalived.conf(5), unicast_src_ip',
  },
} satisfies Record<string, Entry>;
