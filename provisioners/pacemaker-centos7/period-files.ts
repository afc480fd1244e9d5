import type { Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { pacemakerHandlers, type DrbdFencing } from '../parts/cluster/drbd.ts';
import { drbdFencing } from '../parts/pacemaker/fencing.ts';

/** Returns DRBD's `disk` and `handlers` sections if the settings ask for a resync rate or fencing. The article has neither. */
function diskAndHandlers(rateMib: number, fencing: DrbdFencing): string {
  const rate = rateMib === 0 ? '' : `resync-rate ${rateMib}M; c-plan-ahead 0; `;
  if (fencing === 'dont-care') return rate === '' ? '' : `    disk { ${rate}}\n`;
  const handlers = Object.entries(pacemakerHandlers).map(
    ([event, command]) => `        ${event} "${command}";\n`,
  );
  return `    disk { ${rate}fencing ${fencing}; }\n    handlers {\n${handlers.join('')}    }\n`;
}

/** The article's files, verbatim except where a setting changes them. */
export const periodFiles = {
  hosts: `127.0.0.1     localhost localhost.localdomain localhost4 localhost4.localdomain4
::1           localhost localhost.localdomain localhost6 localhost6.localdomain6
192.168.33.11 sv01
192.168.33.12 sv02
192.168.33.21 nfs01
192.168.33.22 nfs02
192.168.33.20 nfsvip
`,

  resource: (settings: Settings): string => `resource nfs
{
    protocol ${textSetting(settings, 'drbd.protocol')};
    device /dev/drbd0;
    meta-disk internal;
${diskAndHandlers(numberSetting(settings, 'drbd.resyncRate'), drbdFencing(settings))}
    on nfs01 {
        address 192.168.33.21:7791;
        disk /dev/loop0;
    }

    on nfs02 {
        address 192.168.33.22:7791;
        disk /dev/loop0;
    }
}
`,

  corosyncConf: (settings: Settings): string => `totem {
    version: 2
    crypto_cipher: none
    crypto_hash: none
    token: ${numberSetting(settings, 'token')}
    rrp_mode: active
    transport: udpu

    interface {
        ringnumber: 0
        bindnetaddr: 192.168.33.0
        mcastaddr: 239.255.1.1
        mcastport: 5405
    }
}

logging {
    timestamp: on
    debug: off
    to_stderr: no
    to_syslog: no
    to_logfile: yes
    logfile: /var/log/cluster/corosync.log
}

nodelist {
    node {
        ring0_addr: 192.168.33.21
        nodeid: 1
    }
    node {
        ring0_addr: 192.168.33.22
        nodeid: 2
    }
}

quorum {
    provider: corosync_votequorum
    two_node: 1
}
`,
} as const;
