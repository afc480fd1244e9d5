import type { NightReport } from '../../lab/results/nights/night-report.ts';
import { markdownText } from '../document/markdown.ts';
import type { Content } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { nightStyle } from './page/style.ts';
import { aboutSection } from './sections/about.ts';
import { cellSection, gapSection } from './sections/cells.ts';
import { failureSection } from './sections/failures.ts';
import { knownFailureSection, noticeSection, regressionSection } from './sections/findings.ts';
import { keyFigures, nightHead } from './sections/head.ts';
import { matrixSection } from './sections/matrix.ts';
import { nightView, verdictWords, type NightView } from './view.ts';

const sections: readonly ((view: NightView) => Content)[] = [
  nightHead,
  failureSection,
  knownFailureSection,
  keyFigures,
  matrixSection,
  regressionSection,
  noticeSection,
  gapSection,
  cellSection,
  aboutSection,
];

function nightDocument(report: NightReport): Content {
  const view = nightView(report);
  return sections.map((section) => section(view));
}

export function renderNightText(report: NightReport, layout: Layout): string {
  return terminalText(nightDocument(report), layout);
}

const maxListLines = 200;

export function renderNightMarkdown(report: NightReport): string {
  return markdownText(nightDocument(report), maxListLines);
}

export function renderNightHtml(report: NightReport): string {
  const { night, judgement } = report;
  return pageText(nightDocument(report), {
    title: `${verdictWords[judgement.verdict].word}: ${night.id}`,
    footer: `Night ${night.id}. docs/reference/nightly.md explains this page.`,
    style: nightStyle,
    hasContents: true,
  });
}
