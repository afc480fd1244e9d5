import type { RunRecord } from '../../lab/results/record.ts';
import { gapsOf } from '../../lab/results/clients/stalls-outside-windows.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { withoutSecrets } from '../../lab/util/text/secrets.ts';
import { moment } from '../shared/figures.ts';
import { paragraphs, screenOf, titled, wrap, type Layout } from '../shared/terminal-text.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** More events than this are left to record.json. */
const maxEvents = 200;

/**
 * Lists what was seen in a run, without interpreting it: the writes of each client, and what lab and the
 * servers did. It serves for a run that ended before its first window, and for one that cannot be analysed.
 */
export function renderPlainFacts(record: RunRecord, layout: Layout): string {
  const { width, paint } = screenOf(layout);
  const reason = record.broken?.split('\n')[0];
  return paragraphs([
    [
      paint('bold', printable(`${record.scenario} on ${record.stack}: what was seen`)),
      ...(reason === undefined ? [] : wrap(`The run could not be judged: ${reason}`, width)),
    ],
    titled('Clients', record.clients.flatMap(clientLines), paint),
    titled('Events', eventLines(record), paint),
  ]);
}

function clientLines(client: RunRecord['clients'][number]): string[] {
  const { name, operations, acknowledged } = client;
  const stalls = gapsOf(client, 0).map(
    ({ startMs, seconds, open }) =>
      `    stalled for ${open ? 'at least ' : ''}${shortSeconds(seconds)}, from ${moment(startMs)}`,
  );
  return [printable(`  ${name}: ${counted(operations, 'write')}, ${acknowledged} acknowledged`), ...stalls];
}

function eventLines({ events }: RunRecord): string[] {
  const notable = events.filter(
    ({ source, kind }) => kind !== 'log' && source !== 'fabric' && source !== 'capture',
  );
  const lines = notable
    .slice(0, maxEvents)
    .map(({ atMs, node = 'lab', text }) => printable(`  ${moment(atMs)}  ${node}: ${withoutSecrets(text)}`));
  const rest = notable.length - lines.length;
  return rest === 0 ? lines : [...lines, `  record.json has ${counted(rest, 'more event')}.`];
}
