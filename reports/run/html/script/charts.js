/** @import { Choice, RunData } from './run-data.ts' */
/** @import { Choose } from './inspector.js' */
import { create, one } from './dom.js';
import { timeText, writeText } from './words.js';

/** @param {HTMLElement} chart */
const lengthOf = (chart) => Number(chart.dataset['lengthMs']);

/**
 * Turns a chart into a slider that chooses a moment.
 * @param {HTMLElement} chart
 * @param {RunData} run
 * @param {Choose} choose
 */
export function addSlider(chart, run, choose) {
  const lengthMs = lengthOf(chart);
  const pointed = create('div', 'pointed');
  const marks = create('div', 'marks', pointed, create('div', 'marked'));
  pointed.hidden = true;
  chart.append(marks);
  chart.tabIndex = 0;
  chart.role = 'slider';
  chart.ariaLabel = `${chart.dataset['name']}: choose a moment`;
  chart.ariaValueMax = String(lengthMs);
  chart.ariaValueNow = '0';
  markChart(chart, undefined);

  /** @param {number} ms */
  const onAxis = (ms) => Math.round(Math.min(lengthMs, Math.max(0, ms)));
  /** @param {MouseEvent} event */
  const timeUnder = ({ clientX }) => {
    const { left, width } = marks.getBoundingClientRect();
    return onAxis(((clientX - left) / width) * lengthMs);
  };
  /** @param {number} ms */
  const chooseAt = (ms) => choose({ startMs: ms, endMs: ms }, chart);
  const readout = chart.closest('figure')?.querySelector('.readout');
  const hint = readout?.textContent ?? '';
  readout?.removeAttribute('hidden');

  chart.addEventListener('click', (event) => {
    chooseAt(timeUnder(event));
    chart.scrollIntoView({ block: 'nearest' });
  });
  // A finger that moves over the chart scrolls the page.
  chart.addEventListener('pointermove', (event) => {
    if (event.pointerType !== 'mouse') return;
    const atMs = timeUnder(event);
    pointed.hidden = false;
    pointed.style.left = `${(atMs / lengthMs) * 100}%`;
    readout?.replaceChildren(readoutText(run, atMs));
    if (event.buttons === 1) chooseAt(atMs);
  });
  chart.addEventListener('pointerleave', () => {
    pointed.hidden = true;
    readout?.replaceChildren(hint);
  });
  chart.addEventListener('keydown', (event) => {
    const toMs = timeAfterKey(event, Number(chart.ariaValueNow), lengthMs);
    if (toMs === undefined) return;
    event.preventDefault();
    chooseAt(onAxis(toMs));
    chart.scrollIntoView({ block: 'nearest' });
    if (event.key === 'Enter') one('#inspector').focus();
  });
}

/**
 * Returns undefined for a key that the chart leaves to the browser.
 * @param {KeyboardEvent} event
 * @param {number} atMs
 * @param {number} lengthMs
 */
function timeAfterKey({ key, shiftKey, altKey, ctrlKey, metaKey }, atMs, lengthMs) {
  if (altKey || ctrlKey || metaKey) return undefined;
  const stepMs = lengthMs / (shiftKey ? 20 : 200);
  return { ArrowLeft: atMs - stepMs, ArrowRight: atMs + stepMs, Home: 0, End: lengthMs, Enter: atMs }[key];
}

/**
 * @param {RunData} run
 * @param {number} atMs
 */
function readoutText({ clients }, atMs) {
  return [timeText(atMs), ...clients.map((writes) => `${writes.client} ${writeText(writes, atMs)}`)].join(
    ' · ',
  );
}

/**
 * Shows the chosen time in a chart.
 * @param {HTMLElement} chart
 * @param {Choice | undefined} choice
 */
export function markChart(chart, choice) {
  const lengthMs = lengthOf(chart);
  const mark = one('.marked', chart);
  mark.hidden = choice === undefined;
  if (choice === undefined) return;
  mark.style.left = `${(choice.startMs / lengthMs) * 100}%`;
  mark.style.width = `${((choice.endMs - choice.startMs) / lengthMs) * 100}%`;
  const atMs = Math.min(choice.endMs, lengthMs);
  chart.ariaValueNow = String(atMs);
  chart.ariaValueText = timeText(atMs);
}
