import type { Erratum, Plan, PlanSection, PlanStep } from './plan.ts';

/**
 * Renders a plan as a runbook. Secrets are shown as dots, and the errata of the article follow the section
 * that they concern.
 */
export function renderMarkdown(plan: Plan): string {
  const articleSections = new Set(plan.sections.map((section) => section.articleSection));
  const otherErrata = plan.errata.filter((erratum) => !articleSections.has(erratum.section));
  const blocks = [
    `# ${oneLine(plan.title)}`,
    `Stack \`${plan.stack}\`, edition \`${plan.edition}\`.`,
    ...plan.introduction.map(oneLine),
    table(
      ['node', 'role', 'addresses'],
      plan.nodes.map((node) => [node.name, node.role, node.addresses.join(', ')]),
    ),
    '## Settings',
    table(
      ['setting', 'value'],
      Object.entries(plan.settings).map(([name, value]) => [name, value === '' ? '(none)' : String(value)]),
    ),
    ...plan.sections.flatMap((section, n) => renderSection(section, n + 1, plan)),
    ...(otherErrata.length === 0 ? [] : ['## Further errata', ...otherErrata.map(renderErratum)]),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function renderSection(section: PlanSection, number: number, plan: Plan): string[] {
  const errata = plan.errata.filter((erratum) => erratum.section === section.articleSection);
  return [
    `## ${number} ${oneLine(section.title)}`,
    ...(section.articleSection === undefined ? [] : [`*Article: ${section.articleSection}*`]),
    ...(section.text === undefined ? [] : [section.text.split('\n').map(oneLine).join('  \n')]),
    ...section.steps.flatMap(renderStep),
    ...(errata.length === 0 ? [] : ['### Errata', ...errata.map(renderErratum)]),
  ];
}

function renderStep(step: PlanStep): string[] {
  const head = [
    `**${step.nodes.join(', ')}:** ${oneLine(step.title)}.`,
    ...(step.why === undefined ? [] : [oneLine(step.why)]),
  ];
  switch (step.kind) {
    case 'packages':
      return [...head, codeBlock('sh', `apt-get install ${step.packages.join(' ')}`)];
    case 'file':
      return [
        ...head,
        `\`${step.path}\`, mode ${step.mode.toString(8).padStart(4, '0')}:`,
        codeBlock('', step.secret === true ? masked(step.content) : step.content),
      ];
    case 'run':
      return [...head, codeBlock('sh', step.commands.join('\n'))];
    case 'wait':
      return [
        ...head,
        `Look until this ends with status 0, for ${Math.round(step.timeoutMs / 1000)} s at most:`,
        codeBlock('sh', step.until),
      ];
  }
}

function renderErratum(erratum: Erratum): string {
  return [
    `> **The article says:** ${oneLine(erratum.says)}`,
    `> **Right:** ${oneLine(erratum.right)}`,
    `> **Why:** ${oneLine(erratum.why)}`,
    `> **Here:** ${oneLine(erratum.handling)}`,
  ].join('  \n');
}

/** Replaces each line with a fixed number of dots, which hides the length of the secret. */
function masked(content: string): string {
  return content.trimEnd().replaceAll(/[^\n]+/g, '••••••••');
}

function codeBlock(language: string, content: string): string {
  const longest = Math.max(2, ...[...content.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${content.replace(/\n$/, '')}\n${fence}`;
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => oneLine(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(header), line(header.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Joins the text into one line, and escapes Markdown. */
function oneLine(text: string): string {
  return text.replaceAll(/\s*\n\s*/g, ' ').replaceAll(/[<*`\\]/g, '\\$&');
}
