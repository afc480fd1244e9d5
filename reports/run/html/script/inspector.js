/** @import { Choice, EventLine, RunData } from './run-data.ts' */
/** @import { Log } from './logs.js' */
import { all, create, one } from './dom.js';
import { readEvents } from './events.js';
import { logsOf, markLog, scrollLog } from './logs.js';
import { stateItems } from './states.js';
import { timeText } from './words.js';

/** @typedef {(choice: Choice, origin: HTMLElement) => void} Choose */

/**
 * Makes the panel work that shows the states and the logs at the chosen time.
 * @param {RunData} run
 * @param {(choice: Choice | undefined) => void} onChange gets undefined when the panel is closed
 * @returns {Choose} opens the panel; `origin` gets the focus when it is closed
 */
export function addInspector(run, onChange) {
  const panel = one('#inspector');
  const events = readEvents();
  /** @type {Log[] | undefined} */
  let logs;
  /** @type {HTMLElement | undefined} */
  let opener;
  let atMs = 0;

  /** @param {Choice | undefined} choice */
  const show = (choice) => {
    for (const each of all('.chosen')) each.classList.remove('chosen');
    panel.hidden = choice === undefined;
    onChange(choice);
    if (choice === undefined) return;
    atMs = choice.endMs;
    if (logs === undefined) {
      logs = logsOf(events, run);
      one('.logs', panel).append(...logs.map(({ box }) => box));
    }
    one('#inspector-title').textContent = titleOf(choice);
    one('.states', panel).replaceChildren(...stateItems(run, atMs));
    showReplay(run, atMs);
    for (const log of logs) markLog(log, choice);
    for (const log of logs) scrollLog(log);
  };
  /** @param {{ atMs: number } | undefined} event */
  const stepTo = (event) => {
    if (event !== undefined) show({ startMs: event.atMs, endMs: event.atMs });
  };
  const close = () => {
    const hadFocus = panel.contains(document.activeElement);
    show(undefined);
    if (hadFocus) opener?.focus({ preventScroll: true });
  };

  one('[name=previous]', panel).onclick = () => stepTo(events.findLast((event) => event.atMs < atMs));
  one('[name=next]', panel).onclick = () => stepTo(events.find((event) => event.atMs > atMs));
  one('[name=close]', panel).onclick = close;
  addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') close();
  });
  return (choice, origin) => {
    opener = origin;
    show(snapped(choice, events));
    origin.classList.add('chosen');
  };
}

/**
 * The times of phases and stories are sums of rounded figures, so they can miss their event by a millisecond.
 * @param {Choice} choice
 * @param {EventLine[]} events
 */
function snapped(choice, events) {
  const { startMs, endMs } = choice;
  const eventMs = [endMs, endMs + 1, endMs - 1].find((ms) => events.some(({ atMs }) => atMs === ms)) ?? endMs;
  return { ...choice, startMs: startMs === endMs ? eventMs : startMs, endMs: eventMs };
}

/** @param {Choice} choice */
function titleOf({ startMs, endMs, name }) {
  if (name === undefined) return `At ${timeText(endMs)}`;
  return `At the end of “${name}”, ${timeText(startMs)} to ${timeText(endMs)}`;
}

/**
 * @param {RunData} run
 * @param {number} atMs
 */
function showReplay({ replay, durationMs }, atMs) {
  one('#inspector .replay').hidden = replay === null || atMs <= 0 || atMs >= durationMs;
  const until = create('span', 'whole', `--until ${timeText(atMs)}`);
  one('#inspector .command').replaceChildren(`${replay} `, until);
}

/**
 * Lets the reader choose the times and the phases that the page names.
 * @param {Choose} choose
 */
export function addMomentButtons(choose) {
  for (const span of all('span.moment')) {
    const button = create('button', 'moment', span.textContent);
    Object.assign(button.dataset, span.dataset);
    // Nobody wants to tab through all events. The panel has buttons to step through them.
    if (span.closest('#events') !== null) button.tabIndex = -1;
    span.replaceWith(button);
  }
  for (const element of all('[data-start-ms]'))
    element.addEventListener('click', () => {
      choose(choiceOf(element), element);
      element.scrollIntoView({ block: 'nearest' });
      one('#inspector').focus();
    });
}

/**
 * @param {HTMLElement} element a button, or a part of a bar of phases
 * @returns {Choice}
 */
function choiceOf(element) {
  const { startMs, endMs } = element.dataset;
  if (endMs === undefined) return { startMs: Number(startMs), endMs: Number(startMs) };
  const name = (element.querySelector('i') ?? element).textContent;
  return { startMs: Number(startMs), endMs: Number(endMs), name };
}
