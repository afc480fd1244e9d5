import type { RunRecord } from '../../lab/results/record.ts';
import type { Content } from '../document/model.ts';
import { holderSection } from './html/lanes.ts';
import { latencySection } from './html/latency.ts';
import { auditSection, changeSection, shortAdviceSection } from './sections/advice.ts';
import { checkSection, faultSection, finalSection } from './sections/checks.ts';
import { clientSection, loadSection } from './sections/clients.ts';
import { commandSection } from './sections/commands.ts';
import { environmentSection, standInSection } from './sections/environment.ts';
import { eventSection } from './sections/events.ts';
import {
  explainedChangeSection,
  lockSection,
  throughoutSection,
  windowSections,
} from './sections/explained.ts';
import { caveatSection, measurementSection } from './sections/measurement.ts';
import { stallSection, surpriseSection } from './sections/stalls.ts';
import { mainDifferenceSection, storySection } from './sections/story.ts';

/** The reports of a run: the summary in a terminal, the output of `lab explain`, and report.html. */
type Report = 'summary' | 'explanation' | 'page';

/** @param withEvidence true for `lab explain --evidence` */
type RunSection = (record: RunRecord, withEvidence: boolean) => Content;

/** What follows the head of a report, in order. The summary first has the story or the phases of the stall. */
const sections: readonly (readonly [RunSection, ...Report[]])[] = [
  [measurementSection, 'page'],
  [storySection, 'explanation', 'page'],
  [latencySection, 'page'],
  [loadSection, 'summary'],
  [mainDifferenceSection, 'summary'],
  [surpriseSection, 'summary'],
  [windowSections, 'explanation'],
  [shortAdviceSection, 'summary'],
  [auditSection, 'explanation'],
  [explainedChangeSection, 'explanation'],
  [changeSection, 'page'],
  [stallSection, 'page'],
  [commandSection, 'page'],
  [lockSection, 'explanation'],
  [throughoutSection, 'explanation'],
  [standInSection, 'page'],
  [clientSection, 'page'],
  [holderSection, 'page'],
  [eventSection, 'page'],
  [checkSection, 'page'],
  [faultSection, 'page'],
  [finalSection, 'page'],
  [environmentSection, 'page'],
  [caveatSection, 'summary'],
];

export function sectionsOf(report: Report, record: RunRecord, withEvidence = false): Content {
  return sections.map(([section, ...reports]) => reports.includes(report) && section(record, withEvidence));
}
