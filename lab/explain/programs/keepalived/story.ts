import { runningServers } from '../../../results/state/cluster-state.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import { instanceIn } from '../../../software/keepalived/log.ts';
import { between, longWaitMs } from '../../evidence/events.ts';
import { stateAt } from '../../evidence/states.ts';
import type { Describer, Describers } from '../../story/story-line.ts';

/** A master that is preempted gives up the address within this time. */
const handoverMs = 1000;

const becameMaster: Describer = ({ node, atMs }, run) => {
  const state = stateAt(run, atMs + handoverMs);
  const own = state.servers[node]?.addresses ?? [];
  const other = runningServers(state, ({ addresses }) => addresses.some((each) => own.includes(each))).find(
    (name) => name !== node,
  );
  if (other === undefined) return { text: `${node} becomes master`, category: 'step', prepares: node };
  const quotes = quotesOf(run, around(atMs, longWaitMs, handoverMs), {
    about: ['advertisements'],
  });
  return { text: `${node} becomes master, although ${other} still is`, category: 'trouble', quotes };
};

const checkFailed: Describer = ({ node, resource = '', atMs, timedOut }, run) => ({
  text: `the vrrp_script ${resource} ${timedOut === true ? 'times out' : 'fails'} on ${node}`,
  category: 'trouble',
  quotes: quotesOf(run, around(atMs, 0, 100), { server: node, about: ['priority'] }),
});

/** keepalived 1 may log this state twice, in different words. */
const faultEntered: Describer = ({ node, atMs, shows, text }, run) => {
  const [first] = between(run, atMs - handoverMs, atMs, { node, shows });
  if (first?.text !== text && instanceIn(first?.text ?? '') === instanceIn(text)) return undefined;
  const quotes = quotesOf(run, around(atMs, longWaitMs), { server: node });
  return { text: `keepalived on ${node} enters the FAULT state`, category: 'trouble', quotes };
};

export const keepalivedDescribers: Describers = {
  'became-master': becameMaster,
  'check-failed': checkFailed,
  'fault-state': faultEntered,
};
