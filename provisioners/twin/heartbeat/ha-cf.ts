import {
  optionOf,
  sourcesOf,
  valueOf,
  type Option,
  linesOf,
  type Source,
} from '../../../lab/own-cluster/source.ts';
import { serialPort } from '../../parts/heartbeat/heartbeat-media.ts';
import { standInFor } from '../fencing/power-switch.ts';
import { fenceReliances } from '../fencing/reliances.ts';
import type { Weight } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import type { Server } from '../layout/servers.ts';
import { fenceDeviceOf } from './fence-device.ts';
import { always } from '../basics/occasions.ts';
import { readHaCf } from '../../../lab/own-cluster/formats/heartbeat/read.ts';
import { failsBack } from '../../../lab/own-cluster/formats/heartbeat/options.ts';
import { editsOfKind } from '../../../lab/own-cluster/formats/edit.ts';

/** The ha.cf of one server while it is being adapted. */
interface Draft {
  layout: Layout;
  server: Server;
  /** The index of the other server. */
  peer: 0 | 1;
  options: readonly Option[];
  lines: string[];
  /** The number that each of `lines` has in the user's file. */
  numbers: readonly number[];
}

/** Returns the ha.cf of a server: the user's file, with the few changes that a twin needs. */
export function haCfOf(layout: Layout, server: Server): string {
  const source = sourcesOf(server.configuration, 'ha.cf')[0] ?? generatedHaCf(layout);
  const draft: Draft = {
    layout,
    server,
    peer: server === layout.servers[0] ? 1 : 0,
    options: server.configuration.haCf ?? readHaCf(source),
    lines: source.text.trimEnd().split('\n'),
    numbers: linesOf(source).map(({ at }) => at.line),
  };
  for (const option of draft.options) adaptOption(option, draft);
  addFenceDevice(draft);
  addMissingOptions(draft);
  replaceLegacyFailback(draft);
  return `${draft.lines.join('\n')}\n`;
}

function generatedHaCf({ networks, changed, addCaveat, mainFile }: Layout): Source {
  addCaveat(mainFile, 'There is no ha.cf; heartbeat uses its defaults.', {
    what: 'a ha.cf that lab has generated',
    when: always,
  });
  const edits = editsOfKind(
    changed.flatMap((each) => each.edits),
    'ha.cf',
  );
  const lines = [`bcast ${networks.all[0].nic}`, ...edits.map(({ name, value }) => `${name} ${value}`)];
  return { file: 'ha.cf', kind: 'ha.cf', text: lines.join('\n') };
}

function setLine({ at }: Option, line: string, { lines, numbers }: Draft): void {
  lines[numbers.indexOf(at.line)] = line;
}

function replace(option: Option, line: string, why: string, draft: Draft, ...weights: Weight[]): void {
  setLine(option, line, draft);
  draft.layout.addCaveat(option.at, why, ...weights);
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
  if (name.startsWith('stonith')) setLine(option, '', draft);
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

function replaceLegacyFailback(draft: Draft): void {
  const { layout, options, lines } = draft;
  const failback = optionOf(options, 'auto_failback');
  if ((failback?.value ?? 'legacy') !== 'legacy' || !failsBack(options)) return;
  if (failback === undefined) lines.push('auto_failback on');
  else setLine(failback, 'auto_failback on', draft);
  layout.addCaveat(
    failback?.at ?? layout.mainFile,
    'auto_failback is on instead of legacy, because heartbeat ignores hb_standby in legacy mode.',
    { what: 'auto_failback on', instead: 'legacy', when: { events: ['standby-requested'] } },
  );
}
