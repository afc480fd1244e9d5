import { table } from '../lab/cli/output.ts';
import { benchAdvice } from './advice.ts';
import { benchFabric } from './fabric.ts';
import { benchFailoverTimes } from './failover-times.ts';
import { benchHunt } from './hunt.ts';
import { benchImage } from './image.ts';
import { benchJudgement } from './judgement.ts';
import { benchLabs, benchStallMeter } from './labs.ts';
import { benchNight } from './night.ts';
import { benchPictures } from './pictures.ts';
import { benchResults, benchVerdicts } from './results.ts';
import type { BenchRow } from './row.ts';
import { benchStore } from './store.ts';
import { benchVagrant } from './vagrant.ts';
import { benchVirtualTime } from './virtual-time.ts';
import { benchCost, benchJobs } from './workers.ts';

/**
 * `npm run bench [-- part ...]`. Measure on a host that does nothing else: two heavy things at once make both
 * lie.
 */
const parts: Readonly<Record<string, () => Promise<BenchRow[]>>> = {
  fabric: benchFabric,
  'stall-meter': benchStallMeter,
  labs: benchLabs,
  'virtual-time': benchVirtualTime,
  cost: benchCost,
  jobs: benchJobs,
  hunt: benchHunt,
  advice: benchAdvice,
  'failover-times': benchFailoverTimes,
  results: benchResults,
  verdicts: benchVerdicts,
  pictures: benchPictures,
  image: benchImage,
  night: benchNight,
  store: benchStore,
  judgement: benchJudgement,
  vagrant: benchVagrant,
};

const wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts);
const unknown = wanted.filter((name) => !(name in parts));
if (unknown.length > 0) {
  console.error(`no such part: ${unknown.join(', ')}; there are ${Object.keys(parts).join(', ')}`);
  process.exit(64);
}
const rows: BenchRow[] = [];
for (const name of wanted) {
  console.error(`measuring ${name} ...`);
  rows.push(...((await parts[name]?.()) ?? []));
}
const columns = ['what', 'measured', 'goal', 'ratio'] as const;
const cells = rows.map((row) => columns.map((column) => row[column]));
// A killed child's pipes may be held open by what it left running; the figures are complete.
process.stdout.write(`${table([columns, ...cells])}\n`, () => process.exit());
