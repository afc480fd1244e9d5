/** @import { Choice, EventLine, RunData } from './run-data.ts' */
import { create } from './dom.js';
import { timeText } from './words.js';

/** @typedef {ReturnType<typeof logOf>} Log */

/**
 * Returns a log for each machine, those of the servers first. Events without a machine come last.
 * @param {EventLine[]} events
 * @param {RunData} run
 */
export function logsOf(events, { clients }) {
  const nodes = [...new Set(events.map(({ node }) => node))].sort();
  const minor = [...clients.map(({ client }) => client), ''].filter((node) => nodes.includes(node));
  const major = nodes.filter((node) => !minor.includes(node));
  return [...major, ...minor].map((node) => {
    const own = events.filter((event) => event.node === node);
    return logOf(node === '' ? 'lab' : node, own, major.includes(node));
  });
}

/**
 * @param {string} machine
 * @param {EventLine[]} events
 * @param {boolean} isWide
 */
function logOf(machine, events, isWide) {
  const lines = events.map(({ atMs, label, text }) => ({
    atMs,
    item: create('li', '', create('b', '', timeText(atMs)), ' ', create('i', '', label), text),
  }));
  const list = create('ol', '', ...lines.map(({ item }) => item));
  list.tabIndex = 0;
  list.ariaLabel = `Log of ${machine}`;
  const box = create('div', isWide ? 'log-of wide' : 'log-of', create('b', '', machine), list);
  return { box, list, lines, marker: create('li', 'now') };
}

/**
 * Highlights the lines of the chosen time, and draws a line at its end.
 * @param {Log} log
 * @param {Choice} choice
 */
export function markLog({ list, lines, marker }, { startMs, endMs }) {
  for (const { atMs, item } of lines) {
    item.classList.toggle('within', atMs >= startMs && atMs <= endMs);
    item.classList.toggle('later', atMs > endMs);
  }
  marker.textContent = `after ${timeText(endMs)}`;
  list.insertBefore(marker, lines.find(({ atMs }) => atMs > endMs)?.item ?? null);
}

/**
 * Scrolls so that most of the room goes to what led up to the end of the chosen time.
 * @param {Log} log
 */
export function scrollLog({ list, marker }) {
  list.scrollTop = marker.offsetTop - list.clientHeight * 0.75;
}
