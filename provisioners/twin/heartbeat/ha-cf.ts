import { optionOf, valueOf, type Option } from '../../../lab/own-cluster/source.ts';
import type { Settings } from '../../../lab/stack.ts';
import { serialPort } from '../../parts/heartbeat/heartbeat-media.ts';
import type { Layout } from '../layout.ts';
import type { Server } from '../servers.ts';
import { changedTunables, tunedText } from '../tuned-files.ts';

/** Returns the ha.cf of a server: the user's, with the few lines that a twin needs. */
export function haCfOf(layout: Layout, server: Server, settings: Settings): string {
  const { servers, networks, standIn, start } = layout;
  const { configuration } = server;
  const { haCf = [] } = configuration;
  const other = server === servers[0] ? 1 : 0;
  const source = configuration.sources.find(({ kind }) => kind === 'ha.cf');
  const lines =
    source === undefined
      ? [`bcast ${networks.all[0].nic}`]
      : tunedText(source, configuration, settings).trimEnd().split('\n');
  if (source === undefined) standIn(start, 'There is no ha.cf; heartbeat has its defaults.');
  const replace = ({ at }: Option, line: string, why: string): void => {
    lines[at.line - 1] = line;
    standIn(at, why);
  };
  for (const option of haCf) {
    const { name, value } = option;
    const [first = '', second = ''] = value.split(' ');
    const peer = networks.all.find(({ nic }) => nic === first)?.addresses[other] ?? '';
    if (name === 'ucast' && !haCf.some((each) => each.name === name && each.value === `${first} ${peer}`))
      replace(
        option,
        `ucast ${first} ${peer}`,
        `On ${server.node}, this line names the other server: ${peer}.`,
      );
    if (name === 'serial' && value !== serialPort)
      replace(option, `serial ${serialPort}`, `The serial line is ${serialPort}.`);
    if (name === 'watchdog') standIn(option.at, "The watchdog is the kernel's softdog.");
    if (name === 'respawn' && !/\/(?:ipfail|dopd)$/.test(second))
      replace(option, '', `${second} does not run.`);
    if (name === 'logfacility' && value === 'none') replace(option, '', 'heartbeat also logs to syslog.');
    if (name.startsWith('stonith')) replace(option, '', "The lab's power switch is the fence device.");
  }
  if (
    haCf.some(
      ({ name, value }) =>
        name === 'stonith' ||
        (name === 'stonith_host' &&
          ['*', server.host.toLowerCase()].includes(value.toLowerCase().replace(/ .*/, ''))),
    )
  )
    lines.push(`stonith_host * external/lab ${servers[other].node}`);
  if (optionOf(haCf, 'node') === undefined) lines.push(...servers.map(({ host }) => `node ${host}`));
  if ((valueOf(haCf, 'logfacility') ?? 'none') === 'none') {
    lines.push('logfacility local0');
    standIn(optionOf(haCf, 'logfacility', 'logfile')?.at ?? start, 'heartbeat also logs to syslog.');
  }
  const failback = optionOf(haCf, 'auto_failback');
  const changed = changedTunables(configuration, settings);
  const isLegacy = (failback?.value ?? 'legacy') === 'legacy' && settings['autoFailback'] === true;
  if (isLegacy && !changed.some(({ setting }) => setting.name === 'autoFailback')) {
    lines[failback === undefined ? lines.length : failback.at.line - 1] = 'auto_failback on';
    standIn(
      failback?.at ?? start,
      'auto_failback is on instead of legacy, with which heartbeat ignores hb_standby.',
    );
  }
  for (const { setting, written, text } of changed)
    if (written.length === 0 && !setting.name.includes('.'))
      lines.push(`${setting.name.replace('autoFailback', 'auto_failback')} ${text}`);
  return `${lines.join('\n')}\n`;
}
