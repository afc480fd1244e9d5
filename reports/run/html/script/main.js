// The script of a run's page, which is readable without it. To rule out injection, the script embeds no text
// of a record, and never turns a string into markup.
/** @import { RunData } from './run-data.ts' */
import { addSlider, markChart } from './charts.js';
import { addCopyButtons } from './copy.js';
import { all, one } from './dom.js';
import { addEventFilter } from './events.js';
import { closeFolds } from './folds.js';
import { addInspector, addMomentButtons } from './inspector.js';

/** @type {RunData} */
const runData = JSON.parse(one('#run-data').textContent);
const charts = all('[data-length-ms]');
const chooseTime = addInspector(runData, (choice) => {
  for (const chart of charts) markChart(chart, choice);
});
for (const chart of charts) addSlider(chart, runData, chooseTime);
addMomentButtons(chooseTime);
addEventFilter();
addCopyButtons();
closeFolds();
