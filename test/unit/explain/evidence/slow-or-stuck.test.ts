import { expect } from 'chai';
import { remediesOf } from '../../../../lab/advice/remedies.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { begins, ends, fails, line, stalledRun, unplugged } from '../../../fakes/stalled-run.ts';

/** The start of db runs from 12 to 42 s, and then times out. */
function adviceWith(events: TimelineEvent[]) {
  const start = [
    begins(12, 'nfs02', 'start', 'db'),
    fails(42, 'nfs02', 'start', 'db', 'Timed Out after 30s'),
  ];
  const retry = [begins(48, 'nfs02', 'start', 'db'), ends(49, 'nfs02', 'db')];
  const record = stalledRun([unplugged, ...start, ...retry, ...events], {
    settings: { 'op_defaults.timeout': '30s' },
  });
  const [{ change, set } = expect.fail('no advice')] = remediesOf(record);
  return { change, set };
}

const says = (...texts: [seconds: number, text: string][]): TimelineEvent[] =>
  texts.map(([seconds, text]) => line(seconds, 'nfs02', `pgsql(db): ${text}`));

describe('the advice on an action that times out', () => {
  const slow: Record<string, [events: TimelineEvent[], sign: string]> = {
    'logs a further step': [
      says([13, 'INFO: starting'], [35, 'INFO: redo done']),
      'it was still making progress (“redo done”)',
    ],
    'logs a rising percentage': [
      says([13, 'INFO: recovered 5 %'], [25, 'INFO: recovered 40 %'], [38, 'INFO: recovered 80 %']),
      'it was still making progress (“recovered 80 %”)',
    ],
    'advances in its own log, between errors': [
      [
        line(22, 'nfs02', '/var/log/db.log: LOG:  redo in progress, current LSN: 0/1A000'),
        line(32, 'nfs02', '/var/log/db.log: LOG:  redo in progress, current LSN: 0/FB000'),
        line(40, 'nfs02', '/var/log/db.log: FATAL:  the database system is starting up'),
      ],
      'it was still making progress (“LOG: redo in progress, current LSN: 0/FB000”)',
    ],
    'has succeeded just in time on another occasion': [
      [begins(60, 'nfs01', 'start', 'db'), ends(88, 'nfs01', 'db')],
      'it took 28.0 s when it succeeded on nfs01',
    ],
  };
  for (const [title, [events, sign]] of Object.entries(slow))
    it(`is a longer timeout if it ${title}`, () => {
      expect(adviceWith(events)).to.deep.equal({
        change: `A longer timeout may let the start of db on nfs02 finish: ${sign}.`,
        set: ['op_defaults.timeout=90s'],
      });
    });

  const stuck: Record<string, TimelineEvent[]> = {
    'logs nothing': [],
    'falls silent at once': says([12.2, 'INFO: starting'], [12.4, 'INFO: start command sent']),
    'repeats an error': says([13, 'ERROR: busy; trying TERM'], [35, 'ERROR: busy; trying KILL']),
    'counts its attempts': says([13, 'INFO: attempt 1 of 50'], [35, 'INFO: attempt 23 of 50']),
    'stays at one percentage': says([13, 'INFO: recovered 5 %'], [38, 'INFO: recovered 5 %']),
    'only logs something when it is killed': says([41.9, 'INFO: cleaning up']),
    'is silent while another agent works': [line(35, 'nfs02', 'IPaddr2(vip): INFO: adding the address')],
  };
  for (const [title, events] of Object.entries(stuck))
    it(`is no longer timeout if it ${title}`, () => {
      expect(adviceWith(events)).to.deep.equal({
        change: 'Nothing shows that the start of db on nfs02 made progress, so more time may not help.',
        set: undefined,
      });
    });
});
