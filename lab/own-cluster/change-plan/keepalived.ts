import { activeServer, everyServer, standbyServer } from '../../results/change-plan.ts';
import { keepalivedData } from '../../software/keepalived/running-data.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Configuration } from '../cluster.ts';
import { editsOfKind, type KeepalivedEdit } from '../formats/edit.ts';
import { withEdits } from '../patch/edits/edited-cluster.ts';
import { optionOf, valueOf } from '../source.ts';
import { filePart, noPendingEdit, withActivation } from './file-part.ts';
import { allOf, anyOf, hasPrograms, type Part, type Site, type Step } from './part.ts';

const readData = `data=$(${keepalivedData})`;

export const keepalivedIsHealthy = allOf(readData, `! echo "$data" | grep 'State = FAULT'`);

export function keepalivedParts(site: Site): Part[] {
  const { configuration } = site;
  const edits = editsOfKind(site.edits, 'keepalived');
  if (edits.length === 0) return [];
  const before = runsWith(configuration, edits);
  const after = runsWith(withEdits(configuration, edits), edits);
  const activation = edits.some(({ name }) => name === 'advert_int') ? withoutStandby : everywhere;
  const need: Step = {
    title: 'keepalived runs with the values that were collected',
    on: everyServer,
    command: before,
    why: 'Collect the files again, or reload keepalived if it has not read them yet.',
  };
  // An instance that is active on the standby moves when keepalived stops there.
  const mayMove = activation === withoutStandby && (configuration.keepalived?.instances.length ?? 0) > 1;
  const restarts = mayMove ? 'each instance that is active on the standby' : null;
  const files = filePart(site, mayMove ? 'restart' : 'quiet', (server) =>
    editsOfKind(server.edits, 'keepalived'),
  );
  const steps = activation(after, restarts);
  const needs = [
    hasPrograms('systemctl', 'pgrep'),
    need,
    noPendingEdit('keepalived', files.files, "Take it back, or run 'systemctl reload keepalived' first."),
  ];
  // A server on which keepalived is stopped reads the file when it starts.
  const isUndone = activation === everywhere ? anyOf('! pgrep -x keepalived', before) : before;
  return [withActivation(site, files, { needs, steps, undo: activation(isUndone, restarts) })];
}

/** Returns the check that the running instances have the values of this configuration. */
function runsWith({ keepalived }: Configuration, edits: readonly KeepalivedEdit[]): string {
  const instances = keepalived?.instances ?? [];
  const shows = (pattern: string, lines: number): string =>
    `test "$(echo "$data" | grep -Eic ${shellQuote(pattern)})" = ${lines}`;
  const checks = edits.flatMap(({ name, script }) => {
    if (name === 'nopreempt')
      return shows(
        'Preempt (= )?disabled',
        instances.filter(({ options }) => optionOf(options, name)).length,
      );
    if (name !== 'advert_int' || script !== undefined) return [];
    const intervals = instances.map(({ options }) => Number(valueOf(options, name) ?? 1));
    return [...Map.groupBy(intervals, (seconds) => seconds)].map(([seconds, same]) =>
      shows(`Advert interval = (${seconds} sec|${Math.round(1000 * seconds)} milli-sec)`, same.length),
    );
  });
  return allOf(readData, ...checks);
}

const reload = { title: 'Let keepalived read its file again', command: 'systemctl reload keepalived' };

function everywhere(hasValues: string): Step[] {
  return [{ ...reload, on: everyServer, check: hasValues }];
}

function withoutStandby(hasValues: string, restarts: string | null): Step[] {
  return [
    {
      title: 'Stop keepalived',
      on: standbyServer,
      command: 'systemctl stop keepalived',
      check: '! pgrep -x keepalived',
      restarts,
      why: 'With different values of advert_int, VRRP version 2 makes both servers active. Nothing fails over until keepalived runs here again.',
    },
    { ...reload, on: activeServer, check: hasValues },
    { title: 'Start keepalived', on: standbyServer, command: 'systemctl start keepalived', check: hasValues },
  ];
}
