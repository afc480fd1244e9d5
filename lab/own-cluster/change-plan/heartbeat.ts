import { activeServer, everyServer, standbyServer } from '../../results/change-plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { editsOfKind, type HaCfEdit } from '../formats/edit.ts';
import { secondsOf, valueOf, type Option } from '../source.ts';
import { replicasAreCurrent } from './drbd.ts';
import { filePart, noPendingEdit, withActivation } from './file-part.ts';
import { allOf, anyOf, hasPrograms, type Part, type Site, type Step } from './part.ts';

export const heartbeatIsHealthy = allOf(
  'nodes=$(cl_status listnodes -n)',
  '(for node in $nodes; do cl_status nodestatus "$node" | grep -x active || exit 1; done)',
  "cl_status rscstatus | grep -Ex 'all|local|foreign|none'",
);

export function heartbeatParts(site: Site): Part[] {
  // heartbeat reads haresources whenever it starts or stops the service.
  const order = filePart(site, 'quiet', ({ edits }) => editsOfKind(edits, 'haresources'));
  return [...(order.steps.length === 0 ? [] : [order]), ...haCfParts(site)];
}

function haCfParts(site: Site): Part[] {
  const edits = editsOfKind(site.edits, 'ha.cf');
  if (edits.length === 0) return [];
  const { haCf = [] } = site.configuration;
  const before = allOf(...edits.map((edit) => hasValue(haCf, edit, 'before')));
  const after = allOf(...edits.map((edit) => hasValue(haCf, edit, 'after')));
  const activation = fitTogether(haCf, edits) ? oneAfterTheOther : bothAtOnce;
  const need: Step = {
    title: 'heartbeat runs with the values that were collected',
    on: everyServer,
    command: before,
    why: 'Collect the files again, or restart heartbeat if it has not read them yet.',
  };
  const files = filePart(site, 'restart', (server) => editsOfKind(server.edits, 'ha.cf'));
  const needs = [
    hasPrograms('service', 'pgrep'),
    need,
    noPendingEdit('heartbeat', files.files, 'Take it back, or restart heartbeat first.'),
  ];
  const steps = activation(site, after);
  return [withActivation(site, files, { needs, steps, undo: activation(site, before) })];
}

/** Returns the check that the running heartbeat has, or lacks, the effect of an edit. */
function hasValue(
  haCf: readonly Option[],
  { name, value }: HaCfEdit,
  side: 'before' | 'after',
): string | undefined {
  if (name === 'apiauth') return undefined;
  if (name === 'respawn') return `${side === 'after' ? '' : '! '}pgrep -x dopd`;
  const running = `"$(cl_status hbparameter -p ${name})"`;
  const old = valueOf(haCf, name);
  if (side === 'after') return `test ${running} = ${shellQuote(value)}`;
  // The defaults differ between the versions of heartbeat.
  return old === undefined
    ? `test ${running} != ${shellQuote(value)}`
    : `test ${running} = ${shellQuote(old)}`;
}

/** Returns true if a server with the old file and one with the new file work together. */
function fitTogether(haCf: readonly Option[], edits: readonly HaCfEdit[]): boolean {
  const oldAndNew = (name: string, fallback: string): number[] => {
    const fresh = edits.flatMap((each) => (each.name === name ? each.value : []));
    return [valueOf(haCf, name) ?? fallback, ...fresh].map(secondsOf);
  };
  const leavesLegacy =
    edits.some(({ name }) => name === 'auto_failback') &&
    (valueOf(haCf, 'auto_failback') ?? 'legacy') === 'legacy';
  return (
    !leavesLegacy && Math.min(...oldAndNew('deadtime', '30')) > 2 * Math.max(...oldAndNew('keepalive', '1'))
  );
}

const isRunning = 'cl_status hbstatus';

/** heartbeat may wait for initdead, and then for the service to start. */
function startSeconds({ configuration: { haCf } }: Site): number {
  return 180 + Math.ceil(secondsOf(valueOf(haCf, 'initdead') ?? '60'));
}

function oneAfterTheOther(site: Site, hasValues: string): Step[] {
  const restart = {
    title: 'Restart heartbeat',
    command: 'service heartbeat stop\nservice heartbeat start',
    check: allOf(heartbeatIsHealthy, hasValues),
    waitSeconds: startSeconds(site),
  };
  return [
    { ...restart, on: standbyServer },
    ...replicasAreCurrent(site),
    { ...restart, on: activeServer, restarts: 'the whole service, which moves to the other server' },
  ];
}

function bothAtOnce(site: Site, hasValues: string): Step[] {
  const stop = {
    title: 'Stop heartbeat',
    command: 'service heartbeat stop',
    check: anyOf(`! ${isRunning}`, hasValues),
  };
  return [
    { ...stop, on: standbyServer, why: 'The old and the new files do not work together.' },
    { ...stop, on: activeServer, restarts: 'the whole service' },
    {
      title: 'Start heartbeat',
      on: everyServer,
      command: 'service heartbeat start',
      check: allOf(heartbeatIsHealthy, hasValues),
      waitSeconds: startSeconds(site),
    },
  ];
}
