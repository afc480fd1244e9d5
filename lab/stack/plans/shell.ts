import { UsageError, inQuotes } from '../../util/errors.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import type { FileStep, Plan, PlanSection, PlanStep } from './plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * Renders the steps of one node as a POSIX shell script. Before a step that may depend on other nodes, the
 * script pauses and shows what those nodes must have done.
 * @throws UsageError with similar names if the plan has no such node
 */
export function renderShell(plan: Plan, node: string): string {
  const names = plan.nodes.map((each) => each.name);
  if (!names.includes(node))
    throw new UsageError(`${plan.stack} has no node ${inQuotes(node)}`, didYouMean(node, names));
  return [
    '#!/bin/sh',
    comment(`${plan.title}: what is done on ${node}. Run as root.`),
    comment(`Stack ${plan.stack}, edition ${plan.edition}.`),
    ...plan.introduction.map((text) => comment(text)),
    'set -e',
    shellFunctions,
    ...renderSections(plan.sections, node),
    '',
  ].join('\n');
}

/** Returns a command that installs the missing packages. If none is missing, it works without a mirror. */
export function installCommand(packages: readonly string[]): string {
  const names = packages.map(shellQuote).join(' ');
  return [
    'missing=',
    `for package in ${names}; do`,
    '  dpkg-query -W -f \'${Status}\\n\' "$package" 2>/dev/null | grep -q "ok installed" || missing="$missing $package"',
    'done',
    '[ -z "$missing" ] || DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $missing',
  ].join('\n');
}

const shellFunctions = `
# barrier TEXT: print what other nodes must have done first; on a terminal, wait for Enter.
barrier() {
  echo "before going on: $1"
  if [ -t 0 ]; then
    printf 'press Enter when that is so '
    read -r _
  fi
}

# wait_for WHAT TRIES COMMAND: repeat COMMAND, with a pause of a second, until it succeeds.
wait_for() {
  left=$2
  until seen=$(sh -c "$3" 2>&1); do
    left=$((left - 1))
    if [ "$left" -le 0 ]; then
      echo "gave up waiting for $1 at try $2; last seen: $seen" >&2
      exit 1
    fi
    sleep 1
  done
}
`;

function renderSections(sections: readonly PlanSection[], node: string): string[] {
  const lines: string[] = [];
  /** The latest step of each other node since the last barrier. */
  let stepsOfOthers = new Map<string, string>();
  let hasSkippedStep = false; // True if a step since the last barrier was only for other nodes.
  let previousNodes = '';
  for (const section of sections) {
    lines.push('', comment(section.articleSection ?? section.title));
    for (const step of section.steps) {
      const isForThisNode = step.nodes.includes(node);
      // Packages and files do not depend on other nodes.
      const dependsOnOthers = isForThisNode && (step.kind === 'run' || step.kind === 'wait');
      // If the previous step was for the same set of nodes, each of them continues at its own pace, without a
      // barrier.
      const continuesWithSameNodes = !hasSkippedStep && step.nodes.join() === previousNodes;
      if (dependsOnOthers && stepsOfOthers.size > 0 && !continuesWithSameNodes) {
        const awaited = [...stepsOfOthers].map(([other, title]) => `"${title}" is done on ${other}`);
        lines.push('', `barrier ${shellQuote(awaited.join('; '))}`);
        stepsOfOthers = new Map();
        hasSkippedStep = false;
      }
      for (const other of step.nodes) if (other !== node) stepsOfOthers.set(other, step.title);
      if (!isForThisNode) {
        hasSkippedStep = true;
        continue;
      }
      previousNodes = step.nodes.join();
      lines.push('', comment(step.title));
      if (step.why !== undefined) lines.push(comment(step.why));
      lines.push(renderStep(step));
    }
  }
  return lines;
}

function renderStep(step: PlanStep): string {
  switch (step.kind) {
    case 'packages':
      return installCommand(step.packages);
    case 'file':
      return renderFile(step);
    case 'run':
      // Use a subshell, so that a `cd` does not affect later steps.
      return `(\nset -e\n${step.commands.join('\n')}\n)`;
    case 'wait':
      return `wait_for ${shellQuote(step.awaited)} ${Math.ceil(step.timeoutMs / 1000)} ${shellQuote(step.until)}`;
  }
}

function renderFile(step: FileStep): string {
  const folder = step.path.replace(/\/[^/]*$/, '') || '/';
  const path = shellQuote(step.path);
  const temporaryPath = shellQuote(`${step.path}.new`);
  return [
    `mkdir -p ${shellQuote(folder)}`,
    `(umask 077; ${writeCommand(step.content, temporaryPath)}`,
    `chmod ${step.mode.toString(8).padStart(4, '0')} ${temporaryPath}`,
    `mv ${temporaryPath} ${path}`,
  ].join('\n');
}

/**
 * Returns the command that follows "(umask 077; ", with the closing parenthesis. Uses a here-document if the
 * content ends in a newline.
 */
function writeCommand(content: string, file: string): string {
  if (!content.endsWith('\n')) return `printf %s ${shellQuote(content)} > ${file})`;
  const lines = content.split('\n');
  let delimiter = 'END_OF_FILE';
  while (lines.includes(delimiter)) delimiter += '_';
  return `cat > ${file}) <<'${delimiter}'\n${content}${delimiter}`;
}

function comment(text: string): string {
  return `# ${text.replaceAll('\n', '\n# ')}`;
}
