import { optionOf, sourcesOf, valueOf, type Option } from '../../../lab/own-cluster/source.ts';
import type { Settings } from '../../../lab/stack.ts';
import { serialPort } from '../../parts/heartbeat/heartbeat-media.ts';
import { standInFor } from '../fencing/power-switch.ts';
import { fenceReliances } from '../fencing/reliances.ts';
import type { Weight } from '../input.ts';
import type { Layout } from '../layout.ts';
import type { Server } from '../servers.ts';
import { changedTunables, tunedText } from '../tuned-files.ts';
import { fenceDeviceOf } from './fence-device.ts';
import { always } from '../occasions.ts';

/** The ha.cf of one server while it is being adapted. */
interface Draft {
  layout: Layout;
  server: Server;
  /** The index of the other server. */
  peer: 0 | 1;
  settings: Settings;
  /** The options in the user's file. */
  options: readonly Option[];
  lines: string[];
}

/** Returns the ha.cf of a server: the user's file, with the few changes that a twin needs. */
export function haCfOf(layout: Layout, server: Server, settings: Settings): string {
  const draft: Draft = {
    layout,
    server,
    peer: server === layout.servers[0] ? 1 : 0,
    settings,
    options: server.configuration.haCf ?? [],
    lines: startingLines(layout, server, settings),
  };
  for (const option of draft.options) adaptOption(option, draft);
  addFenceDevice(draft);
  addMissingOptions(draft);
  replaceLegacyFailback(draft);
  addChangedSettings(draft);
  return `${draft.lines.join('\n')}\n`;
}

function startingLines(
  { networks, addCaveat, mainFile }: Layout,
  { configuration }: Server,
  settings: Settings,
): string[] {
  const [source] = sourcesOf(configuration, 'ha.cf');
  if (source !== undefined) return tunedText(source, configuration, settings).trimEnd().split('\n');
  addCaveat(mainFile, 'There is no ha.cf; heartbeat uses its defaults.', {
    what: 'a ha.cf that lab has generated',
    when: always,
  });
  return [`bcast ${networks.all[0].nic}`];
}

function replace(
  { at }: Option,
  line: string,
  why: string,
  { lines, layout }: Draft,
  ...weights: Weight[]
): void {
  lines[at.line - 1] = line;
  layout.addCaveat(at, why, ...weights);
}

function adaptOption(option: Option, draft: Draft): void {
  const { name, value, at } = option;
  const [, program = ''] = value.split(' ');
  if (name === 'ucast') pointToPeer(option, draft);
  if (name === 'serial' && value !== serialPort)
    replace(option, `serial ${serialPort}`, `The serial line is ${serialPort}.`, draft);
  if (name === 'watchdog')
    draft.layout.addCaveat(at, "The watchdog is the kernel's softdog.", {
      what: 'a software watchdog',
      when: { events: ['reset-itself'] },
    });
  if (name === 'respawn' && !/\/(?:ipfail|dopd)$/.test(program))
    replace(option, '', `The twin does not run ${program}.`, draft, {
      what: `heartbeat without ${program}`,
      when: always,
    });
  if (name === 'logfacility' && value === 'none')
    replace(option, '', 'heartbeat also logs to syslog.', draft);
  if (name.startsWith('stonith')) draft.lines[at.line - 1] = '';
}

/** If the user gave one file for both servers, its ucast line names the peer on only one of them. */
function pointToPeer(option: Option, draft: Draft): void {
  const { layout, server, peer, options } = draft;
  const [one, other] = layout.servers.map(({ configuration }) => sourcesOf(configuration, 'ha.cf')[0]?.file);
  if (one !== other) return;
  const [card = ''] = option.value.split(' ');
  const address = layout.networks.all.find(({ nic }) => nic === card)?.addresses[peer] ?? '';
  if (options.some(({ name, value }) => name === 'ucast' && value === `${card} ${address}`)) return;
  replace(
    option,
    `ucast ${card} ${address}`,
    `On ${server.node}, this line is changed to point to the peer: ${address}.`,
    draft,
    { what: `a ucast line that lab has changed for ${server.node}`, when: always },
  );
}

function addFenceDevice({ layout, server, peer, lines }: Draft): void {
  const device = fenceDeviceOf(server);
  if (device === undefined) return;
  lines.push(`stonith_host * external/lab ${layout.servers[peer].node}`);
  layout.addCaveat(device.at, `stonith: ${standInFor(device)}`, ...fenceReliances(device, [...layout.nodes]));
}

function addMissingOptions({ layout, options, lines }: Draft): void {
  if (optionOf(options, 'node') === undefined)
    lines.push(...layout.servers.map(({ host }) => `node ${host}`));
  if ((valueOf(options, 'logfacility') ?? 'none') !== 'none') return;
  lines.push('logfacility local0');
  const place = optionOf(options, 'logfacility', 'logfile')?.at ?? layout.mainFile;
  layout.addCaveat(place, 'heartbeat also logs to syslog.');
}

function replaceLegacyFailback({ layout, server, settings, options, lines }: Draft): void {
  const failback = optionOf(options, 'auto_failback');
  const isLegacy = (failback?.value ?? 'legacy') === 'legacy' && settings['autoFailback'] === true;
  const isChanged = changedTunables(server.configuration, settings).some(
    ({ setting }) => setting.name === 'autoFailback',
  );
  if (!isLegacy || isChanged) return;
  lines[failback === undefined ? lines.length : failback.at.line - 1] = 'auto_failback on';
  layout.addCaveat(
    failback?.at ?? layout.mainFile,
    'auto_failback is on instead of legacy, because heartbeat ignores hb_standby in legacy mode.',
    { what: 'auto_failback on', instead: 'legacy', when: { events: ['standby-requested'] } },
  );
}

/**
 * Appends the changed settings that have no line in the user's file. Names with a dot belong to other files.
 */
function addChangedSettings({ server, settings, lines }: Draft): void {
  for (const { setting, written, text } of changedTunables(server.configuration, settings))
    if (written.length === 0 && !setting.name.includes('.'))
      lines.push(`${setting.name.replace('autoFailback', 'auto_failback')} ${text}`);
}
