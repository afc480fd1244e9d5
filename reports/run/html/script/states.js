/** @import { RunData } from './run-data.ts' */
import { create } from './dom.js';
import { writeText } from './words.js';

/**
 * Returns an item for each server and each client at a moment, and for any other machine that has a fault.
 * @param {RunData} run
 * @param {number} atMs
 */
export function stateItems(run, atMs) {
  const faults = run.faults.filter(
    ({ injectedMs, healedMs }) => injectedMs <= atMs && atMs < (healedMs ?? Infinity),
  );
  const machines = new Set([
    ...run.servers.map(({ server }) => server),
    ...faults.map(({ node }) => node),
    ...run.clients.map(({ client }) => client),
  ]);
  return [...machines].map((machine) => {
    const ownFaults = faults
      .filter(({ node }) => node === machine)
      .map(({ name }) => create('span', 'span fault', name));
    const parts = [...serverState(run, machine, atMs), ...clientState(run, machine, atMs), ...ownFaults];
    return create('li', '', create('b', '', machine), ...parts.flatMap((part) => [' ', part]));
  });
}

/**
 * @param {RunData} run
 * @param {string} machine
 * @param {number} atMs
 */
function serverState({ servers }, machine, atMs) {
  const states = servers.find(({ server }) => server === machine)?.states;
  if (states === undefined) return [];
  const state = states.findLast(({ fromMs }) => fromMs <= atMs);
  if (state === undefined) return ['not known yet'];
  return [create('span', `span ${state.look}`, state.words), state.details];
}

/**
 * @param {RunData} run
 * @param {string} machine
 * @param {number} atMs
 */
function clientState({ clients, writesUntilMs }, machine, atMs) {
  const writes = clients.find(({ client }) => client === machine);
  if (writes === undefined) return [];
  return [atMs > Math.ceil(writesUntilMs) ? 'no longer writes' : writeText(writes, atMs)];
}
