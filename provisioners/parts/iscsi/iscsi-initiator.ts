import type { Budget, Setting, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Clients } from '../../model/cluster-model.ts';
import { clientKernelLog } from '../cluster/clients.ts';
import { followLogs } from '../guest/logging.ts';
import { wholeSeconds } from '../../../lab/stack/setting-values.ts';
import { parseInitiatorLine } from '../../../lab/software/iscsi/log.ts';
import type { StoredAdvice } from '../../../lab/results/advice.ts';

/** The timeouts in open-iscsi's iscsid.conf, in seconds. */
export interface InitiatorTimes {
  /** How long SCSI commands wait for a lost session to recover before they fail. */
  replacementTimeout: number;
  /**
   * The silence after which the target is pinged, and how long the answer may take. If both are 0, there are
   * no pings.
   */
  noopInterval: number;
  noopTimeout: number;
  loginTimeout: number;
}

export const initiatorSettings: Setting[] = [
  time(
    'replacementTimeout',
    'How long I/O waits for a lost session to recover before failing.',
    120,
    1,
    86_400,
  ),
  time('noopInterval', 'Idle time after which a client pings the target; 0 disables pings.', 5, 0),
  time('noopTimeout', 'How long a client waits for the response to a ping.', 5, 0),
  time('loginTimeout', 'Time limit for connecting and logging in.', 15, 1),
];

function time(name: keyof InitiatorTimes, meaning: string, seconds: number, min: number, max = 600): Setting {
  return {
    name: `iscsi.${name}`,
    description: `${meaning} The default is the same as in open-iscsi.`,
    ...wholeSeconds({ current: seconds }, { min, max }),
  };
}

export function initiatorTimes(values: Settings): InitiatorTimes {
  return {
    replacementTimeout: numberSetting(values, 'iscsi.replacementTimeout'),
    noopInterval: numberSetting(values, 'iscsi.noopInterval'),
    noopTimeout: numberSetting(values, 'iscsi.noopTimeout'),
    loginTimeout: numberSetting(values, 'iscsi.loginTimeout'),
  };
}

/** Returns iscsid.conf for open-iscsi 2.1. Omitted options keep their defaults. */
export function iscsidConf(times: InitiatorTimes): string {
  return `iscsid.startup = /bin/systemctl start iscsid.socket
node.startup = manual
node.session.timeo.replacement_timeout = ${times.replacementTimeout}
node.conn[0].timeo.login_timeout = ${times.loginTimeout}
node.conn[0].timeo.noop_out_interval = ${times.noopInterval}
node.conn[0].timeo.noop_out_timeout = ${times.noopTimeout}
`;
}

export interface Portal {
  iqn: string;
  address: string;
}

export const iscsiPort = 3260;

/** Returns the device path that udev creates for a LUN. */
export function diskPath({ iqn, address }: Portal, lun: number): string {
  return `/dev/disk/by-path/ip-${address}:${iscsiPort}-iscsi-${iqn}-lun-${lun}`;
}

export function loginCommand({ iqn, address }: Portal): string {
  return `iscsiadm -m node -T ${iqn} -p ${address} -l`;
}

/** Returns a command that waits up to 30 s for a disk to appear after a login. */
export function awaitDisk(disk: string): string {
  return `looks=0; until [ -b ${disk} ]; do looks=$((looks + 1)); [ "$looks" -le 300 ] || exit 1; sleep 0.1; done`;
}

/**
 * A refused connection is tried again after this long (ISCSI_CONN_ERR_REOPEN_DELAY, usr/initiator.c of
 * open-iscsi).
 */
const reopenSeconds = 3;
/** The time allowed for logging in and restarting the disk's I/O queue. */
const resumeSeconds = { emulated: 10, accelerated: 3 };

/**
 * Returns the longest time that initiators add to a stall after the target was unavailable for
 * `downtimeSeconds`.
 */
export function initiatorTerms(
  downtimeSeconds: number,
  { noopInterval, noopTimeout, loginTimeout }: InitiatorTimes,
  emulated: boolean,
): Budget['terms'] {
  const detectionSeconds = noopInterval + noopTimeout;
  const host = emulated ? 'emulated' : 'accelerated';
  const terms = [
    noopInterval === 0
      ? {
          name: 'back-off of the clients',
          seconds: Math.min(downtimeSeconds, 120),
          from: 'without pings, a client notices the failover only at the next TCP retry, which can take as long as the outage so far, up to 120 s (TCP_RTO_MAX)',
        }
      : {
          name: 'pings of the clients',
          seconds: Math.max(0, detectionSeconds - downtimeSeconds),
          from: `noopInterval=${noopInterval} and noopTimeout=${noopTimeout}, minus the outage: a client needs this long to notice that its connection is dead`,
        },
    {
      name: 'attempt to log in',
      seconds: Math.max(loginTimeout, reopenSeconds),
      from: `loginTimeout=${loginTimeout}: an unanswered login is retried after this long, a refused login after ${reopenSeconds} s`,
    },
    {
      name: 'login',
      seconds: resumeSeconds[host],
      from: `allowance for the login and for waiting operations, on ${host} machines`,
    },
  ];
  return terms.map((term) => ({ ...term, phases: ['reconnect'] }));
}

/**
 * Describes open-iscsi clients that write to `directory`. `shorten` is the report's advice on reconnecting
 * sooner.
 */
export function initiatorBehaviour(
  settings: Settings,
  directory: string,
  shorten = fasterReconnect(initiatorTimes(settings)),
): Pick<Clients, 'workload' | 'phases' | 'terms' | 'monitors'> {
  const times = initiatorTimes(settings);
  const { noopInterval, noopTimeout, loginTimeout } = times;
  const governedBy = `iscsi.noopInterval=${noopInterval}, iscsi.noopTimeout=${noopTimeout}, iscsi.loginTimeout=${loginTimeout}`;
  return {
    workload: { kind: 'block-append', directory, intervalMs: numberSetting(settings, 'probe.intervalMs') },
    phases: () => [phase('reconnect', { governedBy, shorten })],
    terms: (downtimeSeconds, { emulated }) => initiatorTerms(downtimeSeconds, times, emulated),
    // With pings, the time to reconnect does not depend on the length of the outage.
    monitors: (client) => [
      ...clientKernelLog(client),
      followLogs(client, ['/var/log/syslog'], parseInitiatorLine),
    ],
  };
}

/** Returns advice on the options of iscsid.conf that make initiators reconnect sooner. */
function fasterReconnect({ noopInterval }: InitiatorTimes): StoredAdvice[] {
  return [
    {
      change: 'a smaller iscsi.loginTimeout: a login without a response is repeated sooner',
      risk: 'logins to a slow target may fail',
      source: 'iscsid.conf of open-iscsi, node.conn[0].timeo.login_timeout',
    },
    {
      change:
        noopInterval === 0
          ? 'iscsi.noopInterval and iscsi.noopTimeout above 0: pings detect a dead connection sooner than TCP'
          : 'a smaller iscsi.noopInterval and iscsi.noopTimeout: a dead connection is detected sooner',
      risk: 'a busy target that is silent for this long loses its sessions',
      source: 'iscsid.conf of open-iscsi, node.conn[0].timeo.noop_out_interval and noop_out_timeout',
    },
  ];
}
