import { addressOn } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { textSetting } from '../../lab/stack/settings.ts';
import { guestProgram } from '../../lab/util/programs/guest-program.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart, whileMounted } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { clients, first, hostsStep, second, servers } from '../parts/cluster/machines.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { mailHostConf, mailRelayConf } from '../parts/guest/mail.ts';
import { file, packages, run, startService, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { hasSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { authKeysStep, haCfOf, haResourcesStep, formCluster } from '../parts/heartbeat/heartbeat-steps.ts';
import { dopdSteps, drbdOverCable } from '../parts/heartbeat/safeguards.ts';
import { section } from './article.ts';
import { layout, serviceAddresses, topology } from './layout.ts';

const machines = topology();
const { device, documentRoot, mailbox, mailHost, mailUser, mountPoint, nic, resource, uploads } = layout;

/** Returns the plan that builds the cluster from the how-to article (see article.ts) on today's Debian. */
export function currentPlan(settings: Settings, secrets: Secrets): PlanContent {
  return {
    title: `A highly available Apache with DRBD and heartbeat, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. heartbeat starts Apache and the two service addresses on one of them. Both use a ' +
        'crossover cable. The sections follow the article.',
      `The host names and addresses are already set. ${nic} is eth0 of the article, ${layout.crossoverNic} its eth1. A null-modem ` +
        'cable connects the second serial ports of the servers; heartbeat.media=eth+serial uses it.',
      'Differences from the article: ext4 mounted with sync instead of ext3, a loop device instead of a partition, no initial ' +
        'sync, our own resource script for Apache, and WebDAV uploads, which make writes measurable.',
    ],
    sections: [
      setup(settings),
      timeSection(machines, layout.haLog),
      mail(),
      {
        title: 'DRBD',
        articleSection: section.drbdInstall,
        text: 'The kernel already has the module of DRBD 8.4.',
        steps: [packages(servers, ['drbd-utils']), run(servers, 'Load the module', ['modprobe drbd'])],
      },
      {
        title: 'DRBD resource',
        articleSection: section.drbdSetup,
        text: 'As in the article, DRBD uses the crossover cable and keeps its meta-data on the device.',
        steps: [drbdResourceStep(machines, settings, layout, drbdOverCable(settings))],
      },
      {
        title: 'First start of DRBD',
        articleSection: section.drbdInit,
        text: `${first} becomes the active server.`,
        steps: firstStart(resource),
      },
      contentSection,
      heartbeat(settings, secrets),
      apacheSection,
    ],
  };
}

function setup(settings: Settings): PlanSection {
  return {
    title: 'Machines and disks',
    articleSection: section.background,
    text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service addresses, ${serviceAddresses.join(' and ')}. A file behind a loop device replaces the partition /dev/hda5 of the article.`,
    steps: [
      hostsStep(machines, [
        { name: 'www', address: layout.service },
        { name: 'www2', address: layout.secondService },
      ]),
      ...loopDiskSteps([dataDisk(settings, layout.dataImage)]),
    ],
  };
}

function mail(): PlanSection {
  const address = addressOn(machines, mailHost, 'cluster');
  const mailNodes = [mailHost, ...servers];
  return {
    title: 'Mail for the alerts',
    text: `heartbeat sends an alert by mail when the service moves. The servers forward all mail to ${mailHost}, where ${mailUser} has a mailbox.`,
    steps: [
      // OpenSMTPD 7 does not relay without ca-certificates, although its package only recommends them.
      packages(mailNodes, ['opensmtpd', 'ca-certificates', 'bsd-mailx']),
      ...mailNodes.map((name) => file([name], '/etc/mailname', `${name}.${machines.domain}\n`)),
      file([mailHost], '/etc/smtpd.conf', mailHostConf(address)),
      file(servers, '/etc/smtpd.conf', mailRelayConf(address)),
      run([mailHost], `Create the user ${mailUser}`, [
        `id ${mailUser} >/dev/null 2>&1 || useradd --create-home ${mailUser}`,
      ]),
      startService(mailNodes, 'the mail server', 'opensmtpd.service'),
    ],
  };
}

const contentSection: PlanSection = {
  title: 'Content of the replicated device',
  articleSection: section.drbdTest,
  text: 'The article now moves the device to the other server by hand. Here the first takeover by heartbeat shows that this works.',
  steps: [
    run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
    packages(servers, ['apache2']),
    run(
      [first],
      'Create a page and the folder for uploads',
      whileMounted(layout, 'ext4', [
        `mkdir -p ${documentRoot}${uploads}`,
        `echo 'This page moves with heartbeat.' > ${documentRoot}/index.html`,
        `chown www-data: ${documentRoot}${uploads}`,
      ]),
      { why: 'heartbeat will promote and mount the device, so it must be unmounted and Secondary.' },
    ),
  ],
};

function heartbeat(settings: Settings, secrets: Secrets): PlanSection {
  const serial = hasSerialLine(settings);
  const options = textSetting(settings, 'filesystem.options');
  const [one, ...others] = serviceAddresses;
  const withPrefixAndNic = (address: string): string => `${address}/24/${nic}`;
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    text: `Both servers have the same files. heartbeat uses ${serial ? `${nic} and the serial line` : `${layout.crossoverNic}, the crossover cable`}.`,
    steps: [
      packages(servers, ['heartbeat']),
      ...dopdSteps(servers, settings),
      authKeysStep(servers, secrets),
      haResourcesStep(
        [
          [withPrefixAndNic(one)],
          ...others.map((address) => ['IPaddr', withPrefixAndNic(address)]),
          ['drbddisk', resource],
          ['Filesystem', device, mountPoint, 'ext4', ...(options === '' ? [] : [options])],
          ['apache2'],
          ['MailTo', `${mailUser}@${mailHost}.${machines.domain}`],
        ],
        'The order is that of the article. ext4 replaces ext3, which the kernel no longer has. The mount option sync is needed because Apache does not sync uploads itself.',
      ),
      file(
        servers,
        '/etc/ha.d/ha.cf',
        haCfOf(machines, settings, `bcast ${serial ? nic : layout.crossoverNic}`, layout.baud),
      ),
      file(servers, '/etc/ha.d/resource.d/apache2', apacheResourceScript(), {
        mode: 0o755,
        why: 'heartbeat uses this script instead of the one in /etc/init.d. That one prints recent log lines with its status, and heartbeat takes an old "Stopped" there for the current state.',
      }),
    ],
  };
}

/** The Apache 2.4 site configuration. One folder accepts uploads from the clients. */
const site = `<VirtualHost *:80>
  ServerName www.${layout.domain}
  DocumentRoot ${documentRoot}
  <Directory ${documentRoot}>
    Require all granted
  </Directory>
  <Directory ${documentRoot}${uploads}>
    Dav On
    Require ip ${layout.network}
  </Directory>
</VirtualHost>
`;

const apacheSection: PlanSection = {
  title: 'Apache, and a check of the cluster',
  articleSection: section.tests,
  text: `Both servers have the same Apache configuration. heartbeat starts Apache on one of them: ${first} must have both service addresses and ${mountPoint}, ${second} none of them.`,
  steps: [
    run(servers, 'Stop Apache, and do not start it at boot', [
      '! systemctl is-enabled --quiet apache2.service || systemctl disable --no-reload apache2.service',
      'systemctl stop apache2.service',
    ]),
    file(servers, '/etc/apache2/sites-available/lab.conf', site, {
      why: 'As in the article, DocumentRoot is on the replicated device. The writers upload with WebDAV.',
    }),
    run(servers, 'Enable the site', ['a2enmod -q dav_fs', 'a2dissite -q 000-default', 'a2ensite -q lab']),
    ...formCluster(),
    wait(
      [first],
      'the service to run',
      `addresses=$(ip -4 -o addr show dev ${nic}); echo "$addresses"; /etc/ha.d/resource.d/apache2 status && ` +
        `grep -q '^${device} ${mountPoint} ' /proc/mounts` +
        serviceAddresses.map((address) => ` && echo "$addresses" | grep -q ' ${address}/'`).join(''),
      { timeoutMs: 300_000 },
    ),
    wait(
      [second],
      'the standby to be idle',
      `cat /proc/drbd; ! ip -4 -o addr show dev ${nic} | grep -E ' (${serviceAddresses.join('|')})/' && ! grep -q '^${device} ' /proc/mounts`,
    ),
    wait(
      [mailHost],
      'the alert about the takeover',
      `ls -l /var/mail; grep -a '^Subject: .* Takeover in progress ' ${mailbox}`,
      { onReplacement: [] },
    ),
  ],
};

/**
 * Returns /etc/ha.d/resource.d/apache2, which heartbeat prefers to the init script of that name. The `status`
 * of Debian 12's init script also prints journal lines, and heartbeat mistakes an old "Stopped" in them for
 * the current state. `start` returns when the port is open (state 0A of /proc/net/tcp is LISTEN).
 */
export function apacheResourceScript(): string {
  return guestProgram(new URL('../parts/web/apache-resource.sh', import.meta.url));
}
