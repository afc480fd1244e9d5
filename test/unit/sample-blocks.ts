// Finds and fills the samples of output in a page of the manual. A comment before a block names its sample:
//   <!-- sample: hard-halt -->                     all of the output
//   <!-- sample: hard-halt; paragraphs: 1, 3 -->   a part of it; "..." stands for what lies between
//   <!-- sample without a record -->               output that was copied by hand, and is not compared

const markedBlock =
  /^(?<marker><!-- sample: (?<name>[\w-]+)(?:; paragraphs: (?<paragraphs>\d+(?:, \d+)*))? -->)\n+```text\n[^]*?^```$/gm;
const copiedBlock = /^<!-- sample without a record -->\n+```text\n[^]*?^```$/gm;

/** Lines that only reports have. */
const reportLines = [
  /^(?:PASS|FAIL|UNKNOWN|(?:NOT )?REACHED|FIRST NIGHT|REGRESSED|UNCHANGED|INCOMPLETE) {2}\S/m,
  /^(?:client|broken) {2}.* {2}lost\b/m, // the head of a table
  /\d s {2}█/, // a phase
  /^ +-?\d+\.\d s {2}\S/m, // a timeline
  /^\S+:\d+: (?:serious|warning|note): /m, // a finding of the audit
];

export function sampleNames(page: string): string[] {
  return [...page.matchAll(markedBlock)].map(({ groups }) => groups?.['name'] ?? '');
}

/** Returns the page with the given output in each marked block. */
export function withSamples(page: string, outputs: ReadonlyMap<string, string>): string {
  return page.replaceAll(markedBlock, (_block, marker: string, name: string, paragraphs?: string) => {
    const output = outputs.get(name)?.trim();
    if (output === undefined) throw new Error(`there is no sample ${name}`);
    const shown = paragraphs === undefined ? output : excerpt(output, paragraphs.split(', ').map(Number));
    return `${marker}\n\n\`\`\`text\n${shown}\n\`\`\``;
  });
}

/** @param numbers the paragraphs to keep, counted from 1 */
function excerpt(output: string, numbers: readonly number[]): string {
  const paragraphs = output.split(/\n{2,}/);
  const parts = numbers.flatMap((number, at) => {
    const paragraph = paragraphs[number - 1];
    if (paragraph === undefined) throw new Error(`this sample has no paragraph ${number}:\n${output}`);
    const followsGap = at > 0 && numbers[at - 1] !== number - 1;
    return followsGap ? ['...', paragraph] : [paragraph];
  });
  return parts.join('\n\n');
}

/** Returns the first line of each block that shows a report without a valid marker. */
export function unmarkedReports(page: string): string[] {
  const rest = page.replaceAll(markedBlock, '').replaceAll(copiedBlock, '');
  const blocks = [...rest.matchAll(/^```\w*\n([^]*?)^```$/gm)].map(([, text = '']) => text);
  return blocks
    .filter((text) => reportLines.some((line) => line.test(text)))
    .map((text) => text.slice(0, text.indexOf('\n')));
}
