import type { FileStep, Plan, PlanStep } from '../../stack/plans/plan.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { hashComment } from '../ruby.ts';
import type { Stage } from './stages.ts';

type Nodes = Plan['nodes'];

const headings = {
  common:
    '# Functions for all machines. The Vagrantfile fills in the {{values}} and calls the stages as root, with set -e.',
  server: '# Stages of the servers. The helpers are in common.sh.',
  client: '# Stages of the clients. The helpers are in common.sh.',
};

/**
 * Returns the shell scripts by file name: one for each role, and one with the helpers and the stages that
 * span roles.
 */
export function scriptsOf(stages: readonly Stage[], nodes: Nodes): Record<string, string> {
  const script = (role: keyof typeof headings, helpers: readonly string[] = []): string => {
    const machines = nodes.filter((node) => role === 'common' || node.role === role);
    const functions = stages
      .filter((stage) => roleOf(stage, nodes) === role)
      .map((stage) => shellFunction(stage, machines));
    return `${[headings[role], ...helpers, ...functions].join('\n\n')}\n`;
  };
  return {
    'common.sh': script('common', [guestProgram(new URL('helpers.sh', import.meta.url)).trimEnd()]),
    'server.sh': script('server'),
    'client.sh': script('client'),
  };
}

function roleOf({ steps }: Stage, nodes: Nodes): keyof typeof headings {
  const involved = nodes.filter(({ name }) => steps.some((step) => step.nodes.includes(name)));
  const [role = 'common', other] = new Set(involved.map((node) => node.role));
  return other === undefined && role !== 'helper' ? role : 'common';
}

/**
 * Commands that run under a condition; an empty condition is always met. Only the first line of a multi-line
 * command is indented, so that here-documents stay intact.
 */
interface Branch {
  condition: string;
  commands: string[];
}

function shellFunction({ name, steps }: Stage, machines: Nodes): string {
  const branches: Branch[] = [];
  for (const branch of steps.flatMap((step) => branchesOf(step, machines))) {
    const last = branches.at(-1);
    if (last?.condition === branch.condition) last.commands.push(...branch.commands);
    else branches.push(branch);
  }
  const body = branches.flatMap(({ condition, commands }) =>
    condition === '' ? commands : [`if ${condition}; then`, ...commands.map(indent), 'fi'],
  );
  return [`${name}() {`, ...body.map(indent), '}'].join('\n');
}

const indent = (command: string): string => `  ${command}`;

function branchesOf(step: PlanStep, machines: Nodes): Branch[] {
  const branch = (commands: readonly string[], ...conditions: string[]): Branch => ({
    condition: [...conditions, ...machineCondition(step, machines)].join(' && '),
    commands: [...commands],
  });
  const commands = [...(step.why === undefined ? [] : hashComment(step.why, 130)), ...commandsOf(step)];
  // A machine that replaces a destroyed one skips single-server steps by default, since they create the
  // cluster and its data.
  const onReplacement = step.onReplacement ?? (isForOneServer(step, machines) ? [] : undefined);
  if (onReplacement === undefined || (step.kind === 'run' && onReplacement.join() === step.commands.join()))
    return [branch(commands)];
  return [
    branch(commands, 'new_cluster'),
    ...(onReplacement.length === 0 ? [] : [branch(onReplacement, '! new_cluster')]),
  ];
}

function isForOneServer({ kind, nodes }: PlanStep, machines: Nodes): boolean {
  const servers = machines.filter(({ name, role }) => role === 'server' && nodes.includes(name));
  return (kind === 'run' || kind === 'wait') && servers.length === 1;
}

/**
 * Returns the shell condition that selects the machines of a step. Clients that the user adds later must
 * behave like the plan's last client. So if a step runs on several machines, including that client, the
 * condition says "on all except …".
 */
function machineCondition({ nodes }: PlanStep, machines: Nodes): string[] {
  const others = machines.map(({ name }) => name).filter((name) => !nodes.includes(name));
  if (others.length === 0) return [];
  const lastClient = machines.findLast(({ role }) => role === 'client')?.name ?? '';
  const on = (names: readonly string[]): string => `on ${names.map(shellQuote).join(' ')}`;
  return [nodes.length > 1 && nodes.includes(lastClient) ? `! ${on(others)}` : on(nodes)];
}

function commandsOf(step: PlanStep): readonly string[] {
  switch (step.kind) {
    case 'packages':
      return [`install_packages ${step.packages.map(shellQuote).join(' ')}`];
    case 'file':
      return [writeCommand(step)];
    case 'run': {
      const text = step.commands.join('\n');
      // If there is a here-document, join the commands so that only the first line gets indented.
      const commands = text.includes('<<') ? [text] : step.commands;
      const changesShell = /(?:^|[\s;])(?:cd|umask|exit|exec|trap|set|export)(?:\s|$)/.test(text);
      return changesShell ? ['(', ...commands.map(indent), ')'] : commands;
    }
    case 'wait':
      return [`wait_for ${quoted(step.awaited)} ${Math.ceil(step.timeoutMs / 1000)} ${quoted(step.until)}`];
  }
}

function writeCommand({ path, mode, content }: FileStep): string {
  const write = `write ${shellQuote(path)}${mode === 0o644 ? '' : ` ${mode.toString(8)}`}`;
  if (!content.endsWith('\n')) return `printf %s ${quoted(content)} | ${write}`;
  const lines = content.slice(0, -1).split('\n');
  if (lines.length <= 2) return `printf '%s\\n' ${lines.map(quoted).join(' ')} | ${write}`;
  let end = 'EOF';
  while (lines.includes(end)) end += '_';
  return `${write} <<'${end}'\n${content}${end}`;
}

/** Uses double quotes where they are easier to read. */
function quoted(text: string): string {
  return text.includes("'") && !/["$`\\]/.test(text) ? `"${text}"` : shellQuote(text);
}
