import type { RunRecord } from '../../lab/results/record.ts';
import { gapsOf } from '../../lab/results/clients/stalls-outside-windows.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { withoutSecrets } from '../../lab/util/text/secrets.ts';
import { head, indented, line, section } from '../document/blocks.ts';
import type { Content } from '../document/model.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { strong, unwrapped } from '../document/text.ts';
import { moment } from '../shared/figures.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** More events than this are left to record.json. */
const maxEvents = 200;

/**
 * Lists what was seen in a run, without interpreting it: the writes of each client, and what lab and the
 * servers did. It serves for a run that ended before its first window, and for one that cannot be analysed.
 */
export function renderPlainFacts(record: RunRecord, layout: Layout): string {
  const reason = record.broken?.split('\n')[0];
  const content = [
    head({
      subject: unwrapped(strong(`${record.scenario} on ${record.stack}: what was seen`)),
      headline: reason !== undefined && `The run could not be judged: ${reason}`,
    }),
    section('Clients', indented(record.clients.map(clientLines))),
    section('Events', indented(eventLines(record))),
  ];
  return terminalText(content, layout);
}

function clientLines(client: RunRecord['clients'][number]): Content {
  const { name, operations, acknowledged } = client;
  const stalls = gapsOf(client, 0).map(({ startMs, seconds, open }) =>
    line(`stalled for ${open ? 'at least ' : ''}${shortSeconds(seconds)}, from ${moment(startMs)}`),
  );
  return [line(`${name}: ${counted(operations, 'write')}, ${acknowledged} acknowledged`), indented(stalls)];
}

function eventLines({ events }: RunRecord): Content {
  const notable = events.filter(
    ({ source, kind }) => kind !== 'log' && source !== 'fabric' && source !== 'capture',
  );
  const lines = notable
    .slice(0, maxEvents)
    .map(({ atMs, node = 'lab', text }) => line(`${moment(atMs)}  ${node}: ${withoutSecrets(text)}`));
  const rest = notable.length - lines.length;
  return [lines, rest > 0 && line(`record.json has ${counted(rest, 'more event')}.`)];
}
