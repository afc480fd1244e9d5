import type { Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import { hasSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { timeLine } from '../parts/heartbeat/heartbeat-steps.ts';

/** The article's files, character by character where no setting changes them. */
export const periodFiles = {
  drbdConf: (protocol: string, rateMib: number): string => `resource repl {
  protocol ${protocol};

  startup {
    degr-wfc-timeout 120;
  }

  disk {
    on-io-error detach;
  }

  syncer {
    rate ${rateMib}M;
  }

  on debian1 {
    device      /dev/drbd0;
    disk        /dev/hda5;
    address     10.0.0.1:7788;
    meta-disk   internal;
  }

  on debian2 {
    device      /dev/drbd0;
    disk        /dev/hda5;
    address     10.0.0.2:7788;
    meta-disk   internal;
  }
}
`,

  /** The article's second form, with a serial line, leaves the port out and names eth0. */
  haCf: (settings: Settings): string =>
    [
      'node debian1 debian2',
      'logfile /var/log/ha.log',
      'logfacility local0',
      '',
      `auto_failback ${flagSetting(settings, 'autoFailback') ? 'on' : 'off'}`,
      '',
      ...['keepalive', 'warntime', 'deadtime', 'initdead'].map((name) => timeLine(settings, name)),
      '',
      ...(hasSerialLine(settings)
        ? ['baud 9600', 'bcast eth0', 'serial /dev/ttyS0']
        : ['udpport 694', 'bcast  eth1']),
      '',
    ].join('\n'),

  haresources: (options: string): string =>
    `debian1 192.168.69.16 IPaddr::192.168.69.100 drbddisk::repl Filesystem::/dev/drbd0::/mnt/repl::ext3${options === '' ? '' : `::${options}`} apache MailTo::admin@example.com\n`,

  authkeys: 'auth 1\n1 md5 "Icimonsupermotdepasse"\n',
};
