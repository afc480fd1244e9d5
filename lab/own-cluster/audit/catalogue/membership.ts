import type { Entry } from './entry.ts';

export const membershipFindings = {
  'unknown-node': {
    finds: "a server's name differs between the files, or from its host name",
    reason:
      'heartbeat and DRBD do not start if they do not find the server in their files. A node that only ' +
      'Pacemaker knows never joins, and the constraints and fence devices that name it have no effect. ' +
      'The service cannot move to a replica outside the cluster.',
    remedy: "Use the names that 'uname -n' prints, in all files.",
    exceptions:
      "Corosync's node names may differ from the host names, so two names can mean the same machine. " +
      'Pacemaker may still list a node that you have removed. DRBD 9 ignores the case of a name, and its ' +
      'domain if only one of the two names has one.',
    examples: [
      {
        given: "'uname -n' prints nfs1 and nfs2, and haresources names nfs1.",
        file: 'ha.cf',
        wrong: ['node nfs1.example.com nfs2.example.com'],
        right: ['node nfs1 nfs2'],
      },
    ],
    source: 'ha.cf(5), node; drbd.conf(5), on',
  },
  'address-in-use': {
    finds: 'a service address is also the address of a server or a fence device',
    reason:
      'Two machines answer at that address, or the cluster takes it from its owner when the service stops ' +
      'there. A server can then lose its link to the others.',
    remedy:
      'Give the service an unused address. Plan a downtime with access to the consoles, because stopping ' +
      'the service can remove the address from a server.',
    exceptions: 'With keepalived, a server with the priority 255 may own the address.',
    examples: [
      {
        given: 'nfs1 has the address 192.0.2.11.',
        file: 'crm.txt',
        wrong: ['primitive address IPaddr2 params ip=192.0.2.11 cidr_netmask=24 op monitor interval=20s'],
        right: ['primitive address IPaddr2 params ip=192.0.2.100 cidr_netmask=24 op monitor interval=20s'],
      },
    ],
    source: 'the agent IPaddr2',
  },
  'loopback-name': {
    finds: 'a name that Corosync uses resolves to the loopback network, which a twin corrects',
    reason:
      "Corosync binds to the loopback interface, and the servers do not see each other. Debian's " +
      'installer writes such a line into /etc/hosts. The twin corrects this, so its runs do not show it.',
    remedy: 'Remove the name from that line, or write addresses into corosync.conf.',
    examples: [
      {
        given: 'corosync.conf has ring0_addr: nfs1.',
        file: 'etc/hosts',
        wrong: ['127.0.1.1 nfs1', '192.0.2.11 nfs1', '192.0.2.12 nfs2'],
        right: ['192.0.2.11 nfs1', '192.0.2.12 nfs2'],
      },
    ],
    source: 'corosync.conf(5), ringX_addr; hosts(5)',
  },
  votes: {
    finds: 'the votes do not match the nodes, or the survivor of a two-node cluster has no quorum',
    reason:
      'With two votes and without two_node, the survivor loses quorum and stops the service. The same ' +
      'happens if a node fails that has half of the votes, or that auto_tie_breaker prefers. With ' +
      'two_node and more than two votes, or with a wrong expected_votes, a minority can have quorum.',
    remedy:
      'With two nodes, set two_node: 1, or add a quorum device, but not both. With more nodes, remove ' +
      'two_node. List all nodes in nodelist, give each one vote, and remove expected_votes.',
    exceptions:
      'With two votes and no-quorum-policy=ignore, the survivor continues, so this is only a warning. But ' +
      'a server that boots alone then starts the service.',
    examples: [
      {
        given: 'The cluster has two nodes, and each has a fence device.',
        file: 'corosync.conf',
        wrong: ['quorum {', '    provider: corosync_votequorum', '}'],
        right: ['quorum {', '    provider: corosync_votequorum', '    two_node: 1', '}'],
      },
    ],
    scenario: 'hard-halt',
    source: 'votequorum(5)',
  },
  'ignores-quorum': {
    finds: 'no-quorum-policy=ignore is set, although two_node or a third vote makes that setting unnecessary',
    reason:
      'A server that is cut off, or boots alone, fences the others and starts the service. Without ' +
      'fencing, it starts the service while another server may still run it.',
    remedy: 'Remove no-quorum-policy=ignore, or set it to its default, stop.',
    exceptions: 'Two nodes under heartbeat or Corosync 1 need this policy, and do not get this finding.',
    examples: [
      {
        given: 'Corosync has two_node: 1.',
        file: 'crm.txt',
        wrong: ['property no-quorum-policy=ignore'],
        right: ['property no-quorum-policy=stop'],
      },
    ],
    scenario: 'degraded-boot',
    source: 'Pacemaker Explained, no-quorum-policy; votequorum(5), two_node',
  },
  'one-link': {
    finds: 'the servers exchange heartbeats over only one link',
    reason:
      'The failure of a single cable or switch causes a split brain. With fencing, it gets a healthy ' +
      'server fenced.',
    remedy:
      'Add a link on another network: ring1_addr for each node in corosync.conf, or a second ucast or ' +
      'bcast in ha.cf.',
    exceptions:
      'The link may be a bond. lab recognises one only if ha.cf names an interface such as bond0 or team0.',
    examples: [
      {
        given: 'eth1 is on another network than eth0.',
        file: 'ha.cf',
        wrong: ['bcast eth0'],
        right: ['bcast eth0 eth1'],
      },
    ],
    scenario: 'cluster-link-cut',
    source: 'corosync.conf(5), ringX_addr; ha.cf(5), bcast',
  },
  'clients-unwatched': {
    finds: 'a server keeps the service when its link to the clients fails',
    reason:
      'The link to the clients can fail while the servers still hear each other over another one. Nothing ' +
      'takes over then. A ping alone only reports its result, and does not move the service.',
    remedy: 'Use a bond. Or use ocf:pacemaker:ping with a location rule, or ping and ipfail in ha.cf.',
    exceptions: 'The link may already be a bond, so this is only a note.',
    examples: [
      {
        given: "192.0.2.1 is on the clients' network. Some systems have ipfail in /usr/lib64/heartbeat.",
        file: 'ha.cf',
        wrong: ['ping 192.0.2.1'],
        right: ['ping 192.0.2.1', 'respawn hacluster /usr/lib/heartbeat/ipfail'],
      },
    ],
    scenario: 'service-cable-cut',
    source: 'the agents ping and ethmonitor; ha.cf(5), ping',
  },
} satisfies Record<string, Entry>;
